"""The sections of `elastic` that measure the transfer of a copy to a new node."""
import collections
import contextlib
import csv
import itertools
import os
import statistics
import subprocess
import time
from datetime import datetime
from pathlib import Path

from harness import (KV, MB, WAIT_SECONDS, Cluster, Failure, Server, bench, call, find, free_ports, info, ratio, run, table,
                     wait_until, wait_until_idle)

KEY_BYTES = 16
VALUE_BYTES = 1_000
BATCH_KEYS = 1_000
POLL_SECONDS = 0.05
MOVE_SECONDS = 600


# Data


def fill(port, megabytes, value_bytes):
    """Sets keys whose values are random bytes, which nothing compresses. Returns how many."""
    keys = megabytes * MB // (KEY_BYTES + value_bytes)
    command = b"*3\r\n$3\r\nSET\r\n$%d\r\ndata:%%011d\r\n$%d\r\n%%s\r\n" % (KEY_BYTES, value_bytes)
    with subprocess.Popen(["redis-cli", "-p", str(port), "--pipe"], stdin=subprocess.PIPE, stdout=subprocess.PIPE) as pipe:
        for first in range(0, keys, BATCH_KEYS):
            values = os.urandom(BATCH_KEYS * value_bytes)
            pipe.stdin.write(b"".join(command % (first + index, values[index * value_bytes:(index + 1) * value_bytes])
                                      for index in range(min(BATCH_KEYS, keys - first))))
        output = pipe.communicate()[0]
    if b"errors: 0, replies: %d" % keys not in output:
        raise Failure(f"cannot fill the server on port {port}: {output[-500:]}")
    return keys


def require_keys(port, keys):
    if int(call(port, "dbsize")) != keys:
        raise Failure(f"the server on port {port} has not {keys} keys after the move")


def wait_for_move(is_done, poll_seconds=POLL_SECONDS):
    deadline = time.monotonic() + MOVE_SECONDS
    while not is_done():
        if time.monotonic() > deadline:
            raise Failure("timed out waiting for a move")
        time.sleep(poll_seconds)


# The two servers


class Shard:
    """A cluster of one shard with two copies, which move to new nodes."""

    def __init__(self, section, *directives):
        self.log = section.enter_context(open(f"{section.directory}/moves.log", "a", buffering=1))
        self.cluster = Cluster(section, *directives)
        self.cluster.create("--shards", 1)
        self.copies = ["n1", "n2"]
        self.voter = self.cluster.nodes["n3"]
        self.target = None
        self.offer = None

    def servers(self):
        return list(self.cluster.nodes.values())

    def copy(self, role):
        """The name of the node whose copy is "master" or "slave". The shard's port follows the node port."""
        return next(name for name in self.copies if info(self.cluster.nodes[name].port + 1, "role") == role)

    def primary_port(self):
        return self.cluster.nodes[self.copy("master")].port

    def add_target(self):
        self.target, = self.cluster.start_nodes(1)
        self.cluster.change("add-node", self.cluster.address(self.target), self.cluster.address("n3"))
        node = self.cluster.nodes[self.target]
        node.wait_for("cluster", "progress")
        self.offer = call(node.port, "cluster", "join", "127.0.0.1", call(self.voter.port, "cluster", "map") + "\n", "dryrun")

    def move(self, source, poll_seconds=POLL_SECONDS):
        """Replaces a node with the target. Returns when the cluster reports the operation as done."""
        self.log.write(f"{datetime.now():%FT%T.%f} requested from={source} to={self.target}\n")
        plan = call(self.voter.port, "cluster", "apply", "replace-node", source, self.offer)
        find(f"kind=copy,shard=1,from={source},to={self.target},", plan)
        operation, = find(r"operation:(\d+)", plan)

        def is_done():
            with contextlib.suppress(Failure):  # the map's leader may be on the node that leaves
                return {f"operation:{operation}", "status:done"} <= set(call(self.voter.port, "cluster", "progress").split())

        wait_for_move(is_done, poll_seconds)
        self.log.write(f"{datetime.now():%FT%T.%f} done\n")
        self.copies = [self.target if name == source else name for name in self.copies]


