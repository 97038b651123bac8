package io.trivet.server.config;

import static io.trivet.server.config.OptionDraft.integer;
import static io.trivet.server.config.OptionDraft.longInteger;
import static io.trivet.server.config.OptionDraft.memory;
import static io.trivet.server.config.OptionDraft.text;
import static io.trivet.server.config.OptionDraft.yesNo;

import java.util.List;

/// The directives of Redis Cluster that have no effect here, each with what holds instead.
final class RedisClusterOptions {
  private static final String MEMBERS_STAY =
      "The cluster rebuilds a missing copy after repair-after.";

  private RedisClusterOptions() {}

  static OptionSection sectionWithoutEffect() {
    return new OptionSection(
        "Redis Cluster",
        List.of(
            text("cluster-config-file")
                .byDefault("nodes.conf")
                .hasNoEffect("A node stores its cluster state in the file map in its dir."),
            longInteger("cluster-node-timeout", 0, Long.MAX_VALUE)
                .atRunTime()
                .byDefault(15_000L)
                .hasNoEffect("A silent primary is replaced after group-promise-ms.", _ -> true),
            text("cluster-announce-human-nodename")
                .atRunTime()
                .byDefault("")
                .hasNoEffect("Logs and tools call a node by its node-id."),
            memory("cluster-link-sendbuf-limit", 0, Long.MAX_VALUE)
                .atRunTime()
                .byDefault(0L)
                .hasNoEffect("What waits to be sent to another node has fixed bounds."),
            integer("cluster-migration-barrier", 0, Integer.MAX_VALUE)
                .atRunTime()
                .byDefault(1)
                .hasNoEffect(MEMBERS_STAY, _ -> false),
            yesNo("cluster-allow-replica-migration")
                .atRunTime()
                .byDefault(true)
                .hasNoEffect(MEMBERS_STAY, _ -> false),
            integer("cluster-replica-validity-factor", 0, Integer.MAX_VALUE)
                .alias("cluster-slave-validity-factor")
                .atRunTime()
                .byDefault(10)
                .hasNoEffect("Only a standby in sync takes over; any other needs FAILOVER FORCE."),
            yesNo("cluster-require-full-coverage")
                .atRunTime()
                .byDefault(true)
                .hasNoEffect("As with no: a shard that is down stops no other.", isYes -> isYes),
            yesNo("cluster-allow-reads-when-down")
                .atRunTime()
                .byDefault(false)
                .hasNoEffect(
                    "A primary answers reads only with the majority of its own shard; a standby"
                        + " answers them after READONLY within replica-max-staleness-ms."),
            yesNo("cluster-allow-pubsubshard-when-down")
                .atRunTime()
                .byDefault(true)
                .hasNoEffect("As with yes: a shard's channels are served while others are down.")));
  }
}
