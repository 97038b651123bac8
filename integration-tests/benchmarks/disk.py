"""The sections of `cost` that measure what a server reads from its disk and writes to it."""
import mmap
import os
import random
import statistics
import tempfile
import time
from pathlib import Path

from client import Client
from collection_data import Hash, List, Set, SortedSet
from goals import COLUMNS, Goal
from harness import HERE, KV, MB, Failure, bench, call, find, info, run, table, wait_until
from transfers import fill

ELEMENT_BYTES = 100
VALUE_BYTES = 1_000
DELAY_NS = 500_000
QUIET_SECONDS = 0.2


def written(server, counter):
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


class CountedDisk:
    """A server under disk_reads.c."""
    DELAY, READS, BYTES = range(3)

    def __init__(self, section, kv, *options):
        directory = Path(tempfile.mkdtemp(dir=section.directory))
        library, control = directory / "disk_reads.so", directory / "control"
        run("cc", "-O2", "-shared", "-fPIC", "-o", library, HERE / "disk_reads.c", "-ldl")
        control.write_bytes(bytes(24))
        with control.open("r+b") as file:
            self.fields = memoryview(mmap.mmap(file.fileno(), 0)).cast("q")
        self.section = section
        self.server = section.server("env", f"LD_PRELOAD={library}", f"DISK_READS={control}", kv, "server", "--metrics-port", 0, *options)

    def restart(self):
        """Leaves no data in memory, and no WAL to replay."""
        call(self.server.port, "save")
        self.section.settle([self.server])
        self.server.stop()
        self.server.start()

    def bytes_read_by(self, action, *parameters):
        before = when_steady(lambda: self.fields[self.BYTES])
        action(*parameters)
        count = when_steady(lambda: self.fields[self.BYTES]) - before
        if not count:
            raise Failure("a cold read did not call pread, so it cannot be measured")
        return count


# Reads

# The type of each command's collection, and how to send the command for the element with a number.
COLD_COMMANDS = {
    "HGET": (Hash, Hash.look_up),
    "SISMEMBER": (Set, Set.look_up),
    "ZSCORE": (SortedSet, SortedSet.look_up),
    "ZRANK": (SortedSet, SortedSet.look_up_rank),
    "RPOP": (List, lambda queue, client, _: queue.shrink(client, queue.count - 1)),
}


def cold_bytes(section, arguments):
    count = section.scaled(100_000, 1_000)
    small, large = (first_reads(section, elements) for elements in (count, 10 * count))
    rows = [[name, *(f"{statistics.median(sizes[name]) / 1000:,.0f} KB" for sizes in (small, large)),
             *Goal(2, 1.1).ratio_cells(zip(large[name], small[name]))] for name in COLD_COMMANDS]
    method = f"Bytes read by the first command on a collection after a restart, with elements of {ELEMENT_BYTES} bytes:"
    return table(method, ["Command", f"{count:,} elements", f"{10 * count:,} elements", "Ratio", *COLUMNS], rows)


def first_reads(section, count):
    """The bytes that each command has read in each round."""
    collections = {name: kind(name, ELEMENT_BYTES) for name, (kind, _) in COLD_COMMANDS.items()}
    sizes = {name: [] for name in collections}
    numbers = random.Random(1)
    with section.part() as part:
        disk = CountedDisk(part, KV, "--scrub-rate", 0)
        with Client(disk.server.port) as client:
            for collection in collections.values():
                collection.grow(client, count)
        for _ in range(section.rounds):
            disk.restart()
            with Client(disk.server.port) as client:
                for name, (_, command) in COLD_COMMANDS.items():
                    sizes[name].append(disk.bytes_read_by(command, collections[name], client, numbers.randrange(count)))
    return sizes