class Valkey:
    """A Valkey cluster without replicas, whose one primary hands all slots to new nodes."""

    def __init__(self, section, program):
        self.section = section
        self.program = program
        self.owner = self.start()
        self.target = None
        call(self.owner.port, "cluster", "addslotsrange", 0, 16383)
        self.owner.wait_for("exists", "a")

    def start(self):
        command = [self.program, "--cluster-enabled", "yes", "--cluster-allow-replica-migration", "no",
                   "--save", "", "--appendonly", "yes"]
        server = Server(command, self.section.directory, free_ports(0, 10_000))
        self.section.callback(server.kill)
        server.launch()
        server.wait_for("ping")
        return server

    def add_target(self):
        self.target = self.start()
        call(self.owner.port, "cluster", "meet", "127.0.0.1", self.target.port)
        wait_until("a new Valkey node", lambda: "cluster_state:ok" in call(self.target.port, "cluster", "info"))

    def move(self):
        """Returns when the target reports success. The source may still be deleting its keys."""
        call(self.owner.port, "cluster", "migrateslots", "slotsrange", 0, 16383, "node", call(self.target.port, "cluster", "myid"))

        def is_done():
            jobs = call(self.target.port, "cluster", "getslotmigrations")
            if "\nstate\nfailed" in jobs:
                raise Failure(f"Valkey's migration failed:\n{jobs}")
            return "\nstate\nsuccess" in jobs

        wait_for_move(is_done)

    def stop_source(self):
        source = call(self.owner.port, "cluster", "myid")
        self.owner.kill()
        self.owner = self.target
        call(self.owner.port, "cluster", "forget", source)


# Time of an unthrottled move


def move_time(section, arguments):
    megabytes = arguments.megabytes or section.size(1_000, 20)
    shard = Shard(section, "--transfer-rate", 0)
    valkey = Valkey(section, arguments.valkey)
    keys = fill(shard.primary_port(), megabytes, arguments.value_bytes)
    fill(valkey.owner.port, megabytes, arguments.value_bytes)

    def seconds(action, *parameters):
        wait_until_idle([*shard.servers(), valkey.owner, valkey.target])
        os.sync()
        began = time.monotonic()
        action(*parameters)
        return time.monotonic() - began

    rounds = []
    for _ in range(section.rounds):
        shard.add_target()
        valkey.add_target()
        rounds.append((seconds(shard.move, shard.copy("master")), seconds(valkey.move)))
        valkey.stop_source()
        require_keys(shard.voter.port, keys)
        require_keys(valkey.owner.port, keys)
    version = find(r"v=(\S+)", run(arguments.valkey, "--version"))[0]
    method = f"Moving {megabytes:,} MB to a new node: {keys:,} keys with random values of {arguments.value_bytes:,} bytes."
    times = [", ".join(f"{each:.1f}" for each in column) + " s" for column in zip(*rounds)]
    return table(method, ["Trivet", f"Valkey {version}", "Ratio"], [[*times, ratio(rounds)]])


# Load during a throttled move


class Load:
    """kv bench at a fixed rate, until it is stopped."""

    def __init__(self, section, port, rate, *options):
        self.timeline = Path(section.directory, "timeline.log")
        command = [KV, "bench", port, "--rate", rate, "--warmup", "0s", "--duration", "36000s", "--timeline", self.timeline,
                   "--quiet", "--format", "csv", *options]
        self.process = section.enter_context(subprocess.Popen(list(map(str, command)), stdout=subprocess.PIPE, text=True))
        section.callback(self.process.kill)
        wait_until("the load", lambda: self.timeline.exists() and self.timeline.stat().st_size)

    def stop(self):
        """Returns the operations per second that were answered. An error reply fails."""
        self.process.terminate()
        rows = list(csv.DictReader(self.process.communicate(timeout=WAIT_SECONDS)[0].splitlines()))
        if not rows or int(rows[-1]["errors"]):
            raise Failure(f"the load has met errors: {rows}")
        return float(rows[-1]["ops_per_second"])

    def seconds(self, measured):
        """The latency histogram of each second whose middle lies in a period, which is a pair of time.time()."""
        began, ended = measured
        histograms = collections.defaultdict(collections.Counter)
        for row in csv.DictReader(self.timeline.read_text().splitlines()):
            if began <= int(row["end_ms"]) / 1000 - 0.5 < ended:
                histograms[row["end_ms"]][int(row["latency_us"])] += int(row["operations"])
        if not histograms:
            raise Failure("the load has not run during a measurement")
        return histograms.values()

    def p99_us(self, measured):
        return p99(sum(self.seconds(measured), collections.Counter()))

    def median_p99_us(self, measured):
        return statistics.median(map(p99, self.seconds(measured)))


