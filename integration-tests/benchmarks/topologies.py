"""The section that compares a warm single node and a warm cluster with one Valkey. The README shows it."""
import re

from command_cpu import Build
from harness import Cluster, find, info, ratio, run, table, wait_until
from valkey_cluster import primary_ports

KEY, VALUE = "key:{tag}__rand_int__", "v" * 64
TRANSFER = "redis.call('decr', KEYS[1]) return redis.call('incr', KEYS[2])"
MIN_REQUESTS = 2_000
COLUMNS = ["Load", "Single node", "Cluster, cluster client", "Cluster, plain client"]

# The pipeline and the command. SET comes first, so that GET finds its keys.
LOADS = {
    "SET, pipeline 16": (16, "SET", KEY, VALUE),
    "GET, pipeline 16": (16, "GET", KEY),
    "SET": (1, "SET", KEY, VALUE),
    "GET": (1, "GET", KEY),
    "MGET of 10": (1, "MGET", *10 * [KEY]),
    "MSET of 10": (1, "MSET", *10 * [KEY, VALUE]),
    "Two-key script": (1, "EVAL", TRANSFER, 2, "from:" + KEY, "to:" + KEY),
}


class Client:
    """Runs redis-benchmark against one port, and sizes each turn of a load from the one before."""

    def __init__(self, section, port, is_cluster_client=False):
        self.port = port
        self.is_cluster_client = is_cluster_client
        self.seconds = section.size(1.5, 0.1)
        self.requests = {}

    def rate(self, load):
        pipeline, *command = load
        # Only a cluster client gets hash tags, because it cannot send a request across slots.
        command = ["--cluster", *command] if self.is_cluster_client else [str(each).replace("{tag}", "") for each in command]
        count = self.requests.get(load, MIN_REQUESTS * pipeline)
        output = run("redis-benchmark", "-p", self.port, "-q", "-c", 50, "-r", 100_000, "-n", count, "-P", pipeline, *command)
        rate = float(find(r"([\d.]+) requests per second", output)[0])
        if self.is_cluster_client:  # its threads notice the end up to 250 ms late, unlike its last progress line
            rate = max([rate, *map(float, re.findall(r"rps=\S+ \(overall: ([\d.]+)", output)[-1:])])
        self.requests[load] = max(MIN_REQUESTS, round(rate * self.seconds))
        return rate


def ratios(section, servers, clients, valkey):
    """For each client, the cells of all loads."""
    def one_round(each):
        return [[client.rate(load) for client in each] for load in LOADS.values()]

    Build(servers).warm_up(lambda: one_round(clients), section.size(8, 0))
    peer = Client(section, valkey.port)
    one_round([peer])
    by_load = list(zip(*(one_round([*clients, peer]) for _ in range(section.rounds))))
    return [[ratio((rates[client], rates[-1]) for rates in rounds) for rounds in by_load] for client in range(len(clients))]


def topologies(section):
    with section.part() as part:
        node = part.trivet()
        columns = ratios(part, [node], [Client(part, node.port)], part.peer(part.valkey()))

    cluster = Cluster(section)
    cluster.create("--shards", 3)
    nodes = list(cluster.nodes.values())
    valkey = section.peer(section.valkey(), "--repl-diskless-sync-delay", 0)
    replica = section.peer(section.valkey(), "--replicaof", "127.0.0.1", valkey.port)
    wait_until("a replica", lambda: info(replica.port, "master_link_status") == "up")
    clients = [Client(section, primary_ports(nodes)[0], is_cluster_client=True), Client(section, nodes[0].port)]
    columns += ratios(section, nodes, clients, valkey)

    method = f"Throughput against one {section.valkey()}, by `redis-benchmark` in {section.rounds} rounds:"
    return table(method, COLUMNS, zip(LOADS, *columns))