def cold_reads(section, arguments):
    megabytes = section.scaled(500, 20)
    options = ["--maxmemory", max(4, megabytes // 32) * MB, "--rocksdb-block-cache-size", max(2, megabytes // 32) * MB]
    disks = [CountedDisk(section, KV, *options, "--scrub-rate", 0), CountedDisk(section, arguments.released, *options)]
    for disk in disks:
        keys = fill(disk.server.port, megabytes, VALUE_BYTES)
        call(disk.server.port, "save")
    section.settle([disk.server for disk in disks])
    workload = Path(section.directory, "get.txt")
    workload.write_text(f"1 ${VALUE_BYTES} GET {{key}}\n")

    def turn(disk, seed):
        """GETs per second, and disk reads per GET."""
        def counts():
            return disk.fields[disk.READS], int(info(disk.server.port, "total_commands_processed"))

        disk.fields[disk.DELAY] = DELAY_NS
        before = counts()
        result = bench(disk.server.port, "--workload", workload, "--key-prefix", "data:", "-r", keys, "--seed", seed,
                       "--warmup", f"{section.scaled(5_000, 0)}ms", "--duration", f"{section.scaled(5_000, 500)}ms")[-1]
        reads, commands = (now - earlier for now, earlier in zip(counts(), before))
        if reads < commands / 2:
            raise Failure(f"{commands} GETs called pread only {reads} times, so they did not wait for the slow disk")
        return float(result["ops_per_second"]), reads / commands

    builds = list(zip(*([turn(disk, seed) for disk in disks] for seed in range(section.rounds))))
    cells = ["{:,.0f} ({:.2f})".format(*map(statistics.median, zip(*turns))) for turns in builds]
    method = (f"GETs per second, and disk reads per GET in parentheses, of {keys:,} keys with {VALUE_BYTES:,}-byte values"
              f" when each disk read takes {DELAY_NS / 1e6} ms:")
    return table(method, ["This build", "The release", "Ratio", *COLUMNS], [[*cells, *Goal(4, 10).ratio_cells((new[0], old[0]) for new, old in zip(*builds))]])


# Writes


def setbit(section, arguments):
    megabytes = section.scaled(20, 1)
    server = section.trivet()
    bits = random.Random(1)
    sizes = []
    with Client(server.port) as client:
        client.send_all(("APPEND", "bitmap", os.urandom(MB)) for _ in range(megabytes))
        client("SAVE")
        section.settle([server])
        for _ in range(3 * section.rounds):
            bit = bits.randrange(8 * megabytes * MB)
            old = client("GETBIT", "bitmap", bit)
            before = written(server, "wchar")
            client.expect(old, "SETBIT", "bitmap", bit, 1 - old)
            client("SAVE")
            sizes.append((written(server, "wchar") - before) / 1000)
    typical = statistics.median(sizes)
    method = f"KB written for one SETBIT on {megabytes} MB and the checkpoint after it, in {len(sizes)} turns:"
    return table(method, ["Most", "Median", *COLUMNS], [[f"{max(sizes):,.1f}", f"{typical:,.1f}", *Goal(256, 32).cells(typical)]])


def disk_bytes(section, arguments):
    megabytes = section.scaled(1_000, 5)
    rows = []
    for value_bytes in arguments.value_bytes:
        with section.part() as part:
            servers = [part.trivet(), part.peer(part.valkey())]
            trivet, valkey = (written_per_byte(part, server, megabytes, value_bytes, server is servers[0]) for server in servers)
        rows.append([f"{value_bytes:,} bytes", f"{trivet:.2f}", f"{valkey:.2f}", f"{trivet / valkey:.2f}", *Goal(1.7, 1.2).cells(trivet / valkey)])
    method = f"Bytes written to disk per value byte, for {megabytes:,} MB of new keys with random values:"
    return table(method, ["Value", "Trivet", section.valkey(), "Ratio", *COLUMNS], rows)


def written_per_byte(section, server, megabytes, value_bytes, is_checkpointed):
    section.settle([server])
    before = written(server, "write_bytes")
    keys = fill(server.port, megabytes, value_bytes)
    if is_checkpointed:
        call(server.port, "save")
    section.settle([server])
    count = when_steady(lambda: written(server, "write_bytes")) - before
    if not count:
        raise Failure(f"the system counts no writes to {section.directory}. Set TMPDIR to a directory on a disk")
    return count / (keys * value_bytes)
