"""The section that measures job queues on three shards, against a hash tag, one shard and Valkey."""
import re

from harness import HERE, KV, Cluster, Failure, call, comparison, run, table, timed

CLIENTS = HERE.parent / "clients"
DOCTOR_EXIT_CODES = (0, 1, 3)
ADVICE_JOBS = 600  # enough for the 1,000 transactions after which kv doctor names a prefix

# The program and its arguments after the ports and the number of jobs.
UNTAGGED = ("node", "jobs.js", "bull")
TAGGED = ("node", "jobs.js", "{bull}")
CUSTOM = ("node", "jobs.js", "shop")
SIDEKIQ = ("ruby", "jobs.rb")


def jobs_per_second(target, load, jobs):
    """The target is a cluster or one server."""
    interpreter, program, *options = load
    ports = [target.nodes[name].port for name in ("n1", "n2")] if isinstance(target, Cluster) else 2 * [target.port]
    call(ports[0], "flushall")
    with timed(f"{jobs} jobs of {' '.join(load)}"):
        return float(run(CLIENTS / "run", interpreter, program, *ports, jobs, *options))


def follow_advice(cluster):
    """Runs the command that kv doctor prints for the custom prefix, and returns its pattern."""
    output = run(KV, "doctor", cluster.address("n1"), exit_codes=DOCTOR_EXIT_CODES)
    advice = re.search(rf"kv cluster colocate (\S+) '({CUSTOM[-1]}[^']*)'", " ".join(output.split()))
    if not advice:
        raise Failure(f"kv doctor has suggested no placement rule:\n{output}")
    run(KV, "cluster", "colocate", *advice.groups())
    cluster.wait_until_in_sync("n1")
    return advice[2]


def job_queues(section):
    three, one = Cluster(section), Cluster(section)
    three.create("--shards", 3)
    one.create("--shards", 1)
    jobs = section.size(1_500, 20)

    def compare(first, second, count=jobs):
        """Each side is a cluster and a load. They take turns at going first, and one round warms up."""
        orders = [(-1) ** number for number in range(section.size(1, 0) + section.rounds)]
        pairs = [[jobs_per_second(*side, count) for side in (first, second)[::order]][::order] for order in orders]
        return comparison("{:,.0f}/s", *zip(*pairs[-section.rounds:]))

    rows = [[name, "One shard", *compare((three, load), (one, load))] for name, load in [("Sidekiq", SIDEKIQ), ("BullMQ", UNTAGGED)]]
    rows.append(["BullMQ", "A hash tag", *compare((three, UNTAGGED), (three, TAGGED))])
    rows.append([f"BullMQ, custom prefix, no rule ({ADVICE_JOBS} jobs)", "A hash tag", *compare((three, CUSTOM), (three, TAGGED), ADVICE_JOBS)])
    pattern = follow_advice(three)
    rows.append([f"BullMQ, custom prefix, with `kv doctor`'s rule `{pattern}`", "A hash tag", *compare((three, CUSTOM), (three, TAGGED))])
    rows.append(["BullMQ", f"One {section.valkey()}", *compare((three, UNTAGGED), (section.peer(section.valkey()), UNTAGGED))])
    return table(f"{jobs:,} jobs per turn, in {section.rounds} rounds:", ["Library", "Baseline", "Three shards, no hash tag", "The baseline", "Ratio"], rows)
