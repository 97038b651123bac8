"""The sections that measure what forwarding by a node port costs, and its strict ordering."""
import statistics

from harness import Cluster, call, find, ratio, run, table, wait_for_standbys

KEYS = 100_000
LEAST_REQUESTS = 5_000
MODES = ("strict", "shard")

# The keys, their prefix, and the pipeline. The tag c is in shard 2, whose primary is not on n1.
SHAPES = [("All shards", "", 1), ("One forwarded shard", "{c}", 16), ("All shards", "", 4), ("All shards", "", 16)]


def strict(section):
    cluster = Cluster(section)
    cluster.create("--shards", 3)
    return compare(section, cluster.nodes["n1"].port)


def compare(section, port):
    seconds = section.scaled(1_000, 100) / 1000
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


def forwarding(section):
    """The tag b is in shard 1, whose primary is on the first node, and c is in shard 2, on the second."""
    directory, port = section.local("cluster")
    wait_for_standbys(directory)
    rows = []
    for name, tag, shard_port in [("Forwarded", "c", port + 102), ("Local", "b", port + 1)][:section.size(None, 1)]:
        ratios = section.compare(port, shard_port, "-P", 16, "-r", section.size(100_000, 1_000), "--populate",
                                 "--populate-command", f"SET {{{tag}}}:{{key}} {{value}}", "--command", f"GET {{{tag}}}:{{key}}")
        rows.append([name, ratios["throughput"]])
    return table("GET with pipeline 16 through the node port, relative to the shard port:", ["Keys", "Throughput"], rows)
