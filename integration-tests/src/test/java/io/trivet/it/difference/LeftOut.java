package io.trivet.it.difference;

import java.util.Arrays;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/// Commands that random requests do not name, each with the reason: reviewed, and told apart from
/// forgotten ones by a test.
final class LeftOut {
  private static final Map<String, String> REASONS = new TreeMap<>();

  static {
    because(
        "answers with the server's own sentences",
        "acl|help client|help cluster|help command|help config|help debug|help latency|help"
            + " memory|help module|help object|help pubsub|help slowlog|help lolwut"
            + " commandlog|help"
            + " latency|doctor memory|doctor latency|graph");
    because(
        "tells what is true of one server only: its clients, version, memory, time, files",
        "info time lastsave role memory|stats memory|usage memory|malloc-stats memory|purge"
            + " memory|census"
            + " client|id client|info client|getname"
            + " client|getredir client|trackinginfo slowlog|get slowlog|len slowlog|reset"
            + " latency|histogram latency|history latency|latest latency|reset command|count"
            + " command|docs command|info command|list config|get acl|genpass acl|log acl|list"
            + " acl|users acl|getuser acl|cat acl|whoami acl|dryrun module|list cluster|info"
            + " cluster|links cluster|myid cluster|myshardid cluster|nodes cluster|shards"
            + " cluster|slots cluster|slaves cluster|replicas object|refcount");
    because(
        "ends or stops the connection, the server, or all its clients",
        "quit shutdown monitor client|pause client|unpause client|reply client|unblock"
            + " debug|sleep debug|oom debug|panic failover replicaof slaveof sync replconf");
    because(
        "changes how a connection is spoken to: pushes and replies would mix; conversations test"
            + " it",
        "hello auth reset client|tracking client|caching subscribe"
            + " psubscribe ssubscribe unsubscribe punsubscribe sunsubscribe asking readonly"
            + " readwrite");
    because(
        "changes the server for all streams behind it, or its files",
        "config|set config|resetstat config|rewrite acl|setuser acl|deluser acl|load acl|save"
            + " module|load module|loadex module|unload save bgsave bgrewriteaof");
    because(
        "exists for the tests of one server",
        "debug|digest debug|digest-value debug|error debug|loadaof debug|log debug|object"
            + " debug|pause-cron debug|populate debug|protocol debug|quicklist-packed-threshold"
            + " debug|reload debug|replybuffer debug|set-active-expire"
            + " debug|set-disable-deny-scripts");
    because(
        "is refused by a redis-server without cluster mode with another sentence",
        "cluster|addslots cluster|addslotsrange cluster|bumpepoch cluster|count-failure-reports"
            + " cluster|countkeysinslot cluster|delslots cluster|delslotsrange cluster|failover"
            + " cluster|flushslots cluster|forget cluster|getkeysinslot cluster|keyslot"
            + " cluster|meet cluster|replicate cluster|reset cluster|saveconfig"
            + " cluster|set-config-epoch cluster|setslot");
    because(
        "is no command of a redis-server that is not a Sentinel",
        "sentinel|ckquorum sentinel|failover sentinel|flushconfig sentinel|get-master-addr-by-name"
            + " sentinel|help sentinel|master sentinel|masters sentinel|monitor sentinel|myid"
            + " sentinel|pending-scripts sentinel|remove sentinel|replicas sentinel|reset"
            + " sentinel|sentinels sentinel|set sentinel|slaves");
    because(
        "needs a cluster; conversations and SlotCommandsTest have it",
        "clusterscan cluster|slot-stats trimslots cluster|cancelslotmigrations cluster|flushslot"
            + " cluster|getslotmigrations cluster|migrateslots cluster|migration cluster|syncslots");
    because("needs other clients; ClientPair compares it", String.join(" ", ClientPair.COMMANDS));
    because("takes redis-server seconds; a conversation tests it", "pfselftest");
    because("would connect to whatever host its words name; MigrateTest has it", "migrate");
    because("answers with the server's own sentences", "script|help function|help");
    because("would start Redis's debugger; conversations test it", "script|debug");
    because(
        "needs a script that another client runs; LongScriptTest has it",
        "script|kill function|kill");
    because("is a command of ours; VerifyTest has it", "verify");
    because(
        "is a command of ours; SingleNodeVersionTest has it",
        "upgrade|finalize upgrade|help upgrade|status");
    because("is a command of ours; LiveDoctorTest has it", "metrics");
    because(
        "is a command of ours; NodeTierTest has it",
        "backup|pack tier|check tier|discard tier|help tier|holders tier|lists tier|lost tier|packs");
    because(
        "is a command of ours; NodeMirrorTest has it",
        "mirror|ack mirror|apply mirror|export mirror|help mirror|keys"
            + " mirror|read mirror|report mirror|stage mirror|update");
    because(
        "is a command of ours; NodeBackupTest has it",
        "backup|cut backup|digest backup|done backup|frames backup|help backup|hold backup|open"
            + " backup|primaries backup|read backup|sum");
    because(
        "is a command of ours; LocalClusterTest has it", "cluster|adopt cluster|map cluster|self");
    because(
        "is a command of ours; ClusterRecoverTest has it",
        "cluster|quorums cluster|rebuild-quorum");
    because(
        "changes the placement rules of a cluster, which Redis does not have", "cluster|colocate");
    because(
        "is a command of ours; ClusterTransferTest has it",
        "cluster|transactions cluster|resolve-transaction");
    because(
        "is a command of ours; ClusterChangeTest has it",
        "cluster|apply cluster|join cluster|plan cluster|progress cluster|round-trip");
    because(
        "is a command of ours; ConversionTest has it",
        "cluster|conversion cluster|prepare-conversion cluster|cancel-conversion");
    because(
        "is a command of ours; ClusterRestoreTest has it",
        "cluster|restore-begin cluster|restore-commit cluster|restore-status cluster|restore-write");
    because("is a command of ours; ClusterEventsTest has it", "pubsub|event");
    because("is a command of ours; ClusterWideCommandsTest has it", "pubsub|subscribers");
    because("answers with the server's own sentences", "xgroup|help xinfo|help");
    because("waits for replicas; conversations test it", "wait waitaof");
    because(
        "names another request, whose syntax decides; tables of facts test it",
        "command|getkeys command|getkeysandflags");
  }

  private LeftOut() {}

  /// Name to reason.
  static Map<String, String> reasons() {
    return Collections.unmodifiableMap(REASONS);
  }

  private static void because(String reason, String names) {
    Arrays.stream(names.split(" ", -1)).forEach(name -> REASONS.put(name, reason));
  }
}
