"""The sections that run what applications do. The commands are in workloads/."""
import json
import os
import random
import statistics
from typing import Callable, NamedTuple

from client import Client
from harness import HERE, KV, MB, Failure, call, cpu_seconds, info, ratio, run, table, timed

KEY_DIGITS = 10
BUSY_CORE = 0.9


# Data


def key(prefix, number):
    """As kv bench names it."""
    return f"{prefix}{number:0{KEY_DIGITS}}"


def session(name, profile_bytes):
    fields = {"user": 16, "seen": 10, "csrf": 32, "agent": 120, "cart": 300, "profile": profile_bytes}
    yield "HSET", name, *(word for field, size in fields.items() for word in (field, os.urandom(size)))
    yield "EXPIRE", name, 3600


def sessions(section, keys):
    for number in range(keys):
        yield from session(key("session:", number), 500)


def queues(section, keys):
    for number in range(keys):
        for _ in range(section.scaled(100, 1)):
            yield "LPUSH", key("queue:", number), *(os.urandom(500) for _ in range(100))


def leaderboard(section, keys):
    scores = random.Random(1)
    for first in range(0, keys, 100):
        players = range(first, min(keys, first + 100))
        yield "ZADD", "board", *(word for player in players for word in (scores.randrange(1_000_000), key("player:", player)))


def bitmaps(section, keys):
    size, filled = 12_500_000, section.scaled(12_500_000, 12_500)
    for day in range(1, 5):
        yield "SETRANGE", f"active:{day}", max(0, size - filled), os.urandom(min(size, filled))


class Load(NamedTuple):
    data: Callable  # the commands that fill a server
    prefix: str
    keys: int
    distribution: str
    cache_megabytes: int = 0


LOADS = {
    "sessions": Load(sessions, "session:", 100_000, "zipf:0.8"),
    "queues": Load(queues, "queue:", 16, "zipf:0.99"),
    "leaderboards": Load(leaderboard, "player:", 1_000_000, "zipf:0.8"),
    "bitmaps": Load(bitmaps, "unused:", 1, "uniform"),
    "caches": Load(lambda *_: (), "id:", 200_000, "zipf:0.99", 256),
}


# Turns of kv bench


class Turn(NamedTuple):
    """An operation is a command, but a miss and the SET after it count as one."""
    per_second: float
    cpu_us: float
    generator_cores: float
    misses: float


def measure(section, name, servers, checkpointed):
    """The turns of each server under a load. `checkpointed` is the server whose turns end with SAVE, or None."""
    load = LOADS[name]
    keys = section.scaled(load.keys, min(load.keys, 1_000))
    for server in servers:
        with Client(server.port) as client:
            client("FLUSHALL")
            client("CONFIG", "SET", "maxmemory", load.cache_megabytes and section.scaled(load.cache_megabytes, 8) * MB,
                   "maxmemory-policy", "allkeys-lru" if load.cache_megabytes else "noeviction")
            client.send_all(load.data(section, keys))
    options = ["--workload", HERE / "workloads" / f"{name}.txt", "-P", 16, "-r", keys, "--distribution", load.distribution,
               "--key-prefix", load.prefix, "--key-size", len(load.prefix) + KEY_DIGITS,
               "--warmup", f"{section.scaled(1_000, 0)}ms", "--duration", f"{section.scaled(3_000, 300)}ms"]
    if checkpointed:
        call(checkpointed.port, "save")
    section.settle(servers)
    turns = {server: [] for server in servers}
    for number in range(section.scaled(2, 0) + section.rounds):  # two warm up the JVM and fill the caches
        first = number % len(servers)
        for server in servers[first:] + servers[:first]:
            turns[server].append(turn(section, server, server is checkpointed, *options, "--seed", number))
    return [each[-section.rounds:] for each in turns.values()]


def turn(section, server, is_checkpointed, *options):
    """The CPU includes the work that the load leaves behind, such as a compaction or a rewrite of the AOF."""
    def used():
        return cpu_seconds(server.process.pid), int(info(server.port, "total_commands_processed"))

    before = used()
    result = json.loads(run(KV, "bench", server.port, "--quiet", "--json", *options))["phases"][-1]
    if is_checkpointed:
        call(server.port, "save")
    section.settle([server])
    seconds, commands = (now - earlier for now, earlier in zip(used(), before))
    operations = result["operations"] - result["null_replies"]
    if not operations:
        raise Failure(f"the server on port {server.port} completed no operation in a turn")
    share = operations / result["operations"]
    return Turn(share * result["ops_per_second"], 1e6 * seconds / (share * commands),
                result["generator_cpu_us_per_op"] * result["ops_per_second"] / 1e6, result["null_replies"] / operations)


def median(turns):
    return Turn(*map(statistics.median, zip(*turns)))


def details(names, turns_by_load):
    rows = []
    for load, turns in turns_by_load.items():
        for name, typical in zip(names, map(median, turns)):
            generator = f"{typical.generator_cores:.0%}" + (", **limits the throughput**" if typical.generator_cores > BUSY_CORE else "")
            rows.append([load, name, f"{typical.per_second:,.0f}", f"{typical.cpu_us:.2f} µs", f"{typical.misses:.1%}", generator])
    return table("The median of each server:", ["Load", "Server", "Operations per second", "CPU per operation", "Misses", "Generator, of one core"], rows)


# Sections


def applications(section):
    servers = section.all_servers()
    turns = {}
    for name in LOADS:
        with timed(name):
            turns[name] = measure(section, name, servers, servers[0])
    rows = []
    for name, (trivet, *peers) in turns.items():
        peer_name, faster = max(zip(section.peers, peers), key=lambda peer: median(peer[1]).per_second)
        rows.append([name, peer_name, ratio((a.cpu_us, b.cpu_us) for a, b in zip(trivet, faster)),
                     ratio((a.per_second, b.per_second) for a, b in zip(trivet, faster))])
    ratios = table("Application loads with pipeline 16, in turns of 3 s after 1 s of warm-up, against the faster peer:", ["Load", "Peer", "CPU per operation", "Throughput"], rows)
    return ratios + "\n\n" + details(["Trivet", *section.peers], turns)


def cache_aside(section):
    valkey = section.valkey()
    servers = [section.trivet("--persistence", "none"), section.peer(valkey, "--appendonly", "no")]
    turns = measure(section, "caches", servers, None)
    row = [ratio((a.per_second, b.per_second) for a, b in zip(*turns)), ratio((a.cpu_us, b.cpu_us) for a, b in zip(*turns))]
    ratios = table(f"Cache-aside with `persistence none`, against {valkey} without an AOF:", ["Throughput", "CPU per operation"], [row])
    return ratios + "\n\n" + details(["Trivet", valkey], {"caches": turns})
