"""The sections of `cost` whose requests are small: the loads of redis-benchmark on a node and on a cluster, and INFO."""
import contextlib
import re
import resource
import statistics
import subprocess
import time
from pathlib import Path

from client import Client
from command_cpu import Build
from goals import COLUMNS, Goal
from harness import HERE, Cluster, Failure, Server, call, cpu_seconds, free_ports, info, ratio, rows_of, run, table, wait_until

INFO_CALLS = 200
MOST_WARM_UP_ROUNDS = 12

# SET comes first, so that GET finds its keys. The goals are those of throughput and of CPU.
CLUSTER_LOADS = {("SET", 16): (Goal(1.3, 1.8), None), ("GET", 16): (None, None),
                 ("SET", 1): (Goal(0.85, 1.0), Goal(1.4, 1.0)), ("GET", 1): (None, Goal(1.2, 1.0))}


def redis_benchmark(section, arguments):
    trivet, valkey = section.trivet(), section.peer(section.valkey())
    loads = rows_of(run(HERE / "valkey-speed", trivet.port, valkey.port, arguments.pattern, section.rounds,
                        section.scaled(2_000, 100) / 1000, section.scaled(3, 0)))
    if not loads:
        raise Failure(f"no load of valkey-speed matches {arguments.pattern}")
    medians = {load: float(throughput.split()[0]) for load, throughput, _ in loads}
    mean, worst = statistics.geometric_mean(medians.values()), min(medians, key=medians.get)
    rows = [[f"Geometric mean of {len(loads)} loads", f"{mean:.2f}", *Goal(1.2, 1.6).cells(mean)],
            [f"Worst: {worst}", f"{medians[worst]:.2f}", *Goal(0.95, 1.1).cells(medians[worst])]]
    return (table(f"The loads of redis-benchmark against {section.valkey()}:", ["Loads", "Throughput", *COLUMNS], rows)
            + "\n\n" + table("Each load:", ["Load", "Throughput", "CPU per operation"], loads))


def info_cost(section, arguments):
    count = section.scaled(5_000, 50)
    most = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))
    server = section.trivet()
    threads = Build([server])
    client = section.enter_context(Client(server.port))

    def cpu_us():
        """The median of batches, so that a garbage collection in one does not count."""
        batches = []
        for _ in range(section.scaled(9, 1)):
            before = threads.cpu_ns()
            for _ in range(INFO_CALLS):
                client("INFO")
            batches.append(sum(ns - before.get(thread, 0) for thread, ns in threads.cpu_ns().items()) / INFO_CALLS / 1000)
        return statistics.median(batches)

    for _ in range(section.scaled(10, 1)):  # warms up the JVM
        cpu_us()
    rounds = []
    for _ in range(section.rounds):
        section.settle([server])
        alone = cpu_us()
        with contextlib.ExitStack() as connections:
            for _ in range(count):
                connections.enter_context(Client(server.port)).expect(b"PONG", "PING")
            section.settle([server])
            rounds.append((cpu_us(), alone))
    row = [*(f"{statistics.median(us):.0f} µs" for us in zip(*rounds)), *Goal(1.5, 1).ratio_cells(rounds)]
    return table("Server CPU per INFO:", [f"With {count:,} idle connections", "With none", "Ratio", *COLUMNS], [row])


# Clusters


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


def cluster_turn(section, servers, command, pipeline):
    """Operations per second and microseconds of CPU per operation, in a period as long as the checkpoint interval."""
    ports = primary_ports(servers)

    def counts():
        return (sum(cpu_seconds(server.process.pid) for server in servers), time.monotonic(),
                sum(int(info(port, "total_commands_processed")) for port in ports))

    load = ["redis-benchmark", "--cluster", "-p", ports[0], "-t", command, "-P", pipeline, "-c", 50, "-d", 64, "-r", 100_000, "-n", 2_000_000_000, "-q"]
    log = Path(section.directory, "redis-benchmark.log")
    with log.open("w") as output, subprocess.Popen(list(map(str, load)), stdin=subprocess.DEVNULL, stdout=output, stderr=output) as process:
        try:
            time.sleep(section.scaled(2_000, 300) / 1000)
            before = counts()
            time.sleep(section.scaled(10_000, 300) / 1000)
            cpu, seconds, commands = (now - earlier for now, earlier in zip(counts(), before))
            if process.poll() is not None or "Error" in log.read_text():
                raise Failure(f"redis-benchmark failed:\n{log.read_text()[-2000:]}")
        finally:
            process.kill()
    if primary_ports(servers) != ports:
        raise Failure("a shard failed over during the load")
    return commands / seconds, 1e6 * cpu / commands


def cluster(section, arguments):
    """The clusters run one after the other, because an idle one would take CPU from the other."""
    results = []
    for start in (trivet_cluster, valkey_cluster):
        with section.part() as part:
            servers = start(part)
            def one_round():
                return [cluster_turn(part, servers, *load) for load in CLUSTER_LOADS]

            Build(servers).warm_up(one_round, section.scaled(MOST_WARM_UP_ROUNDS, 0))
            results.append(zip(*(one_round() for _ in range(section.rounds))))
    rows = []
    for ((command, pipeline), goals), trivet, valkey in zip(CLUSTER_LOADS.items(), *results):
        for (measure, form), goal, ours, theirs in zip([("Throughput", "{:,.0f}/s"), ("CPU per operation", "{:.2f} µs")], goals, zip(*trivet), zip(*valkey)):
            cells = goal.ratio_cells(zip(ours, theirs)) if goal else [ratio(zip(ours, theirs)), "-", "-", "-"]
            rows.append([f"{command}, pipeline {pipeline}", measure, *(form.format(statistics.median(each)) for each in (ours, theirs)), *cells])
    method = "Three shards with two copies each, by `redis-benchmark --cluster`, with the CPU of all server processes:"
    return table(method, ["Load", "Measure", "Trivet", section.valkey(), "Ratio", *COLUMNS], rows)
