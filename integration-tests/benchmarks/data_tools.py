"""The sections that measure kv import and kv backup."""
from harness import HERE, find, free_ports, run, table


def file_import(section):
    keys = section.size(2_000_000, 1_000)
    name = list(section.peers)[-1]
    output = run(HERE / "import-speed", free_ports(0, 1), keys, 1, env={"REDIS_SERVER": section.peers[name]})
    peer, offline = find(r"redis-server (\S+) s, kv import --dir (\S+) s", output)
    online, = find(r"kv import --to (\S+) s", output)
    rows = [["Offline import", f"{offline} s"], ["Import into a running node", f"{online} s"], [f"{name} loads the file", f"{peer} s"]]
    return table(f"An RDB file with {keys:,} keys, once:", ["Measurement", "Time"], rows)


def backup(section):
    keys = 500_000
    output = run(HERE / "backup-speed", free_ports(0), 1, keys)
    during, without = find(r"all seconds: p99 (\d+) us .* backup, (\d+) us .* without: \d", output)
    method = f"p99 latency at half load during one backup of {keys:,} keys with 1 KB values, which is suspended in every other turn of 5 s:"
    return table(method, ["With the backup", "Without"], [[f"{int(us) / 1000:.1f} ms" for us in (during, without)]])
