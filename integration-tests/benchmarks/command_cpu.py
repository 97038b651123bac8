"""The sections of `elastic` and `cost` that compare the CPU per GET and SET with that of an earlier release.

Both builds run on one core and are loaded at the same time from another, so whatever disturbs the
machine disturbs both.
"""
import contextlib
import os
import statistics
import subprocess
import time
from pathlib import Path

from goals import COLUMNS, Goal
from harness import KV, Cluster, Failure, call, find, ratio, table

KEYS = 100_000
LEAST_REQUESTS = 2_000
WARM_COMPILER_CORES = 0.15
HEADER = ["Load", "This build", "The release", "Ratio", "Event loops alone"]

# A cluster of three shards has the tag b in shard 1, whose primary is on n1, and c in shard 2, on n2.
NODE_PORT_TAGS = {" of local keys": "{b}", " of forwarded keys": "{c}"}
NODE_PORT_METHOD = "CPU of all three nodes per operation through a node port:"


class Build:
    """The running servers of one build. Clients use the first."""

    def __init__(self, servers):
        self.ports = [server.port for server in servers]
        self.pids = [server.process.pid for server in servers]

    def threads(self):
        return [thread for pid in self.pids for thread in Path(f"/proc/{pid}/task").iterdir()]

    def pin(self, core):
        for thread in self.threads():
            with contextlib.suppress(ProcessLookupError):
                os.sched_setaffinity(int(thread.name), {core})

    def warm_up(self, one_round, most_rounds):
        """Repeats a load until the JIT compilers have little left to do. Three JVMs on two cores compile for minutes."""
        for _ in range(most_rounds):
            before, began = self.cpu_ns(of_compilers=True), time.monotonic_ns()
            one_round()
            used = sum(ns - before.get(thread, 0) for thread, ns in self.cpu_ns(of_compilers=True).items())
            if used < WARM_COMPILER_CORES * (time.monotonic_ns() - began):
                return

    def cpu_ns(self, of_compilers=False):
        """By thread and its name, normally without the JIT compilers: their work ends, and is not that of a command."""
        used = {}
        for thread in self.threads():
            with contextlib.suppress(FileNotFoundError, ProcessLookupError):
                name = (thread / "comm").read_text()
                if ("CompilerThre" in name) == of_compilers:
                    used[thread, name] = int((thread / "schedstat").read_text().split()[0])
        return used

    def checkpoint(self):
        for port in self.ports:
            call(port, "save")

    def start_load(self, command, tag, pipeline, requests, core):
        arguments = [command, f"{tag}key:__rand_int__", *(["v" * 64] if command == "SET" else [])]
        load = ["taskset", "-c", core, "redis-benchmark", "-p", self.ports[0], "-q", "-r", KEYS, "-P", pipeline, "-n", requests, *arguments]
        return subprocess.Popen(list(map(str, load)), stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True)


def load_both(builds, command, *load):
    """Sends the same requests to both builds, and returns the nanoseconds of CPU that each has used in all, and in its event loops.

    SETs end with a checkpoint. Left to its timer, it would fall into a different turn in each build.
    """
    before = [build.cpu_ns() for build in builds]
    with contextlib.ExitStack() as stack:
        clients = []
        for build in builds:
            clients.append(stack.enter_context(build.start_load(command, *load)))
            stack.callback(clients[-1].kill)
        for client in clients:
            errors = client.communicate()[1]
            if client.returncode:
                raise Failure(f"redis-benchmark failed: {errors}")
    if command == "SET":
        for build in builds:
            build.checkpoint()
    used = [[(name, ns - earlier.get((thread, name), 0)) for (thread, name), ns in build.cpu_ns().items()]
            for build, earlier in zip(builds, before)]
    return [sum(ns for name, ns in threads if name.startswith(prefix)) for prefix in ("", "loop-") for threads in used]


def compare(section, builds, tags, seconds, goal=None, round_count=5):
    """A row for each load, which takes `round_count` turns of so many seconds."""
    cores = sorted(os.sched_getaffinity(0))
    loads = [(name, (command, tag, pipeline)) for name, tag in tags.items() for pipeline in (16, 1) for command in ("SET", "GET")]
    requests = {load: LEAST_REQUESTS for _, load in loads}

    def turn(load):
        """Nanoseconds per request of each build, then of its event loops. Also sizes the next turn."""
        began, count = time.monotonic(), requests[load]
        used = load_both(builds, *load, count, cores[0])
        requests[load] = max(LEAST_REQUESTS, round(count * seconds / (time.monotonic() - began)))
        return [ns / count for ns in used]

    for _ in range(section.size(5, 2)):  # warms up the JVMs, which may use all cores for it
        for _, load in loads:
            turn(load)
    for build in builds:
        build.pin(cores[-1])
    rounds = [[turn(load) for _, load in loads] for _ in range(section.size(round_count, 1))]
    rows = []
    for (name, (command, _, pipeline)), turns in zip(loads, zip(*rounds)):
        new, old, new_loops, old_loops = zip(*turns)
        rows.append([f"{command}{name}, pipeline {pipeline}", *(f"{statistics.median(ns) / 1000:.2f} µs" for ns in (new, old)),
                     ratio(zip(new, old)), ratio(zip(new_loops, old_loops)), *(goal.ratio_cells(zip(new, old))[1:] if goal else [])])
    return rows


def turn_seconds(section, arguments):
    return arguments.seconds or section.size(3, 0.2)


def single_node(section, arguments):
    builds = [Build([section.server(kv, "server", "--metrics-port", 0)]) for kv in (KV, arguments.released)]
    return table("CPU per operation of a single node:", HEADER, compare(section, builds, {"": ""}, turn_seconds(section, arguments)))


def start_clusters(section, released):
    builds = []
    for kv in (KV, released):
        cluster = Cluster(section, kv=kv)
        cluster.create("--shards", 3)
        builds.append(Build(list(cluster.nodes.values())))
        find("^master\n", call(builds[-1].ports[0] + 1, "role"))
    return builds


def node_port(section, arguments):
    builds = start_clusters(section, arguments.released)
    return table(NODE_PORT_METHOD, HEADER, compare(section, builds, NODE_PORT_TAGS, turn_seconds(section, arguments)))


def single_shard(section, arguments):
    """The same with a goal, against a build that has no transactions across shards.

    A compaction adds up to 40% to the turn in which it falls, so the median needs more rounds to be good to 3%.
    """
    builds = start_clusters(section, arguments.released)
    rows = compare(section, builds, NODE_PORT_TAGS, section.scaled(3_000, 50) / 1000, Goal(1.03, 1.0), round_count=13)
    return table(NODE_PORT_METHOD, [*HEADER, *COLUMNS], rows)
