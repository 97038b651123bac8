"""The section that measures transactions across shards against their cheaper alternatives, on one cluster."""
import statistics
from typing import Callable, NamedTuple

from command_cpu import Build
from harness import HERE, Cluster, bench, call, find, populate, ratio, run, table

KEYS = 100_000
KEY = "key:__rand_int__"  # as kv bench names them
LEAST_REQUESTS = 500
MOST_WARM_UP_ROUNDS = 12
COMMANDS_PER_EXEC = 4


def multi_key(is_atomic, command, pipeline):
    arguments = 10 * ([KEY, "v" * 64] if command == "MSET" else [KEY])

    def load(port, requests):
        call(port, "config", "set", "atomic-multi-key-commands", "yes" if is_atomic else "no")
        output = run("redis-benchmark", "-p", port, "-q", "-c", 50, "-P", pipeline, "-r", KEYS, "-n", requests, command, *arguments)
        return float(find(r"([\d.]+) requests per second", output)[0])

    return load


def transaction(workload, clients):
    def load(port, requests):
        row = bench(port, "--workload", HERE / "workloads" / f"{workload}.txt", "-c", clients, "-P", COMMANDS_PER_EXEC, "-r", KEYS,
                    "-n", COMMANDS_PER_EXEC * requests, "--warmup", "2s")[0]
        return float(row["ops_per_second"]) / COMMANDS_PER_EXEC

    return load


class Comparison(NamedTuple):
    """A load takes a port and a number of requests, and returns the requests per second."""
    name: str
    across: Callable
    alternative: Callable


COMPARISONS = [
    Comparison("MGET", multi_key(True, "MGET", 1), multi_key(False, "MGET", 1)),
    Comparison("MSET", multi_key(True, "MSET", 1), multi_key(False, "MSET", 1)),
    Comparison("MGET, pipeline 16", multi_key(True, "MGET", 16), multi_key(False, "MGET", 16)),
    Comparison("MSET, pipeline 16", multi_key(True, "MSET", 16), multi_key(False, "MSET", 16)),
    Comparison("EXEC", transaction("exec-two-shards", 50), transaction("exec-one-shard", 50)),
    Comparison("EXEC, one client", transaction("exec-two-shards", 1), transaction("exec-one-shard", 1)),
]


def cross_shard(section):
    cluster = Cluster(section)
    cluster.create("--shards", 3)
    return compare(section, Build(list(cluster.nodes.values())), COMPARISONS)


def compare(section, build, comparisons):
    port = build.ports[0]
    seconds = section.scaled(1_500, 100) / 1000
    requests = {}
    populate(port, KEYS)

    def turn(load):
        """Requests per second, and microseconds of the nodes' CPU per request. Also sizes the next turn of this load."""
        count, before = requests.get(load, LEAST_REQUESTS), build.cpu_ns()
        rate = load(port, count)
        requests[load] = max(LEAST_REQUESTS, round(rate * seconds))
        return rate, sum(ns - before.get(thread, 0) for thread, ns in build.cpu_ns().items()) / count / 1000

    def pair(comparison, number):
        """The two loads take turns at going first."""
        order = 1 if number % 2 else -1
        return [turn(load) for load in (comparison.across, comparison.alternative)[::order]][::order]

    is_warm = build.warm_up(lambda: [pair(each, 0) for each in comparisons], section.scaled(MOST_WARM_UP_ROUNDS, 1))
    rounds = [[pair(each, number) for each in comparisons] for number in range(section.rounds)]
    rows = []
    for comparison, pairs in zip(comparisons, zip(*rounds)):
        rates = [(across[0], alternative[0]) for across, alternative in pairs]
        medians = ["{:,.0f}/s, {:.0f} µs".format(*map(statistics.median, zip(*turns))) for turns in zip(*pairs)]
        rows.append([comparison.name, *medians, ratio(rates)])
    method = ("Throughput of one node port of three shards, and CPU of all nodes per request."
              f" The JIT compilers were {'nearly idle' if is_warm else 'still busy'} after the warm-up.")
    return table(method, ["Load", "Atomic across shards", "Not atomic, or one shard", "Ratio"], rows)
