"""The sections that build one large collection of each type."""
import contextlib
import os
import sys
import threading
import time
from pathlib import Path

from client import Client
from collection_data import NAME_BYTES, TYPES
from harness import MB, Failure, Server, call, find, free_ports, info, kv_on_machine, resident_bytes, run, table, wait_until

MACHINE_MIB = 1024
STEP_SECONDS = 3_600


def resident_memory(section):
    count = section.scaled(5_000_000, 10_000)
    pairs = {name: (section.trivet(), section.peer(section.valkey())) for name in TYPES}

    def memory(server):
        section.settle([server])
        return resident_bytes(server.process.pid), int(info(server.port, "used_memory"))

    before = {server: memory(server) for pair in pairs.values() for server in pair}
    for name, pair in pairs.items():
        for server in pair:
            with Client(server.port) as client:
                TYPES[name](name, NAME_BYTES).grow(client, count)
        call(pair[0].port, "save")
    time.sleep(section.size(70, 0))  # both servers return free memory with a delay
    rows = []
    for name, pair in pairs.items():
        trivet, valkey = ([(now - earlier) / count for now, earlier in zip(memory(server), before[server])] for server in pair)
        rows.append([name, *("{:.0f} ({:.0f})".format(*grown) for grown in (trivet, valkey)), f"{trivet[0] / valkey[0]:.2f}"])
    method = f"Growth of a new process in bytes per element, and of `used_memory` in parentheses, for {count:,} elements of {NAME_BYTES} bytes:"
    return table(method, ["Type", "Trivet", section.valkey(), "Ratio"], rows)


# Collections larger than memory


class PeakMemory(threading.Thread):
    """The most anonymous memory that a server or tool has had, of those that the main thread starts."""

    def __init__(self, section):
        super().__init__()
        self.bytes = 0
        self.done = threading.Event()
        self.start()
        section.callback(self.done.set)

    def run(self):
        while not self.done.wait(0.1):
            for pid in Path(f"/proc/self/task/{os.getpid()}/children").read_text().split():
                with contextlib.suppress(OSError, Failure):  # it has exited
                    self.bytes = max(self.bytes, 1024 * int(find(r"RssAnon:\s*(\d+)", Path(f"/proc/{pid}/status").read_text())[0]))


class Trial:
    """The steps for one collection: a standalone group, its backup and a restored node. Each process has a small machine."""

    def __init__(self, section, collection, count):
        self.section = section
        self.collection = collection
        self.count = count
        self.kv = kv_on_machine(MACHINE_MIB)
        self.repository = Path(section.directory, "backups")
        self.repository.mkdir()
        base = free_ports(*range(6))
        members = [f"--group-member=n{index} {kind} 127.0.0.1:{base + index} 127.0.0.1:{base + 3 + index}"
                   for index, kind in enumerate(("data", "data", "voter"))]
        self.members = [self.server(base + index, "--node-id", f"n{index}", *members) for index in range(3)]
        for member in self.members:
            member.launch()
        for member in self.members:
            member.wait_for("ping")
        self.wait_until_in_sync()
        self.primary, self.standby = sorted(self.members[:2], key=lambda member: info(member.port, "role") != "master")
        self.restored = self.server(None)

    def server(self, port, *directives):
        server = Server([*self.kv, "server", "--metrics-port", 0, *directives], self.section.directory, port)
        self.section.callback(server.kill)
        return server

    def wait_for(self, what, condition):
        """Fails at once if a member has crashed. One that was killed has no process."""
        def crashed():
            return [member for member in self.members if member.process and member.process.poll() is not None]

        wait_until(what, lambda: crashed() or condition(), STEP_SECONDS)
        for member in crashed():
            raise Failure(f"a member exited while waiting for {what}:\n{member.log.read_text()[-5000:]}")

    def wait_until_in_sync(self):
        self.wait_for("the standby", lambda: run(*self.kv, "group", "status", f"127.0.0.1:{self.members[2].port}"))

    def write(self):
        with Client(self.primary.port) as client:
            self.collection.grow(client, self.count)

    def read(self):
        with Client(self.primary.port) as client:
            self.collection.check(client)

    def fail_over(self):
        self.wait_until_in_sync()
        self.primary.kill()
        self.primary.process = None
        self.primary, self.standby = self.standby, self.primary
        self.wait_for("a new primary", lambda: call(self.primary.port, "set", "probe", 1))

    def change(self):
        """Removes a hundredth, and adds half of that again."""
        with Client(self.primary.port) as client:
            self.collection.shrink(client, self.count - self.count // 100)
            self.collection.grow(client, self.count - self.count // 200)

    def rejoin(self):
        self.standby.launch()
        self.wait_until_in_sync()
        run(*self.kv, "verify", f"127.0.0.1:{self.primary.port}", "--timeout", STEP_SECONDS)

    def back_up(self):
        run(*self.kv, "backup", self.repository, "--from", f"127.0.0.1:{self.primary.port}", "--max-rate", 0, "--timeout", STEP_SECONDS)

    def restore(self):
        for member in self.members:
            member.kill()
            member.remove_data()
        run(*self.kv, "restore", self.repository, "--dir", self.restored.directory)
        self.primary = self.restored
        self.primary.start()


STEPS = [("Write", Trial.write), ("Read", Trial.read), ("Failover", Trial.fail_over), ("Read after the failover", Trial.read),
         ("Change", Trial.change), ("Rejoin and verify", Trial.rejoin), ("Backup", Trial.back_up), ("Restore", Trial.restore),
         ("Read after the restore", Trial.read)]


def beyond_memory(section, types, megabytes, element_bytes):
    size = megabytes * MB if megabytes else section.scaled(5_000 * MB, MB)
    count = max(200, size // element_bytes)
    columns = []
    for name in types:
        with section.part() as part:
            peak = PeakMemory(part)
            trial = Trial(part, TYPES[name](name, element_bytes), count)
            cells = []
            for step, action in STEPS:
                began = time.monotonic()
                try:
                    action(trial)
                except (Failure, OSError) as failure:
                    raise Failure(f"{name}, {step}: {failure}") from failure
                cells.append(f"{time.monotonic() - began:.1f} s")
                print(f"{name}, {step}: {cells[-1]}, at most {peak.bytes >> 20} MiB so far", file=sys.stderr)
                if peak.bytes >> 20 >= MACHINE_MIB:
                    raise Failure(f"{name}, {step}: a process used {peak.bytes >> 20} MiB, more than its machine has")
        columns.append([*cells, f"{peak.bytes >> 20} MiB"])
    rows = zip([*(step for step, _ in STEPS), "Peak memory of a process"], *columns)
    method = f"{count:,} elements of {element_bytes:,} bytes on machines with {MACHINE_MIB} MiB. Each read found every element."
    return table(method, ["Step", *types], list(rows))
