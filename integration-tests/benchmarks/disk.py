"""The sections that measure what a server reads from its disk and writes to it."""
import contextlib
import os
import random
import time
from pathlib import Path

from client import Client
from harness import KV, MB, Failure, call, comparison, find, table, wait_until
from transfers import fill

COLD_VALUE_BYTES = 10_000
QUIET_SECONDS = 2


def io_counter(server, counter):
    """A counter of /proc/PID/io, which includes the children that have ended."""
    return int(find(rf"(?m)^{counter}: (\d+)", Path(f"/proc/{server.process.pid}/io").read_text())[0])


def when_steady(counter):
    """The value of a counter when it has stopped growing."""
    values = [counter()]

    def is_steady():
        time.sleep(QUIET_SECONDS)
        values.append(counter())
        return values[-1] == values[-2]

    wait_until("the end of background I/O", is_steady)
    return values[-1]


# Reads


def drop_page_cache(server):
    for path in Path(server.directory).rglob("*"):
        with contextlib.suppress(FileNotFoundError, IsADirectoryError), path.open("rb") as file:
            os.fsync(file.fileno())
            os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)


def random_gets(client, keys, seed):
    """Reads few keys, so that most of the data stays cold. Returns how many."""
    numbers = random.Random(seed).sample(range(keys), keys // 25)
    for number in numbers:
        if len(client("GET", f"data:{number:011}") or b"") != COLD_VALUE_BYTES:
            raise Failure(f"key {number} has a wrong value")
    return len(numbers)


def scan(client, keys, _):
    cursor, found = None, set()
    while cursor != b"0":
        cursor, names = client("SCAN", cursor or 0, "COUNT", 1_000)
        found.update(names)
    if len(found) != keys:
        raise Failure(f"SCAN has returned {len(found)} of {keys} keys")
    return keys


def cold_reads(section, released):
    megabytes = section.size(500, 50)
    options = ["--maxmemory", 16 * MB, "--rocksdb-block-cache-size", 8 * MB, "--scrub-rate", 0]
    servers = [section.trivet(*options, kv=kv) for kv in (KV, released.path)]
    for server in servers:
        keys = fill(server.port, megabytes, COLD_VALUE_BYTES)
        call(server.port, "save")

    def turn(server, read, seed):
        """Microseconds and KB from disk, per key."""
        section.settle(servers)
        drop_page_cache(server)
        with Client(server.port) as client:
            before, began = io_counter(server, "read_bytes"), time.monotonic()
            count = read(client, keys, seed)
            seconds, size = time.monotonic() - began, io_counter(server, "read_bytes") - before
        if not size:
            raise Failure(f"the system counts no reads from {section.directory}. Set TMPDIR to a directory on a disk")
        return 1e6 * seconds / count, size / 1000 / count

    rows = []
    for name, read in [("Random GET", random_gets), ("SCAN", scan)]:
        rounds = [[turn(server, read, seed) for server in servers] for seed in range(section.size(2, 0) + section.rounds)]  # two warm up
        new, old = zip(*rounds[-section.rounds:])
        for (measure, form), ours, theirs in zip([("Time", "{:,.0f} µs"), ("Read from disk", "{:,.1f} KB")], zip(*new), zip(*old)):
            rows.append([name, measure, *comparison(form, ours, theirs)])
    method = f"One client on {megabytes} MB of random values of {COLD_VALUE_BYTES:,} bytes, in {section.rounds} rounds:"
    return table(method, ["Load", "Per key", "This build", released.name, "Ratio"], rows)


# Writes


def disk_bytes(section):
    megabytes = section.scaled(1_000, 5)
    rows = []
    for value_bytes in (1_000, 10_000, 100_000):
        with section.part() as part:
            servers = [part.trivet(), part.peer(part.valkey())]
            trivet, valkey = (written_per_byte(part, server, megabytes, value_bytes, server is servers[0]) for server in servers)
        rows.append([f"{value_bytes:,} bytes", f"{trivet:.2f}", f"{valkey:.2f}", f"{trivet / valkey:.2f}"])
    method = f"Bytes written to disk per value byte, for {megabytes:,} MB of new keys with random values:"
    return table(method, ["Value", "Trivet", section.valkey(), "Ratio"], rows)


def written_per_byte(section, server, megabytes, value_bytes, is_checkpointed):
    section.settle([server])
    before = io_counter(server, "write_bytes")
    keys = fill(server.port, megabytes, value_bytes)
    if is_checkpointed:
        call(server.port, "save")
    section.settle([server])
    count = when_steady(lambda: io_counter(server, "write_bytes")) - before
    if not count:
        raise Failure(f"the system counts no writes to {section.directory}. Set TMPDIR to a directory on a disk")
    return count / (keys * value_bytes)
