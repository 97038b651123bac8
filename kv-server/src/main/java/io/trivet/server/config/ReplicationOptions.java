package io.trivet.server.config;

import static io.trivet.server.config.OptionDraft.integer;
import static io.trivet.server.config.OptionDraft.longInteger;
import static io.trivet.server.config.OptionDraft.memory;
import static io.trivet.server.config.OptionDraft.text;
import static io.trivet.server.config.OptionDraft.words;
import static io.trivet.server.config.OptionDraft.yesNo;

import java.util.List;

/// Redis's options for replication, in whose place the group has its own.
final class ReplicationOptions {
  private static final String ADDRESS =
      "A member is announced as group-member or cluster-announce-ip name it.";
  private static final String COPIES =
      "write-policy and min-in-sync control how many copies a write needs.";

  private ReplicationOptions() {}

  static OptionSection sectionWithoutEffect() {
    return OptionSection.withoutEffect(
        "Replication",
        "Standbys belong to a group (group-member) and replicate in Trivet's own"
            + " protocol, from the WAL that wal-keep-size retains. Redis's replication"
            + " protocol is not used.",
        links());
  }

  private static List<OptionReadyDraft<?>> links() {
    return List.of(
        words("replicaof", 2)
            .alias("slaveof")
            .refusing(
                address -> !address.isEmpty(),
                "the server follows no Redis server: a standby is a group-member")
            .byDefault(List.of()),
        integer("repl-timeout", 1, Integer.MAX_VALUE).atRunTime().byDefault(60),
        integer("repl-ping-replica-period", 1, Integer.MAX_VALUE)
            .alias("repl-ping-slave-period")
            .atRunTime()
            .byDefault(10),
        memory("repl-backlog-size", 1, Long.MAX_VALUE).atRunTime().byDefault(1L << 20),
        longInteger("repl-backlog-ttl", 0, Long.MAX_VALUE).atRunTime().byDefault(3600L),
        yesNo("repl-disable-tcp-nodelay").atRunTime().byDefault(false),
        yesNo("repl-diskless-sync").atRunTime().byDefault(true),
        integer("repl-diskless-sync-delay", 0, Integer.MAX_VALUE).atRunTime().byDefault(5),
        integer("repl-diskless-sync-max-replicas", 0, Integer.MAX_VALUE).atRunTime().byDefault(0),
        OptionDraft.of(
                "repl-diskless-load",
                new WordKind(
                    List.of("disabled", "on-empty-db", "swapdb", "flushdb", "flush-before-load"),
                    false))
            .atRunTime()
            .byDefault("disabled"),
        OptionDraft.of(
                "propagation-error-behavior",
                new WordKind(List.of("ignore", "panic", "panic-on-replicas"), false))
            .atRunTime()
            .byDefault("ignore"));
  }

  /// Each with what holds instead: who sets these counts on them.
  static OptionSection replicaSectionWithoutEffect() {
    return new OptionSection(
        "Replicas",
        List.of(
            text("replica-announce-ip")
                .alias("slave-announce-ip")
                .atRunTime()
                .byDefault("")
                .hasNoEffect(ADDRESS),
            integer("replica-announce-port", 0, 65_535)
                .alias("slave-announce-port")
                .atRunTime()
                .byDefault(0)
                .hasNoEffect(ADDRESS),
            yesNo("replica-announced")
                .atRunTime()
                .byDefault(true)
                .hasNoEffect("Every standby is announced."),
            yesNo("replica-ignore-maxmemory")
                .alias("slave-ignore-maxmemory")
                .atRunTime()
                .byDefault(true)
                .hasNoEffect("A standby keeps to maxmemory and deletes no key for it."),
            yesNo("replica-ignore-disk-write-errors")
                .atRunTime()
                .byDefault(false)
                .hasNoEffect("A standby acknowledges only what it has written."),
            yesNo("replica-lazy-flush")
                .alias("slave-lazy-flush")
                .atRunTime()
                .byDefault(false)
                .hasNoEffect("A full resync replaces all the data."),
            yesNo("replica-read-only")
                .alias("slave-read-only")
                .atRunTime()
                .byDefault(true)
                .hasNoEffect("A standby never takes writes."),
            yesNo("replica-serve-stale-data")
                .alias("slave-serve-stale-data")
                .atRunTime()
                .byDefault(true)
                .hasNoEffect("A standby answers reads within replica-max-staleness-ms."),
            integer("min-replicas-max-lag", 0, Integer.MAX_VALUE)
                .alias("min-slaves-max-lag")
                .atRunTime()
                .byDefault(10)
                .hasNoEffect(COPIES)));
  }
}
