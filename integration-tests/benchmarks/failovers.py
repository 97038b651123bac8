"""The sections that measure how long failovers delay requests."""
import os
import shutil
import signal
import time
from pathlib import Path

from harness import KV, Cluster, bench, comparison, find, info, populate, run, table, wait_for_standbys, wait_until
from paced_load import PacedLoad, period

RATE = 1_000


def planned_failover(section, released):
    new, old = (slowest_requests_ms(section, kv) for kv in (KV, released.path))
    rows = [["Median failover", *comparison("{:.0f} ms", new, old)],
            ["Worst failover", f"{max(new):.0f} ms", f"{max(old):.0f} ms", f"{max(new) / max(old):.2f}"]]
    method = f"The slowest request in each of {len(new)} planned failovers, at {RATE:,} GETs and SETs per second through a node port:"
    return table(method, ["Slowest request", "This build", released.name, "Ratio"], rows)


def slowest_requests_ms(section, kv):
    """Each shard fails over and back, so the clients' node has each role in turn."""
    with section.part() as part:
        cluster = Cluster(part, kv=kv)
        cluster.create("--shards", 3)
        port = cluster.nodes["n1"].port
        options = ["--mix", "get=50,set=50", "-r", section.size(100_000, 1_000)]
        bench(port, *options, "--populate", "--warmup", "0s", "--duration", section.size("20s", "100ms"))
        load = PacedLoad(part, port, RATE, *options)
        time.sleep(section.size(10, 0))

        def fail_over(shard):
            time.sleep(1)  # the load reports whole seconds
            run(kv, "cluster", "failover", cluster.address("n1"), "--shard", shard)
            time.sleep(2)

        periods = []
        for shard in section.size([1, 1, 2, 2, 3, 3], [1]):
            periods.append(period(fail_over, shard))
            cluster.wait_until_in_sync("n1")
        load.stop()
        return [load.longest_us(each) / 1000 for each in periods]


def failover(section):
    directory, port = section.local("cluster")
    wait_for_standbys(directory)
    count = section.size(5, 1)
    rows = []
    for fault, name in [("kill", "`kill -9`"), ("pause", "SIGSTOP")][:section.size(None, 1)]:
        drill = ["drill", "--fault", fault, "--rounds", str(count)]
        median, longest = find(r"p50 (\d+) ms .* max (\d+) ms", run(KV, *drill, "--dir", directory))
        rows.append([f"Write outage after {name} of a node", f"`kv {' '.join(drill)}`", f"median {median} ms, longest {longest} ms"])
    if not section.is_short:
        rows.append(resync(directory, port, 1_000_000))
    return table("A new cluster of three shards. No acknowledged write was lost in the drills.", ["Measurement", "Method", "Result"], rows)


def resync(directory, port, keys):
    wait_for_standbys(directory)
    populate(port, keys)
    pid = int(info(port + 100, "process_id"))
    os.kill(pid, signal.SIGKILL)
    wait_until("a node to exit", lambda: not Path(f"/proc/{pid}/fd/0").exists())
    shutil.rmtree(Path(directory, "n2/data"))
    began = time.monotonic()
    run(KV, "cluster", "start", "--dir", directory)
    wait_for_standbys(directory)
    return [f"Replacing a node's disk, with {keys:,} keys of 100 bytes in the cluster",
            "`kv cluster start` until all copies are in sync", f"{time.monotonic() - began:.1f} s"]
