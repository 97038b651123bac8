"""The sections of `tables`. Each fills the block of its name in the docs."""
from typing import Callable, NamedTuple

import applications
import cluster_start
import command_cpu
import cross_shard
import data_tools
import disk
import failovers
import forwarding
import java_tests
import job_queues
import large_collections
import large_data
import large_values
import mirrors
import pauses
import replication
import single_node
import stages
import topologies
import transfers
import valkey_cluster

VALKEY = ("valkey",)
BOTH = ("valkey", "redis")
RELEASED = ("released",)
SIZES = ("types", "megabytes", "element_bytes")


class Entry(NamedTuple):
    """`measure` takes a Section with these peers, and these options by name. It returns Markdown."""
    measure: Callable
    peers: tuple = ()
    options: tuple = ()
    is_long: bool = False


SECTIONS = {
    "topologies": Entry(topologies.topologies, VALKEY),
    "single-node": Entry(single_node.single_node, VALKEY, ("older",)),
    "fsync-and-scaling": Entry(single_node.fsync_and_scaling, BOTH),
    "scripts": Entry(single_node.scripts, BOTH),
    "replication": Entry(replication.replication, BOTH),
    "failover": Entry(failovers.failover),
    "planned-failover": Entry(failovers.planned_failover, options=RELEASED),
    "cluster-start": Entry(cluster_start.cluster_start, options=RELEASED),
    "valkey-cluster": Entry(valkey_cluster.compare, VALKEY),
    "forwarding": Entry(forwarding.forwarding),
    "forward-ordering": Entry(forwarding.strict),
    "cross-shard": Entry(cross_shard.cross_shard),
    "job-queues": Entry(job_queues.job_queues, VALKEY),
    "move-pause": Entry(pauses.move),
    "split-pause": Entry(pauses.split),
    "move-time": Entry(transfers.move_time, VALKEY),
    "move-latency": Entry(transfers.move_latency, options=RELEASED),
    "cpu-single": Entry(command_cpu.single_node, options=RELEASED),
    "cpu-node-port": Entry(command_cpu.node_port, options=RELEASED),
    "restart": Entry(large_data.restart, BOTH),
    "larger-than-memory": Entry(large_data.larger_than_memory),
    "cold-reads": Entry(disk.cold_reads, options=RELEASED),
    "disk-bytes": Entry(disk.disk_bytes, VALKEY),
    "import": Entry(data_tools.file_import, ("redis",)),
    "backup": Entry(data_tools.backup),
    "tiering": Entry(java_tests.tiering),
    "sites": Entry(java_tests.sites),
    "mirrors": Entry(mirrors.mirrors, VALKEY),
    "applications": Entry(applications.applications, BOTH),
    "cache-aside": Entry(applications.cache_aside, VALKEY),
    "resident-memory": Entry(large_collections.resident_memory, VALKEY),
    "stages": Entry(stages.stages),
    "beyond-memory": Entry(large_collections.beyond_memory, options=SIZES, is_long=True),
    "large-values": Entry(large_values.large_values, options=SIZES, is_long=True),
}
