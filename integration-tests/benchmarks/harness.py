"""What the sections share: servers and clusters on loopback, kv bench, and Markdown tables."""
import contextlib
import csv
import json
import os
import random
import re
import shutil
import signal
import socket
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parent.parent
KV = os.environ.get("KV", str(ROOT / "kv"))
WAIT_SECONDS = 120
COMMAND_SECONDS = 1_800
SHARD_PORTS = 16
IDLE_CORES = 0.25
MB = 1_000_000
SHORT_SCALE = 0.001


class Failure(Exception):
    """A section cannot be measured."""


# Processes


@contextlib.contextmanager
def timed(name):
    began = time.monotonic()
    try:
        yield
    finally:
        print(f"{name}: {time.monotonic() - began:.0f} s", file=sys.stderr)


def with_java_options(kv, options):
    return ["env", f"KV_JAVA_OPTS={os.environ.get('KV_JAVA_OPTS', '')} {options}", kv] if options else [kv]


def kv_on_machine(mebibytes):
    """The command that runs kv as on a machine with so much memory. The page cache is not limited."""
    return with_java_options(KV, f"-XX:MaxRAM={mebibytes}m")


def run(*command, env=None, exit_codes=(0,)):
    """Returns the output of a command. If it is interrupted, its children are stopped too."""
    command = [str(argument) for argument in command]
    with subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.PIPE,
                          text=True, start_new_session=True, env={**os.environ, **(env or {})}) as process:
        try:
            output, errors = process.communicate(timeout=COMMAND_SECONDS)
        except BaseException:
            os.killpg(process.pid, signal.SIGTERM)
            raise
    if process.returncode not in exit_codes:
        raise Failure(f"{' '.join(command)} exited with code {process.returncode}:\n{output}{errors}")
    return output


def call(port, *command):
    return run("redis-cli", "-e", "-p", port, *command).strip()


def info(port, field):
    return find(rf"(?m)^{field}:(.*)$", call(port, "info", "everything"))[0].strip()


def find(pattern, text):
    match = re.search(pattern, text)
    if not match:
        raise Failure(f"no {pattern} in:\n{text}")
    return match.groups()


def wait_until(what, condition, seconds=WAIT_SECONDS):
    """Polls until the condition is true and raises no Failure."""
    deadline = time.monotonic() + seconds
    while time.monotonic() < deadline:
        with contextlib.suppress(Failure):
            if condition():
                return
        time.sleep(0.05)
    raise Failure(f"timed out waiting for {what}")


def free_ports(*offsets):
    """A base port at which all these offsets are free, below the range that clients get."""
    while True:
        base = random.randrange(12_000, 19_000)
        with contextlib.suppress(OSError), contextlib.ExitStack() as bound:
            for offset in offsets:
                bound.enter_context(socket.socket()).bind(("127.0.0.1", base + offset))
            return base


def resident_bytes(pid):
    return 1024 * int(find(r"VmRSS:\s*(\d+)", Path(f"/proc/{pid}/status").read_text())[0])


def cpu_seconds(pid):
    """Of a process and its children that have ended, such as a rewrite of the AOF."""
    fields = Path(f"/proc/{pid}/stat").read_text().rsplit(") ", 1)[1].split()
    return sum(map(int, fields[11:15])) / os.sysconf("SC_CLK_TCK")


def wait_until_idle(servers, seconds=1):
    """Waits for the end of compactions, AOF rewrites and JIT compilation, which would disturb a measurement."""
    pids = [server.process.pid for server in servers if server.process.poll() is None]

    def is_idle():
        before = sum(map(cpu_seconds, pids))
        time.sleep(seconds)
        has_children = any(Path(f"/proc/{pid}/task/{pid}/children").read_text() for pid in pids)
        return sum(map(cpu_seconds, pids)) - before < IDLE_CORES * seconds and not has_children

    try:
        wait_until("idle servers", is_idle)
    except Failure as failure:
        print(f"{failure}; measuring all the same", file=sys.stderr)


