"""The section that compares replicated writes with a peer that waits for its replica."""
import statistics

from harness import KV, bench, call, info, run, spread, table, wait_until


def replication(section):
    directory, base = section.local("group")
    wait_until("the standby", lambda: run(KV, "group", "status", "--dir", directory))
    primary = next(port for port in (base, base + 1) if info(port, "role") == "master")
    targets = [[primary]]
    for name in section.peers:
        master = section.peer(name, "--repl-diskless-sync-delay", 0)
        replica = section.peer(name, "--replicaof", "127.0.0.1", master.port)
        wait_until("a replica", lambda: info(replica.port, "master_link_status") == "up")
        targets.append([master.port, "--wait", 1, "--wait-timeout", "10s"])

    def rate(target, pipeline, duration=section.size("1s", "100ms")):
        options = ["--command", "set", "-P", pipeline, "--warmup", section.size("500ms", "0s"), "--duration", duration]
        call(primary, "save")  # or its checkpoint would fall into a peer's turn
        return float(bench(*target, *options)[-1]["ops_per_second"])

    if not section.is_short:
        for pipeline in (16, 1):
            rate(targets[0], pipeline, "15s")  # warms up both JVMs
    rows = []
    for name, pipeline in [("SET", 1), ("SET, pipeline 16", 16)][:section.size(None, 1)]:
        rounds = [[rate(target, pipeline) for target in targets] for _ in range(section.rounds)]
        ratios = [[rates[0] / rates[peer] for rates in rounds] for peer in range(1, len(targets))]
        rows.append([name, *(spread(statistics.median(each), min(each), max(each)) for each in ratios)])
    method = ("Throughput of a standalone group against a primary with one replica and WAIT 1 after each batch,"
              f" by `kv bench --command set` in {section.rounds} rounds:")
    return table(method, ["Load", *(f"Against {peer}" for peer in section.peers)], rows)
