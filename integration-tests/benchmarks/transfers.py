"""The sections that measure the transfer of a copy to a new node."""
import contextlib
import os
import subprocess
import time
from datetime import datetime

from harness import KV, MB, Cluster, Failure, Server, bench, call, comparison, find, free_ports, info, ratio, table, wait_until, wait_until_idle
from paced_load import PacedLoad, period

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

    def __init__(self, section, *directives, kv=KV):
        self.log = section.enter_context(open(f"{section.directory}/moves.log", "a", buffering=1))
        self.cluster = Cluster(section, *directives, kv=kv)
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


def move_time(section):
    megabytes = section.size(1_000, 20)
    shard = Shard(section, "--transfer-rate", 0)
    valkey = Valkey(section, section.peers[section.valkey()])
    keys = fill(shard.primary_port(), megabytes, VALUE_BYTES)
    fill(valkey.owner.port, megabytes, VALUE_BYTES)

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
    method = f"Moving {megabytes:,} MB to a new node: {keys:,} keys with random values of {VALUE_BYTES:,} bytes."
    times = [", ".join(f"{each:.1f}" for each in column) + " s" for column in zip(*rounds)]
    return table(method, ["Trivet", section.valkey(), "Ratio"], [[*times, ratio(rounds)]])


# Load during a throttled move


def move_latency(section, released):
    megabytes, rate = section.size((500, 5_000), (20, 500))
    new, old = (p99s_ms(section, kv, megabytes, rate) for kv in (KV, released.path))
    names = ["The whole move", "The median second of the move", "The period before the move"]
    rows = [[name, *comparison("{:.1f} ms", ours, theirs)] for name, ours, theirs in zip(names, zip(*new), zip(*old))]
    method = f"90% GET and 10% SET at {rate:,} operations per second, in {section.rounds} moves of {megabytes:,} MB:"
    return table(method, ["p99 latency of", "This build", released.name, "Ratio"], rows)


def p99s_ms(section, kv, megabytes, rate):
    """Three for each round. The standby moves, so the clients' node sends the copy, and stays primary."""
    seconds = section.size(5, 1)
    with section.part() as part:
        shard = Shard(part, kv=kv)
        port = shard.primary_port()
        fill(port, megabytes, VALUE_BYTES)
        keys = ["-r", section.size(100_000, 1_000)]
        bench(port, *keys, "--populate", "--warmup", "0s", "--duration", section.size("25s", "100ms"))
        load = PacedLoad(part, port, rate, *keys)
        rounds = []
        for _ in range(section.rounds):
            shard.add_target()
            time.sleep(seconds)  # for the JIT compilers
            rounds.append((period(time.sleep, seconds), period(shard.move, shard.copy("slave"), 0.5)))
        load.stop()
        return [[us / 1000 for us in (load.p99_us(moving), load.median_p99_us(moving), load.p99_us(before))] for before, moving in rounds]
