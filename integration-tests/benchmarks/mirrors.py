"""The section that measures kv mirror, with a delay between the sites."""
import contextlib
import queue
import signal
import socket
import statistics
import subprocess
import threading
import time
from concurrent.futures import ThreadPoolExecutor

from client import Client
from harness import KV, Cluster, Failure, bench, call, find, ratio, run, table, wait_until

ROUND_TRIP_SECONDS = 0.05
KEYS = 100_000
PACED_RATE = 5_000


def in_background(work, *arguments):
    def until_closed():
        with contextlib.suppress(OSError):
            work(*arguments)

    threading.Thread(target=until_closed, daemon=True).start()


def distant(section, port):
    """A port that leads to this one, and delays each direction by half the round trip."""
    listener = section.enter_context(socket.create_server(("127.0.0.1", 0)))

    def receive(source, chunks):
        try:
            while data := source.recv(1 << 20):
                chunks.put((time.monotonic() + ROUND_TRIP_SECONDS / 2, data))
        finally:
            chunks.put(None)

    def send(target, chunks):
        target.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        for due, data in iter(chunks.get, None):
            time.sleep(max(0, due - time.monotonic()))
            target.sendall(data)
        target.shutdown(socket.SHUT_WR)

    def accept():
        while True:
            ends = [listener.accept()[0], socket.create_connection(("127.0.0.1", port))]
            for source, target in (ends, ends[::-1]):
                chunks = queue.SimpleQueue()
                in_background(receive, source, chunks)
                in_background(send, target, chunks)

    in_background(accept)
    return listener.getsockname()[1]


def mirror_command(subcommand, source, target, *options):
    return [KV, "mirror", subcommand, "link", f"--from=127.0.0.1:{source}", f"--to=127.0.0.1:{target}", *options]


def start_link(section, source, target, *options):
    """Returns the runner once the link is following."""
    run(*mirror_command("create", source, target, *options))
    runner = section.enter_context(subprocess.Popen(mirror_command("run", source, target, "--scratch", section.directory), stderr=subprocess.DEVNULL))
    section.callback(runner.kill)
    wait_until("the seed", lambda: "following" in run(KV, "mirror", "status", f"127.0.0.1:{source}"))
    return runner


def catch_up(section, name, source, runner, count, newest):
    """The runner is suspended while the source takes the SETs. The first two rounds warm the JVMs up."""
    rates = []
    for number in range(section.rounds + section.size(2, 0)):
        runner.send_signal(signal.SIGSTOP)
        output = run("redis-benchmark", "-p", source.port, "-t", "set", "-P", 16, "-d", 100, "-r", KEYS, "-n", count, "--csv")
        call(source.port, "set", "end", f"round-{number}")
        began = time.monotonic()
        runner.send_signal(signal.SIGCONT)
        wait_until("the backlog", lambda: f"round-{number}" in repr(newest()))
        rates.append((count / (time.monotonic() - began), float(find(r'"SET","([\d.]+)"', output)[0])))
    rates = rates[-section.rounds:]
    return [f"Catch-up of {name}: SETs per second; against the source's rate", f"{statistics.median(ours for ours, _ in rates):,.0f}; {ratio(rates)}"]


def lag(section, source, target):
    """The time from the reply to a probe's write until the mirror shows it."""
    written, lags = [], []
    with ThreadPoolExecutor() as pool, Client(source.port) as writer, Client(target.port) as reader:
        load = pool.submit(bench, source.port, "--command", "set", "-d", 100, "-r", KEYS, "--rate", PACED_RATE, "--warmup", "0s", "--duration", section.size("15s", "1s"))
        while not load.done():
            writer("incr", "probe")
            written.append(time.monotonic())
            lags += [time.monotonic() - at for at in written[len(lags):int(reader("get", "probe") or 0)]]
            time.sleep(0.005)
        load.result()
    lags = sorted(lags + [time.monotonic() - at for at in written[len(lags):]])
    return [f"Median / p99 lag at {PACED_RATE:,} SETs per second", f"{1000 * statistics.median(lags):.0f} / {1000 * lags[len(lags) * 99 // 100]:.0f} ms"]


def write_pause(ports, command):
    """The longest time in which neither site accepted a write, while a command ran."""
    with ThreadPoolExecutor() as pool, Client(ports[0]) as one, Client(ports[1]) as other:
        running = pool.submit(run, *command)
        accepted = [time.monotonic()]
        while not running.done():
            for site in (one, other):
                with contextlib.suppress(Failure):
                    site("incr", "counter")
                    accepted.append(time.monotonic())
            time.sleep(0.005)
        running.result()
    return max(later - earlier for earlier, later in zip(accepted, [*accepted[1:], time.monotonic()]))


def failovers(section):
    cluster = Cluster(section)
    cluster.create("--shards", 3)
    ports = [cluster.nodes["n1"].port, section.trivet().port]
    sites = [ports[0], distant(section, ports[1])]
    start_link(section, *sites)
    pauses = [write_pause(ports, mirror_command("failover", *order)) for order in [sites, sites[::-1]] * section.size(2, 1)]
    began = time.monotonic()
    run(KV, "mirror", "failover", "link", f"--to=127.0.0.1:{sites[1]}", "--force", "--accept-loss")
    return [["Write pause of each planned failover between three shards and one node", ", ".join(f"{1000 * pause:.0f}" for pause in pauses) + " ms"],
            ["Forced promotion, including the start of `kv`", f"{time.monotonic() - began:.1f} s"]]


def mirrors(section):
    rows = []
    for name, count in [("a mirror", 1_000_000), (section.valkey(), 500_000), ("a change feed", 200_000)]:
        with section.part() as part:
            source = part.trivet()
            target = part.peer(name) if name in part.peers else part.trivet()
            is_feed = name == "a change feed"
            runner = start_link(part, distant(part, source.port), target.port, *["--stream=feed"] * is_feed)
            client = part.enter_context(Client(target.port))
            question = ["xrevrange", "feed", "+", "-", "count", 1] if is_feed else ["get", "end"]
            rows.append(catch_up(part, name, source, runner, part.scaled(count, 1_000), lambda: client(*question)))
            if name == "a mirror":
                rows.append(lag(part, source, target))
    method = ("Both sites and the runner share the machine, and a proxy adds a round trip of 50 ms between the sites."
              " The backlog consists of 100-byte SETs, which `redis-benchmark` sends to a single node with pipeline 16:")
    return table(method, ["Measurement", "Result"], rows + failovers(section))
