"""The section that measures the CPU per operation of each stage that has a single thread in a shard.

It reads each thread's CPU time, so a machine with few cores can tell what limits one with many.
"""
import collections
import contextlib
import sys
from pathlib import Path
from typing import NamedTuple

from client import Client
from harness import MB, WAIT_SECONDS, Failure, bench, call, info, table, timed, wait_until

FUNCTION = "#!lua name=stages\nredis.register_function('count', function(keys) return redis.call('INCR', keys[1]) end)"
COLLECTIONS = 16
ELEMENT = "{number:10000-29999}"


class Load(NamedTuple):
    """`commands` are the lines of a kv bench workload. `directives` are set on both members."""
    title: str
    keys: int
    operations: int
    commands: list
    directives: tuple = ()


LOADS = {
    "small": Load("SET, 64 bytes", 1_000_000, 1_000_000, ["+ SET {key} {value:64}"]),
    "large": Load("SET, 1 KB", 200_000, 200_000, ["+ SET {key} {value:1000}"]),
    "collections": Load("HSET and ZADD", COLLECTIONS, 500_000, [
        f": HSET hash:{{key}} field:{ELEMENT} {{value:64}}",
        f": ZADD zset:{{key}} {{number:100000-999999}} member:{ELEMENT}"]),
    "expiry": Load("SET with PX 500", 100_000_000, 500_000, ["+ SET {key} {value:64} PX 500"]),
    "eviction": Load("SET in a full cache", 100_000_000, 400_000, ["+ SET {key} {value:200}"],
                     ("maxmemory", 64 * MB, "maxmemory-policy", "allkeys-lru")),
    "fcall": Load("FCALL of one INCR", 100_000, 400_000, [": FCALL count 1 {key}"]),
}

# The member and the thread name of each stage. If several threads have that name, the busiest counts.
STAGES = {
    "Applier": ("standby", "apply"),
    "Receiver": ("standby", "loop-"),
    "Checkpointer": ("primary", "checkpoint"),
    "RocksDB flush": ("primary", "rocksdb:high"),
    "Housekeeping": ("primary", "housekeeping"),
    "Standby's housekeeping": ("standby", "housekeeping"),
    "WAL fsync": ("primary", "log-sync"),
}


class Group:
    """A primary, its standby and a voter."""

    def __init__(self, section):
        _, base = section.local("group", "--timeout", WAIT_SECONDS)
        ports = sorted((base, base + 1), key=lambda port: info(port, "role") != "master")
        self.ports = dict(zip(("primary", "standby"), ports))
        self.pids = {member: info(port, "process_id") for member, port in self.ports.items()}

    def reset(self, directives):
        call(self.ports["primary"], "flushall")
        for port in self.ports.values():
            call(port, "config", "set", "maxmemory", 0, "maxmemory-policy", "noeviction")
            if directives:
                call(port, "config", "set", *directives)

    def finish_work(self):
        """Waits for what a load has left to the background stages."""
        primary = self.ports["primary"]
        wait_until("the keys to expire", lambda: "expires=0" in call(primary, "info", "keyspace") or call(primary, "dbsize") == "0")
        for port in self.ports.values():
            call(port, "save")

    def cpu_ns(self):
        """By member, thread name and thread id."""
        used = collections.Counter()
        for member, pid in self.pids.items():
            for thread in Path(f"/proc/{pid}/task").iterdir():
                with contextlib.suppress(FileNotFoundError, ProcessLookupError):
                    used[member, (thread / "comm").read_text(), thread.name] = int((thread / "schedstat").read_text().split()[0])
        return used


def measure(section, group, load):
    """The nanoseconds per operation of each thread, in the second of two equal runs."""
    operations = section.scaled(load.operations, 2_000)
    workload = Path(section.directory, "workload.txt")
    workload.write_text("".join(f"1 {command}\n" for command in load.commands))
    group.reset(load.directives)
    for seed in (1, 2):
        before = group.cpu_ns()
        result = bench(group.ports["primary"], "--workload", workload, "-r", load.keys, "-P", 32, "--seed", seed, "--warmup", "0s", "-n", operations)[-1]
        if int(result["errors"]):
            raise Failure(f"{result['errors']} errors in the load {load.title}")
        group.finish_work()
    if info(group.ports["primary"], "role") != "master":
        raise Failure(f"the group failed over during the load {load.title}")
    return {thread: ns / operations for thread, ns in (group.cpu_ns() - before).items()}


def of_stage(used, member, name):
    return [ns for (owner, thread, _), ns in used.items() if owner == member and thread.startswith(name)]


def stages(section):
    group = Group(section)
    with Client(group.ports["primary"]) as client:
        client("FUNCTION", "LOAD", FUNCTION)
    rows = []
    for name in LOADS:
        with timed(name):
            used = measure(section, group, LOADS[name])
        costs = {stage: max(of_stage(used, *threads), default=0) for stage, threads in STAGES.items()}
        slowest = max(costs, key=costs.get)
        loops = sum(of_stage(used, "primary", "loop-"))
        rows.append([LOADS[name].title, *(f"{ns / 1000:.2f}" for ns in (loops, *costs.values())), f"{1e6 / costs[slowest]:,.0f},000 ({slowest})"])
        print(*rows[-1], sep=" | ", file=sys.stderr)
    method = "Microseconds of CPU per operation on a primary and its standby, and the operations per second at which the busiest stage is saturated:"
    return table(method, ["Load", "All event loops", *STAGES, "Ceiling"], rows)
