"""The sections that fill a single node with millions of keys."""
import time

from harness import Failure, call, info, populate, table

KEYS = 2_000_000


def restart(section):
    keys = section.size(KEYS, 10_000)
    servers = section.all_servers()
    fills = [populate(server.port, keys) for server in servers]
    section.settle(servers)
    time.sleep(section.size(2, 0))  # the peers write their AOF within a second or two
    rows = []
    for name, server, fill in zip(["Trivet", *section.peers], servers, fills):
        grown = int(fill["resident_after_bytes"]) - int(fill["resident_before_bytes"])
        section.settle(servers)
        times = sorted(restart_seconds(server, keys) for _ in range(section.rounds))
        rows.append([name, f"{times[0]:.1f} to {times[-1]:.1f} s", f"{grown / keys:.0f} bytes"])
    method = (f"{keys:,} keys with 100-byte values, killed while idle, in {section.rounds} starts until the first read."
              " The peers use their default AOF, with rewrites and an RDB preamble.")
    return table(method, ["Server", "Restart", "Resident memory per key"], rows)


def restart_seconds(server, keys):
    server.kill()
    began = time.monotonic()
    server.start()
    seconds = time.monotonic() - began
    if int(call(server.port, "dbsize")) != keys:
        raise Failure(f"{server.command[0]} has lost keys in a restart")
    return seconds


def larger_than_memory(section):
    keys = section.size(KEYS, 10_000)
    in_memory = section.trivet()
    populate(in_memory.port, keys)
    limit = max(int(info(in_memory.port, "used_memory")) // 20, 8 << 20)
    small = section.trivet("--maxmemory", limit)
    populate(small.port, keys)
    section.settle([small, in_memory])
    load = "-d 100 --distribution zipf:0.99 --mix get=95,set=5"
    ratios = section.compare(small.port, in_memory.port, "-r", keys, *load.split())
    method = (f"{keys:,} keys and `maxmemory` {limit / 1e6:.0f} MB, a twentieth of what they need, against Trivet"
              f" with all of them in memory (`kv bench --compare {load}`):")
    return table(method, ["Throughput", "p99 latency"], [[ratios["throughput"], ratios["p99"]]])
