"""The sections that compare the CPU per GET and SET with that of an earlier release.

Both builds run on one core and are loaded at the same time from another, so whatever disturbs the
machine disturbs both.
"""
import contextlib
import os
import statistics
import subprocess
import time
from pathlib import Path

from harness import KV, Cluster, Failure, call, find, ratio, table

KEYS = 100_000
LEAST_REQUESTS = 2_000
WARM_COMPILER_CORES = 0.15
ROUNDS = 13  # a compaction adds up to 40% to the turn in which it falls, so the median needs many

# A cluster of three shards has the tag b in shard 1, whose primary is on n1, and c in shard 2, on n2.
NODE_PORT_TAGS = {" of local keys": "{b}", " of forwarded keys": "{c}"}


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
        """Repeats a load until the JIT compilers have little left to do, and returns whether they have. Three JVMs on two cores compile for minutes."""
        for _ in range(most_rounds):
            before, began = self.cpu_ns(of_compilers=True), time.monotonic_ns()
            one_round()
            used = sum(ns - before.get(thread, 0) for thread, ns in self.cpu_ns(of_compilers=True).items())
            if used < WARM_COMPILER_CORES * (time.monotonic_ns() - began):
                return True
        return False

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


def compare(section, builds, tags):
    """A row for each load, which takes ROUNDS turns."""
    seconds = section.size(1.5, 0.1)
    cores = sorted(os.sched_getaffinity(0))
    loads = [(name, (command, tag, pipeline)) for name, tag in tags.items() for pipeline in (16, 1) for command in ("SET", "GET")]
    requests = {load: LEAST_REQUESTS for _, load in loads}

    def turn(load):
        """Nanoseconds per request of each build, then of its event loops. Also sizes the next turn."""
        began, count = time.monotonic(), requests[load]
        used = load_both(builds, *load, count, cores[0])
        requests[load] = max(LEAST_REQUESTS, round(count * seconds / (time.monotonic() - began)))
        return [ns / count for ns in used]

    for _ in range(section.size(3, 1)):  # the JVMs may use all cores to warm up
        for build in builds:
            build.warm_up(lambda: [turn(load) for _, load in loads], section.size(8, 1))
    for build in builds:
        build.pin(cores[-1])
    rounds = [[turn(load) for _, load in loads] for _ in range(section.size(ROUNDS, 1))]
    rows = []
    for (name, (command, _, pipeline)), turns in zip(loads, zip(*rounds)):
        new, old, new_loops, old_loops = zip(*turns)
        rows.append([f"{command}{name}, pipeline {pipeline}", *(f"{statistics.median(ns) / 1000:.2f} µs" for ns in (new, old)),
                     ratio(zip(new, old)), ratio(zip(new_loops, old_loops))])
    return rows


def start_clusters(section, released):
    builds = []
    for kv in (KV, released):
        cluster = Cluster(section, kv=kv)
        cluster.create("--shards", 3)
        builds.append(Build(list(cluster.nodes.values())))
        find("^master\n", call(builds[-1].ports[0] + 1, "role"))
    return builds


def report(subject, released, rows):
    return table(f"CPU per operation of {subject}, in {ROUNDS} rounds:", ["Load", "This build", released.name, "Ratio", "Event loops alone"], rows)


def single_node(section, released):
    builds = [Build([section.trivet(kv=kv)]) for kv in (KV, released.path)]
    return report("a single node", released, compare(section, builds, {"": ""}))


def node_port(section, released):
    return report("all three nodes, through a node port", released, compare(section, start_clusters(section, released.path), NODE_PORT_TAGS))