class Server:
    """One server process with its own port and directory."""

    def __init__(self, command, parent, port=None):
        self.port = port or free_ports(0)
        self.directory = tempfile.mkdtemp(prefix=f"{self.port}-", dir=parent)
        self.command = [*map(str, command), "--port", str(self.port), "--bind", "127.0.0.1", "--dir", self.directory]
        self.log = Path(self.directory + ".log")
        self.process = None

    def start(self):
        """Returns when the server has loaded its data."""
        self.launch()
        self.wait_for("exists", "a")

    def launch(self):
        """All servers share a session, as those of `kv cluster start` do, because Linux may schedule each session as a group."""
        with self.log.open("a") as output:
            self.process = subprocess.Popen(self.command, stdin=subprocess.DEVNULL, stdout=output, stderr=output,
                                            process_group=0)

    def wait_for(self, *command):
        """Returns when the server answers the command without an error."""
        wait_until("a server", lambda: self.process.poll() is not None or call(self.port, *command))
        if self.process.poll() is not None:
            raise Failure(f"{self.command[0]} exited:\n{self.log.read_text()}")

    def stop(self):
        self.process.terminate()
        wait_until("a server to stop", lambda: self.process.poll() is not None)

    def remove_data(self):
        shutil.rmtree(self.directory)

    def kill(self):
        """kill -9, also of a child that rewrites the AOF."""
        if self.process and self.process.poll() is None:
            os.killpg(self.process.pid, signal.SIGKILL)
            self.process.wait()


class Section(contextlib.ExitStack):
    """The servers and files of one section, which are removed when it ends."""

    def __init__(self, peers, is_short, logs):
        """`peers` has their programs by name. `logs`, if given, is a directory in which to keep the servers' logs."""
        super().__init__()
        self.peers = peers
        self.is_short = is_short
        self.rounds = self.size(3, 1)
        self.logs = logs
        self.warmed_up = set()
        self.directory = self.enter_context(tempfile.TemporaryDirectory(prefix="trivet-benchmark-"))
        if logs:
            self.callback(self.keep_logs)

    def keep_logs(self):
        self.logs.mkdir(parents=True, exist_ok=True)
        for log in Path(self.directory).glob("*.log"):
            shutil.copy(log, self.logs)

    def part(self):
        """A section with the same settings, for servers and files that are removed earlier."""
        return Section(self.peers, self.is_short, self.logs)

    def size(self, full, short):
        return short if self.is_short else full

    def scaled(self, full, least):
        return max(least, round(full * self.size(1, SHORT_SCALE)))

    def settle(self, servers):
        wait_until_idle(servers, self.scaled(1_000, 100) / 1000)

    def valkey(self):
        """The name of that peer, with its version."""
        return next(name for name in self.peers if name.startswith("Valkey"))

    def server(self, *command):
        server = Server(command, self.directory)
        self.callback(server.kill)
        server.start()
        return server

    def trivet(self, *options, kv=KV):
        return self.server(kv, "server", "--metrics-port", 0, *options)

    def peer(self, name, *options):
        return self.server(self.peers[name], "--save", "", "--appendonly", "yes", *options)

    def all_servers(self):
        """Trivet, then each peer."""
        return [self.trivet(), *map(self.peer, self.peers)]

    def local(self, kind, *options, kv=KV):
        """Starts a group or a cluster, and returns its directory and base port."""
        directory = tempfile.mkdtemp(dir=self.directory)
        ports = [node + shard for node in (0, 100, 200) for shard in range(13)]
        port = free_ports(*ports, 3000, 3001, 3002, 3100, 3200)
        self.callback(subprocess.run, [kv, kind, "stop", "--dir", directory], capture_output=True)
        run(kv, kind, "start", "--dir", directory, "--base-port", port, *options)
        return directory, port

    def compare(self, a, b, *load):
        """The ratios of kv bench --compare, by measure. A load first runs for ten seconds on `a`."""
        if not self.is_short and (a, load) not in self.warmed_up:
            self.warmed_up.add((a, load))
            bench(a, "--warmup", "0s", "--duration", "10s", *load)
        rows = bench(a, "--compare", b, "--rounds", self.rounds, "--warmup", self.size("2s", "0s"),
                     "--duration", self.size("1s", "50ms"), *load)
        return {row["measure"]: spread(*(float(row["ratio_" + part]) for part in ("median", "min", "max")))
                for row in rows if row["ratio_median"]}


