"""The sections that compare small requests on a single node with the peers."""
import statistics

from harness import HERE, call, rows_of, run, table

SCRIPT = "return(redis.call('incr',KEYS[1]))"


def columns(names):
    return [f"{measure} against {name}" for name in names for measure in ("Throughput", "CPU per operation")]


def single_node(section, older):
    trivet = section.trivet()
    others = {section.valkey(): section.peer(section.valkey())}
    if older:
        others[older.name] = section.trivet(kv=older.path)
    seconds = section.size(1, 0.1)
    rows = rows_of(run(HERE / "valkey-speed", trivet.port, ",".join(str(other.port) for other in others.values()),
                       section.size(".", "^set:1$|^incr:16"), section.rounds, seconds, section.size(1.5, 0)))
    _, *measures = zip(*rows)
    means = [statistics.geometric_mean(float(cell.split()[0]) for cell in cells) for cells in measures]
    rows.append(["Geometric mean", *(f"{mean:.2f}" for mean in means)])
    return table(f"The loads of redis-benchmark, in {section.rounds} rounds of {seconds} s:", ["Load", *columns(others)], rows)


def fsync_and_scaling(section):
    trivet, *peers = servers = section.all_servers()
    loads = [
        ("SET, `appendfsync always`", "always", "--command set"),
        ("90% GET, `appendfsync always`", "always", "--mix get=90,set=10"),
        ("500 connections", "everysec", "-c 500 -P 16"),
        ("640-byte values", "everysec", "-d 640 -P 16"),
    ]
    rows = []
    for name, policy, options in loads[:section.size(None, 1)]:
        for server in servers:
            call(server.port, "config", "set", "appendfsync", policy)
        load = ["--populate", "-r", section.size(100_000, 1_000), *options.split()]
        ratios = [section.compare(trivet.port, peer.port, *load)["throughput"] for peer in peers]
        rows.append([name, f"`{options}`", *ratios])
    method = f"Throughput by `kv bench --compare --populate`, in {section.rounds} rounds:"
    return table(method, ["Load", "Options", *(f"Against {p}" for p in section.peers)], rows)


def scripts(section):
    trivet, *peers = servers = section.all_servers()
    for server in servers:
        sha = call(server.port, "script", "load", SCRIPT)
        call(server.port, "function", "load", f"#!lua name=scripts\nredis.register_function('count', function(KEYS) {SCRIPT} end)")
    rows = []
    for command, script in [("EVAL", SCRIPT), ("EVALSHA", sha), ("FCALL", "count")]:
        load = ["-P", 16, "-r", section.size(100_000, 1_000), "--populate", "--populate-command", "incr", "--command", f"{command} {script} 1 {{key}}"]
        by_peer = [section.compare(trivet.port, peer.port, *load) for peer in peers]
        rows.append([command, *(ratios.get(measure, "-") for ratios in by_peer for measure in ("throughput", "server CPU"))])
    return table(f"Each script calls INCR once, with pipeline 16, in {section.rounds} rounds:", ["Command", *columns(section.peers)], rows)