def p99(histogram):
    latencies = sorted(histogram)
    totals = itertools.accumulate(map(histogram.get, latencies))
    return next(latency for latency, total in zip(latencies, totals) if total >= 0.99 * histogram.total())


def period(action, *parameters):
    began = time.time()
    action(*parameters)
    return began, time.time()


def move_latency(section, arguments):
    """The standby moves, so the clients' node sends the copy, and stays primary."""
    megabytes = arguments.megabytes or section.size(1_000, 20)
    seconds = arguments.seconds or section.size(10, 2)
    shard = Shard(section)
    port = shard.primary_port()
    fill(port, megabytes, VALUE_BYTES)
    wait_until_idle(shard.servers())
    full = float(bench(port, "--populate", "--warmup", f"{2000 * seconds:.0f}ms", "--duration", f"{1000 * seconds:.0f}ms")[-1]["ops_per_second"])
    load = Load(section, port, round(full / 4))
    rounds = []
    for _ in range(section.rounds):
        shard.add_target()
        time.sleep(seconds)  # for the JIT compilers
        rounds.append((period(time.sleep, seconds), period(shard.move, shard.copy("slave"), 0.5)))
    time.sleep(1)
    load.stop()
    rows = []
    for name, measure in (("Whole period", load.p99_us), ("Median second", load.median_p99_us)):
        p99s = [(measure(moving), measure(idle)) for idle, moving in rounds]
        rows.append([name, *(", ".join(f"{us / 1000:.1f}" for us in column) + " ms" for column in zip(*p99s)), ratio(p99s)])
    method = (f"p99 latency of 90% GET and 10% SET at {full / 4:,.0f} operations per second, a quarter of full load,"
              f" while {megabytes:,} MB move at the default `transfer-rate`:")
    return table(method, ["p99 of", "During the move", "Before the move", "Ratio"], rows)


def move_catch_up(section, arguments):
    """Writes are twice as fast as the transfer, and the primary keeps no WAL that it need not keep."""
    megabytes = arguments.megabytes or section.size(300, 20)
    rate = round(megabytes * MB / (arguments.seconds or section.size(60, 4)))
    shard = Shard(section, "--transfer-rate", rate, "--wal-keep-size", 0)
    primary = shard.cluster.nodes[shard.copy("master")]
    fill(primary.port, megabytes, VALUE_BYTES)
    shard.add_target()
    load = Load(section, primary.port, 2 * rate // VALUE_BYTES, "--command", "set", "-d", VALUE_BYTES, "-r", 10_000, "-P", 16)
    resyncs = int(info(primary.port, "sync_full"))
    began, ended = period(shard.move, shard.copy("slave"), 0.5)
    written = load.stop() * VALUE_BYTES
    resyncs = int(info(primary.port, "sync_full")) - resyncs
    run(KV, "verify", f"127.0.0.1:{primary.port}", "--timeout", WAIT_SECONDS)
    method = f"Moving {megabytes:,} MB at a `transfer-rate` of {rate / MB:.1f} MB/s. `kv verify` found the copies equal afterwards."
    return table(method, ["Writes", "Time", "Full resyncs"], [[f"{written / MB:.1f} MB/s", f"{ended - began:.0f} s", str(resyncs)]])
