"""The section of `cost` that measures BullMQ and Sidekiq on three shards against one shard."""
import statistics

from harness import HERE, Cluster, call, ratio, run, table

CLIENTS = HERE.parent / "clients"

# The program and its arguments after the ports and the number of jobs.
LOADS = {
    "BullMQ": ["node", "jobs.js", "bull"],
    "BullMQ without a placement rule": ["node", "jobs.js", "jobs"],
    "BullMQ with a hash tag": ["node", "jobs.js", "{bull}"],
    "Sidekiq": ["ruby", "jobs.rb"],
}


def job_queues(section, arguments):
    clusters = [Cluster(section), Cluster(section)]
    for cluster, shards in zip(clusters, (3, 1)):
        cluster.create("--shards", shards)
    jobs = section.scaled(5_000, 20)

    def jobs_per_second(cluster, interpreter, program, *options):
        ports = [cluster.nodes[name].port for name in ("n1", "n2")]
        call(ports[0], "flushall")
        return float(run(CLIENTS / "run", interpreter, program, *ports, jobs, *options))

    rows = []
    for name, load in LOADS.items():
        pairs = [[jobs_per_second(cluster, *load) for cluster in clusters] for _ in range(1 + section.rounds)][1:]  # one warms up
        rows.append([name, *(f"{statistics.median(each):,.0f}/s" for each in zip(*pairs)), ratio(pairs)])
    method = f"{jobs:,} empty jobs on one queue, added through one node and processed through another, ten at a time:"
    return table(method, ["Library", "Three shards", "One shard", "Ratio"], rows)
