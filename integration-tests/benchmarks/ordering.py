"""The section of `cost` that measures `forward-ordering strict` against the default, on one cluster."""
import statistics

from harness import Cluster, call, find, ratio, run, table

KEYS = 100_000
LEAST_REQUESTS = 5_000
MODES = ("strict", "shard")

# The keys, their prefix, and the pipeline. The tag c is in shard 2, whose primary is not on n1.
SHAPES = [("All shards", "", 1), ("One forwarded shard", "{c}", 16), ("All shards", "", 4), ("All shards", "", 16)]


def strict(section, arguments):
    cluster = Cluster(section)
    cluster.create("--shards", 3)
    return compare(section, cluster.nodes["n1"].port)


def compare(section, port):
    seconds = section.scaled(3_000, 100) / 1000
    requests = {}

    def throughput(mode, command, prefix, pipeline):
        """Also sizes the next turn of this load."""
        call(port, "config", "set", "forward-ordering", mode)
        load = (mode, command, prefix, pipeline)
        output = run("redis-benchmark", "-p", port, "-q", "-c", 50, "-P", pipeline, "-r", KEYS, "-n", requests.get(load, LEAST_REQUESTS),
                     command, f"{prefix}key:__rand_int__", *(["v" * 64] if command == "SET" else []))
        rate = float(find(r"([\d.]+) requests per second", output)[0])
        requests[load] = max(LEAST_REQUESTS, round(rate * seconds))
        return rate

    loads = [(keys, command, prefix, pipeline) for keys, prefix, pipeline in SHAPES for command in ("SET", "GET")]
    rounds = [[[throughput(mode, *load) for mode in MODES] for _, *load in loads] for _ in range(3 + section.rounds)]  # three warm up
    rows = [[keys, f"{command}, pipeline {pipeline}", *(f"{statistics.median(each):,.0f}/s" for each in zip(*pairs)), ratio(pairs)]
            for (keys, command, _, pipeline), pairs in zip(loads, zip(*rounds[-section.rounds:]))]
    return table("Throughput of 50 clients on one node port of three shards:", ["Keys", "Load", *(f"`{mode}`" for mode in MODES), "Ratio"], rows)
