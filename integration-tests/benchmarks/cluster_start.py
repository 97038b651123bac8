"""The section that measures the start of a cluster, and its cost while idle."""
import time

from harness import KV, WAIT_SECONDS, comparison, cpu_seconds, info, resident_bytes, table, wait_for_standbys

MEASURES = {"First start until all slots are served": "{:.1f} s", "Idle CPU of all nodes, of one core": "{:.1%}",
            "Idle memory of the largest node": "{:.0f} MB"}


def start(section, kv, shards):
    """Returns the seconds that it took, the directory and the base port."""
    began = time.monotonic()
    directory, port = section.local("cluster", "--shards", shards, "--wait", WAIT_SECONDS, kv=kv)
    return time.monotonic() - began, directory, port


def cluster_start(section, released):
    """Only one cluster runs at a time."""
    delay, seconds = section.size((45, 15), (0, 1))

    def start_seconds(kv):
        with section.part() as part:
            return start(part, kv, 3)[0]

    def all_measures(kv, shards):
        with section.part() as part:
            took, directory, port = start(part, kv, shards)
            wait_for_standbys(directory, kv)
            pids = [info(port + node, "process_id") for node in (0, 100, 200)]
            time.sleep(delay)
            before = sum(map(cpu_seconds, pids))
            time.sleep(seconds)
            return took, (sum(map(cpu_seconds, pids)) - before) / seconds, max(map(resident_bytes, pids)) / 1e6

    builds = (KV, released.path)
    first_starts, *idle = zip(*(all_measures(kv, 3) for kv in builds))
    starts = [first_starts, *([start_seconds(kv) for kv in builds] for _ in range(section.rounds - 1))]
    start_form, *idle_forms = MEASURES.values()
    cells = [comparison(start_form, *zip(*starts)),
             *([form.format(new), form.format(old), f"{new / old:.2f}"] for form, (new, old) in zip(idle_forms, idle))]
    many = section.size(12, 4)
    rows = [[name, *compared, form.format(value)] for (name, form), compared, value in zip(MEASURES.items(), cells, all_measures(KV, many))]
    method = (f"Three nodes from `kv cluster start`, in {section.rounds} starts with 3 shards and one with {many}."
              f" Idle CPU is measured once over {seconds} s, beginning {delay} s after the copies are in sync.")
    return table(method, ["Measurement", "3 shards", f"3 shards of {released.name}", "Ratio", f"{many} shards"], rows)
