"""The section of `cost` that compares one node port of three warm shards with one Valkey and its replica."""
import statistics

from command_cpu import Build
from harness import Cluster, find, info, ratio, run, table, wait_until

KEY, VALUE = "key:__rand_int__", "v" * 64
TRANSFER = "redis.call('decr', KEYS[1]) return redis.call('incr', KEYS[2])"
LEAST_REQUESTS = 2_000
MOST_WARM_UP_ROUNDS = 12

# The pipeline and the command. SET comes first, so that GET finds its keys.
LOADS = {
    "SET, pipeline 16": (16, "SET", KEY, VALUE),
    "GET, pipeline 16": (16, "GET", KEY),
    "SET": (1, "SET", KEY, VALUE),
    "GET": (1, "GET", KEY),
    "MGET of 10 keys": (1, "MGET", *10 * [KEY]),
    "MSET of 10 keys": (1, "MSET", *10 * [KEY, VALUE]),
    "Script on two keys": (1, "EVAL", TRANSFER, 2, "from:__rand_int__", "to:__rand_int__"),
}


def plain_client(section, arguments):
    cluster = Cluster(section)
    cluster.create("--shards", 3)
    trivet = Build(list(cluster.nodes.values()))
    valkey = section.peer(section.valkey(), "--repl-diskless-sync-delay", 0)
    replica = section.peer(section.valkey(), "--replicaof", "127.0.0.1", valkey.port)
    wait_until("a replica", lambda: info(replica.port, "master_link_status") == "up")
    seconds = section.scaled(2_000, 100) / 1000
    requests = {}

    def turn(port, load):
        """Requests per second. Also sizes the next turn of this load."""
        count = requests.get((port, load), LEAST_REQUESTS * load[0])
        output = run("redis-benchmark", "-p", port, "-q", "-c", 50, "-r", 100_000, "-n", count, "-P", *load)
        rate = float(find(r"([\d.]+) requests per second", output)[0])
        requests[port, load] = max(LEAST_REQUESTS, round(rate * seconds))
        return rate

    trivet.warm_up(lambda: [turn(trivet.ports[0], load) for load in LOADS.values()], section.scaled(MOST_WARM_UP_ROUNDS, 1))
    for load in LOADS.values():
        turn(valkey.port, load)
    rounds = [[(turn(trivet.ports[0], load), turn(valkey.port, load)) for load in LOADS.values()] for _ in range(section.rounds)]
    rows = [[name, *(f"{statistics.median(rates):,.0f}/s" for rates in zip(*pairs)), ratio(pairs)] for name, pairs in zip(LOADS, zip(*rounds))]
    method = "Throughput of one node port of three shards, against one Valkey with an asynchronous replica:"
    return table(method, ["Load", "Trivet", section.valkey(), "Ratio"], rows)