class Cluster:
    """Nodes n1, n2 and so on, with the same directives, which stop when the section ends."""

    def __init__(self, section, *directives, kv=KV, java_options=""):
        self.section = section
        self.kv = kv
        self.launcher = with_java_options(kv, java_options)
        self.directives = directives
        self.nodes = {}

    def create(self, *options):
        """Starts three nodes, and returns when `kv cluster create` has made them a cluster."""
        addresses = [self.address(name) for name in self.start_nodes(3)]
        run(self.kv, "cluster", "create", *addresses, "--yes", "--wait", WAIT_SECONDS, *options)
        self.wait_until_in_sync("n1")

    def start_nodes(self, count):
        """Starts empty nodes, and returns their names."""
        names = [f"n{len(self.nodes) + 1 + index}" for index in range(count)]
        for name in names:
            command = [*self.launcher, "server", "--cluster-enabled", "yes", "--node-id", name, "--metrics-port", 0, *self.directives]
            self.nodes[name] = node = Server(command, self.section.directory, self.free_port())
            self.section.callback(node.kill)
            node.launch()
        for name in names:
            self.nodes[name].wait_for("ping")
        return names

    def free_port(self):
        """A node port: its shard ports follow it, and its peer port is 10000 above it."""
        while True:
            port = free_ports(*range(SHARD_PORTS + 1), 10_000)
            if all(abs(port - node.port) > SHARD_PORTS for node in self.nodes.values()):
                return port

    def address(self, name):
        return f"127.0.0.1:{self.nodes[name].port}"

    def change(self, command, *arguments):
        """Runs a `kv cluster` command that changes the cluster, and returns its JSON result when it is done."""
        return json.loads(run(self.kv, "cluster", command, *arguments, "--yes", "--json", "--timeout", WAIT_SECONDS))

    def wait_until_in_sync(self, name):
        wait_until("the standbys", lambda: run(self.kv, "cluster", "status", self.address(name)))


def wait_for_standbys(directory, kv=KV):
    wait_until("the standbys", lambda: run(kv, "cluster", "status", "--dir", directory))


def bench(port, *options):
    """The rows of kv bench for all commands together."""
    output = run(KV, "bench", port, "--quiet", "--format", "csv", *options)
    return [row for row in csv.DictReader(output.splitlines()) if row["command"] == "all"]


def populate(port, keys):
    return bench(port, f"--populate={keys}", "--populate-only", "-r", keys, "-d", 100, "-P", 16)[0]


# Markdown


def spread(median, least, most):
    return f"{median:.2f} ({least:.2f}, {most:.2f})"


def ratio(pairs):
    ratios = [a / b for a, b in pairs]
    return spread(statistics.median(ratios), min(ratios), max(ratios))


def comparison(form, ours, theirs):
    """Three cells: the median of each side's rounds in this format, and their ratio."""
    return [*(form.format(statistics.median(side)) for side in (ours, theirs)), ratio(zip(ours, theirs))]


def rows_of(markdown):
    """The cells of a table that a script has printed, without its header."""
    return [line.strip("| ").split(" | ") for line in markdown.splitlines() if line.startswith("| ")][1:]


def table(method, header, rows):
    lines = ["| " + " | ".join(row) + " |" for row in [header, *rows]]
    lines.insert(1, "|---" * len(header) + "|")
    return method + "\n\n" + "\n".join(lines)
