"""The sections that measure how long a move or a split delays writes."""
import binascii
import functools
import itertools
import selectors
import socket
import statistics
import subprocess
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime

from harness import WAIT_SECONDS, Cluster, Failure, bench, table, wait_until_idle

SLOTS = 16_384
RANGES = 8
INTERVAL_SECONDS = 0.01
VALUE_BYTES = 200
LOGGED_SECONDS = 0.05


def slot(key):
    return binascii.crc_hqx(key, 0) % SLOTS


@functools.cache
def one_key_per_slot():
    keys = {}
    for number in itertools.count():
        key = b"%d" % number
        keys.setdefault(slot(key), key)
        if len(keys) == SLOTS:
            return [keys[index] for index in range(SLOTS)]


class Writer:
    """A connection that increments its own key in each of its slots in turn, one write at a time."""

    def __init__(self, port, tags):
        self.port = port
        self.connection = socket.create_connection(("127.0.0.1", port), WAIT_SECONDS)
        self.keys = [b"{%s}%d" % (tag, port) for tag in tags]
        self.writes = 0
        self.sent = None
        self.received = b""

    def key(self):
        """Steps through the slots by a prime, so that a few writes reach every part of the range."""
        return self.keys[self.writes * 1277 % len(self.keys)]

    def send(self):
        self.sent = time.monotonic()
        self.connection.sendall(b"INCR %s\r\n" % self.key())

    def receive(self):
        """The latency of the write, or 0 if its reply is incomplete. A lost or repeated write fails."""
        data = self.connection.recv(4096)
        self.received += data
        if data and not self.received.endswith(b"\n"):
            return 0
        expected = b":%d\r\n" % (self.writes // len(self.keys) + 1)
        if self.received != expected:
            raise Failure(f"INCR {self.key()} on port {self.port} answered {self.received} instead of {expected}")
        latency = time.monotonic() - self.sent
        self.writes, self.sent, self.received = self.writes + 1, None, b""
        return latency


class Writers:
    """One writer for each node port and range of slots. Slow writes are listed in writers.log."""

    def __init__(self, section, ports):
        tags = one_key_per_slot()
        width = SLOTS // RANGES
        self.log = section.enter_context(open(f"{section.directory}/writers.log", "w", buffering=1))
        self.selector = section.enter_context(selectors.DefaultSelector())
        self.writers = [Writer(port, tags[first:first + width]) for port in ports for first in range(0, SLOTS, width)]
        for writer in self.writers:
            section.enter_context(writer.connection)
            self.selector.register(writer.connection, selectors.EVENT_READ, writer)

    def longest_ms(self, action, *arguments):
        """Writes while the action runs, and returns the longest latency."""
        done = threading.Event()
        with ThreadPoolExecutor(1) as executor:
            longest = executor.submit(self.write_until, done)
            try:
                action(*arguments)
            except BaseException:
                self.writers = []  # so that an interrupted run does not wait for replies
                raise
            finally:
                done.set()
        return 1000 * longest.result()

    def write_until(self, done):
        longest = due = 0
        while not done.is_set() or any(writer.sent for writer in self.writers):
            if time.monotonic() >= due:
                due = time.monotonic() + INTERVAL_SECONDS
                self.tick(is_sending=not done.is_set())
            for ready, _ in self.selector.select(max(due - time.monotonic(), 0)):
                longest = max(longest, self.receive(ready.data))
        return longest

    def tick(self, is_sending):
        for writer in self.writers:
            if writer.sent and time.monotonic() - writer.sent > WAIT_SECONDS:
                raise Failure(f"INCR {writer.key()} on port {writer.port} was not answered")
            if is_sending and not writer.sent:
                writer.send()

    def receive(self, writer):
        key = writer.key()
        latency = writer.receive()
        if latency > LOGGED_SECONDS:
            self.log.write(f"{datetime.now():%FT%T.%f} port={writer.port} slot={slot(key)} ms={1000 * latency:.0f}\n")
        return latency


def fill(port, slots, keys):
    """Sets this many keys, evenly over the slots."""
    tags = one_key_per_slot()[slots.start:slots.stop]
    value = b"v" * VALUE_BYTES
    commands = b"".join(b"SET {%s}:%d %s\r\n" % (tags[number % len(tags)], number, value) for number in range(keys))
    done = subprocess.run(["redis-cli", "-p", str(port), "--pipe"], input=commands, capture_output=True)
    if b"errors: 0, replies: %d" % keys not in done.stdout:
        raise Failure(f"cannot fill the cluster: {done.stdout[-500:]} {done.stderr[-500:]}")


def warm_up(section, cluster, writers):
    """Has the JIT compilers of the first three nodes finish with the path of a write."""
    for name in ("n1", "n2", "n3"):
        bench(cluster.nodes[name].port, "--command", "incr", "-r", 1_000, "--warmup", "0s", "--duration", section.size("6s", "200ms"))
    writers.longest_ms(time.sleep, section.size(5, 1))
    wait_until_idle(cluster.nodes.values())


def milliseconds(pauses):
    return ", ".join(f"{pause:.0f}" for pause in pauses) + " ms"


def move(section):
    """Each replacement moves a primary, a standby and a voter."""
    keys = section.size(50_000, 1_000)
    cluster = Cluster(section)
    cluster.create("--shards", 3)
    leaving = ["n1", "n2"][:section.size(2, 1)]
    staying = [name for name in cluster.nodes if name not in leaving]
    joining = cluster.start_nodes(len(leaving))
    fill(cluster.nodes["n3"].port, range(SLOTS), keys)
    writers = Writers(section, [cluster.nodes[name].port for name in staying])
    warm_up(section, cluster, writers)
    idle = writers.longest_ms(time.sleep, section.size(3, 1))
    pauses = []
    for old, new in zip(leaving, joining):
        wait_until_idle(cluster.nodes.values())
        pauses.append(writers.longest_ms(cluster.change, "replace-node", cluster.address("n3"), old, cluster.address(new)))
    method = f"The slowest write through a node port, with three shards and {keys:,} keys of {VALUE_BYTES} bytes:"
    return table(method, ["During", "Slowest write"], [
        ["No change", milliseconds([idle])],
        ["Each `kv cluster replace-node`", milliseconds(pauses)]])


def split(section):
    """Shard 2 has ten times the keys of shard 1. Each round splits a part of the one, then the same part of the other."""
    keys = section.size(50_000, 1_000)
    cluster = Cluster(section)
    cluster.create("--shards", 2)
    fill(cluster.nodes["n1"].port, range(SLOTS // 2), keys)
    fill(cluster.nodes["n2"].port, range(SLOTS // 2, SLOTS), 10 * keys)
    writers = Writers(section, [node.port for node in cluster.nodes.values()])
    warm_up(section, cluster, writers)
    idle = writers.longest_ms(time.sleep, section.size(3, 1))
    # The first round makes shard 3 from 2, and 4 from 1. The large shard goes first, so a cold JVM counts against it.
    rounds = [[writers.longest_ms(cluster.change, "reshard", cluster.address("n1"), "--shard", shard) for shard in pair]
              for pair in [(2, 1), (3, 4), (2, 1)][:section.rounds]]
    large, small = zip(*rounds)
    method = (f"The slowest write through a node port, while a shard with {keys:,} or {10 * keys:,} keys of"
              f" {VALUE_BYTES} bytes is split, and then each of its halves:")
    return table(method, ["During", "Slowest write"], [
        ["No change", milliseconds([idle])],
        ["Each split of the small shard", milliseconds(small)],
        ["Each split of the large shard", milliseconds(large)],
        ["Large against small, by their medians", f"{statistics.median(large) / statistics.median(small):.2f}"]])
