"""The section that times RENAME, COPY and the set algebra of large values across shards, on three nodes that size themselves for 1 GB.

Meanwhile another client writes small keys to every shard.
"""
import concurrent.futures
import contextlib
import itertools
import os
import random
import sys
import time
from pathlib import Path

from client import Client
from harness import MB, Cluster, Failure, cpu_seconds, find, table

WRITE_PAUSE_SECONDS = 0.01
PARTS = 10
MACHINE_MIB = 1024


def fill(client, command, key, count, member_bytes, before_member=tuple):
    """Adds random members, each after the arguments that `before_member` returns."""
    batch = max(1, min(1000, 100_000 // member_bytes))
    sizes = (min(batch, count - first) for first in range(0, count, batch))
    client.send_all(((command, key, *(argument for _ in range(size) for argument in (*before_member(), random.randbytes(member_bytes))))
                     for size in sizes), 4)


def fill_parts(client, command, count, *member):
    """Fills keys that each fit in memory, and returns them. Random inserts beyond memory would take most of the run."""
    parts = [f"{{a}}part{part}" for part in range(PARTS)]
    for part in parts:
        fill(client, command, part, count // PARTS, *member)
    return parts


# Each workload fills its keys and returns its commands, each with its name, its reply, and the keys to delete afterwards.
# The tags {a}, {b} and {c} are in three shards.


def sets(client, count, member_bytes):
    parts = fill_parts(client, "SADD", count, member_bytes)
    client("SADD", "{b}few", *client("SRANDMEMBER", parts[0], 2))
    return [
        ("SUNIONSTORE of ten sets", ("SUNIONSTORE", "{b}set", *parts), count, parts[1:]),
        ("COPY of a set", ("COPY", "{b}set", "{c}set"), 1, []),
        ("SINTERCARD of two members and two sets", ("SINTERCARD", 3, "{b}few", "{b}set", "{c}set"), 2, ["{b}few"]),
        ("SINTERSTORE of two sets", ("SINTERSTORE", "{a}set", "{b}set", "{c}set"), count, ["{b}set", "{c}set"]),
        ("SDIFFSTORE of a set and a tenth of it", ("SDIFFSTORE", "{c}set", "{a}set", parts[0]), count - count // PARTS,
         ["{a}set", "{c}set", parts[0]]),
    ]


def sorted_sets(client, count, member_bytes):
    parts = fill_parts(client, "ZADD", count, member_bytes, lambda: [random.random()])
    return [
        ("ZUNIONSTORE of ten sorted sets", ("ZUNIONSTORE", "{b}zset", PARTS, *parts), count, parts),
        ("RENAME of a sorted set", ("RENAME", "{b}zset", "{c}zset"), b"OK", ["{c}zset"]),
    ]


def hashes(client, count, member_bytes):
    fields = iter(range(count))
    fill(client, "HSET", "{a}hash", count, member_bytes, lambda: [next(fields)])
    return [("RENAME of a hash", ("RENAME", "{a}hash", "{b}hash"), b"OK", ["{b}hash"])]


def lists(client, count, member_bytes):
    fill(client, "RPUSH", "{c}list", count, member_bytes)
    return [("RENAME of a list", ("RENAME", "{c}list", "{a}list"), b"OK", ["{a}list"])]


WORKLOADS = {"set": sets, "zset": sorted_sets, "hash": hashes, "list": lists}


def measure(client, writer, command, expected):
    """The seconds of a command, and of each write beside it."""
    writes = []
    with concurrent.futures.ThreadPoolExecutor(1) as thread:
        began = time.monotonic()
        running = thread.submit(lambda: client.expect(expected, *command) or time.monotonic() - began)
        while not writes or not running.done():
            sent = time.monotonic()
            writer.expect(b"OK", "SET", f"{{{'abc'[len(writes) % 3]}}}other", "v" * 1000)
            writes.append(time.monotonic() - sent)
            time.sleep(WRITE_PAUSE_SECONDS)
        return running.result(), sorted(writes)


def work_seconds(pid):
    """CPU time without that of the JIT compilers, which would make the first size look expensive."""
    ticks = 0
    for thread in Path(f"/proc/{pid}/task").iterdir():
        with contextlib.suppress(OSError):
            name, fields = (thread / "stat").read_text().rsplit(") ", 1)
            ticks += sum(map(int, fields.split()[11:13])) if "Compiler" in name else 0
    return cpu_seconds(pid) - ticks / os.sysconf("SC_CLK_TCK")


def peak_mib(node):
    return int(find(r"VmHWM:\s*(\d+)", Path(f"/proc/{node.process.pid}/status").read_text())[0]) >> 10


def large_values(section, types, megabytes, element_bytes):
    cluster = Cluster(section, java_options=f"-XX:MaxRAM={MACHINE_MIB}m -XX:-UseDynamicNumberOfCompilerThreads")
    cluster.create()
    client, writer = (section.enter_context(Client(cluster.nodes[name].port)) for name in ("n1", "n2"))
    pids = [node.process.pid for node in cluster.nodes.values()]
    rows = []
    for size, workload in itertools.product([megabytes] if megabytes else section.size([50, 500], [1]), types):
        count = size * MB // element_bytes // PARTS * PARTS
        for name, command, expected, used in WORKLOADS[workload](client, count, element_bytes):
            cpu_before = sum(map(work_seconds, pids))
            seconds, writes = measure(client, writer, command, expected)
            cpu = sum(map(work_seconds, pids)) - cpu_before
            peak = max(map(peak_mib, cluster.nodes.values()))
            rows.append([name, str(size), f"{seconds:.2f}", f"{cpu:.1f}", f"{1000 * writes[len(writes) * 99 // 100]:.0f}",
                         f"{1000 * writes[-1]:.0f}", str(peak)])
            print(*rows[-1], sep=" | ", file=sys.stderr)
            client.send_all(("DEL", key) for key in used)
    if peak > MACHINE_MIB:
        raise Failure(f"a node has used {peak} MiB")
    header = ["Command", "MB", "Seconds", "CPU seconds", "Other writes: p99, ms", "Longest, ms", "Peak RSS so far, MiB"]
    return table(f"Values with so many MB of members, each of {element_bytes:,} random bytes:", header, rows)
