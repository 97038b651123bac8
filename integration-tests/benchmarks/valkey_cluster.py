"""The section that compares a cluster with Valkey's, for a cluster client."""
import re
import subprocess
import time
from pathlib import Path

from command_cpu import Build
from harness import Cluster, Failure, Server, call, comparison, cpu_seconds, free_ports, info, run, table, wait_until

MOST_WARM_UP_ROUNDS = 12
CHECKPOINT_SECONDS = 10

# The command and the pipeline. SET comes first, so that GET finds its keys.
LOADS = [("SET", 16), ("GET", 16), ("SET", 1), ("GET", 1)]
MEASURES = {"Throughput": "{:,.0f}/s", "CPU per operation": "{:.2f} µs"}


def trivet_cluster(section):
    cluster = Cluster(section)
    cluster.create("--shards", 3)
    return list(cluster.nodes.values())


def valkey_cluster(section):
    servers = []
    for _ in range(6):
        command = [section.peers[section.valkey()], "--cluster-enabled", "yes", "--save", "", "--appendonly", "yes", "--repl-diskless-sync-delay", 0]
        servers.append(server := Server(command, section.directory, free_ports(0, 10_000)))
        section.callback(server.kill)
        server.launch()
        server.wait_for("ping")
    run("redis-cli", "--cluster", "create", *(f"127.0.0.1:{server.port}" for server in servers), "--cluster-replicas", 1, "--cluster-yes")
    wait_until("Valkey's replicas", lambda: sum("master_link_status:up" in call(server.port, "info", "replication") for server in servers) == 3)
    wait_until("Valkey's cluster", lambda: all("cluster_state:ok" in call(server.port, "cluster", "info") for server in servers))
    wait_until("Valkey's gossip", lambda: len(primary_ports(servers)) == 3)
    return servers


def primary_ports(servers):
    return sorted(re.findall(r"(?m)^\S+ \S+:(\d+)@\S+ \S*master\S* .* connected \d", call(servers[0].port, "cluster", "nodes")))


def cluster_turn(section, servers, command, pipeline, turn_seconds):
    """Operations per second and microseconds of CPU per operation."""
    ports = primary_ports(servers)
    if command == "GET" and "trivet" in call(servers[0].port, "info", "server"):
        Build(servers).checkpoint()  # of the SETs before it

    def counts():
        return (sum(cpu_seconds(server.process.pid) for server in servers), time.monotonic(),
                sum(int(info(port, "total_commands_processed")) for port in ports))

    load = ["redis-benchmark", "--cluster", "-p", ports[0], "-t", command, "-P", pipeline, "-c", 50, "-d", 64, "-r", 100_000, "-n", 2_000_000_000, "-q"]
    log = Path(section.directory, "redis-benchmark.log")
    with log.open("w") as output, subprocess.Popen(list(map(str, load)), stdin=subprocess.DEVNULL, stdout=output, stderr=output,
                                                   start_new_session=True) as process:
        try:
            time.sleep(section.size(1, 0.3))
            before = counts()
            time.sleep(section.size(turn_seconds, 0.3))
            cpu, seconds, commands = (now - earlier for now, earlier in zip(counts(), before))
            if process.poll() is not None or "Error" in log.read_text():
                raise Failure(f"redis-benchmark failed:\n{log.read_text()[-2000:]}")
        finally:
            process.kill()
    if primary_ports(servers) != ports:
        raise Failure("a shard failed over during the load")
    return commands / seconds, 1e6 * cpu / commands


def measure(section, start):
    """The turns of each load. A turn of SETs is long enough to include a checkpoint."""
    with section.part() as part:
        servers = start(part)
        Build(servers).warm_up(lambda: [cluster_turn(part, servers, *load, 2) for load in LOADS], section.size(MOST_WARM_UP_ROUNDS, 0))
        return zip(*([cluster_turn(part, servers, command, pipeline, CHECKPOINT_SECONDS if command == "SET" else 3) for command, pipeline in LOADS]
                     for _ in range(section.rounds)))


def compare(section):
    """The clusters run one after the other, because an idle one would take CPU from the other."""
    rows = []
    for (command, pipeline), trivet, valkey in zip(LOADS, measure(section, trivet_cluster), measure(section, valkey_cluster)):
        for (name, form), ours, theirs in zip(MEASURES.items(), zip(*trivet), zip(*valkey)):
            rows.append([f"{command}, pipeline {pipeline}", name, *comparison(form, ours, theirs)])
    method = "Three shards with two copies each, by `redis-benchmark --cluster`, with the CPU of all server processes:"
    return table(method, ["Load", "Measure", "Trivet", section.valkey(), "Ratio"], rows)
