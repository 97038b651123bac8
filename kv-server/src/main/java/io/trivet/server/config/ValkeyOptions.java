package io.trivet.server.config;

import static io.trivet.server.config.OptionDraft.integer;
import static io.trivet.server.config.OptionDraft.longInteger;
import static io.trivet.server.config.OptionDraft.text;
import static io.trivet.server.config.OptionDraft.words;
import static io.trivet.server.config.OptionDraft.yesNo;

import java.util.List;
import java.util.stream.Stream;

/// The options that Valkey 8.0 to 9.1 has beyond those of Redis. Its new names for old ones are
/// aliases of these.
final class ValkeyOptions {
  private static final int LAST_PORT = 65_535;

  private ValkeyOptions() {}

  static OptionSection sectionWithoutEffect() {
    return OptionSection.withoutEffect(
        "Valkey",
        "They set features of Valkey that this server does not have.",
        Stream.of(logs(), connections(), data(), cluster()).flatMap(List::stream).toList());
  }

  private static List<OptionReadyDraft<?>> logs() {
    return List.of(
        yesNo("hide-user-data-from-log").atRunTime().byDefault(true),
        word("log-format", "legacy", "logfmt", "json").byDefault("legacy"),
        word("log-timestamp-format", "legacy", "iso8601", "milliseconds").byDefault("legacy"));
  }

  private static List<OptionReadyDraft<?>> connections() {
    return List.of(
        yesNo("extended-redis-compatibility").atRunTime().byDefault(false),
        integer("max-new-connections-per-cycle", 1, 1_000).atRunTime().byDefault(10),
        integer("max-new-tls-connections-per-cycle", 1, 1_000).atRunTime().byDefault(1),
        yesNo("mptcp").byDefault(false),
        text("unixsocketgroup").byDefault(""),
        word("tls-auth-clients-user", "off", "cn", "uri")
            .refusing(
                field -> !field.equals("off"), "certificates do not authenticate users: use AUTH")
            .byDefault("off"),
        integer("tls-auto-reload-interval", 0, Integer.MAX_VALUE).atRunTime().byDefault(0),
        integer("rdma-port", 0, LAST_PORT)
            .refusing(port -> port > 0, "RDMA is not served: use TCP")
            .byDefault(0),
        words("rdma-bind", NetworkOptions.MOST_ADDRESSES).byDefault(List.of()),
        integer("rdma-rx-size", 1 << 16, 1 << 24).byDefault(1 << 20),
        integer("rdma-completion-vector", -1, 1_024).byDefault(-1));
  }

  private static List<OptionReadyDraft<?>> data() {
    return List.of(
        integer("active-defrag-cycle-us", 0, 100_000).atRunTime().byDefault(500),
        integer("prefetch-batch-max-size", 0, 128).atRunTime().byDefault(16),
        text("hash-seed").byDefault(""),
        yesNo("import-mode")
            .atRunTime()
            .refusing(isOn -> isOn, "expiry and eviction cannot be paused: see kv import")
            .byDefault(false),
        word("rdb-version-check", "strict", "relaxed").byDefault("strict"),
        yesNo("dual-channel-replication-enabled").atRunTime().byDefault(false),
        yesNo("repl-mptcp").byDefault(false));
  }

  private static List<OptionReadyDraft<?>> cluster() {
    return List.of(
        text("cluster-announce-client-ipv4").atRunTime().byDefault(""),
        text("cluster-announce-client-ipv6").atRunTime().byDefault(""),
        integer("cluster-announce-client-port", 0, LAST_PORT).atRunTime().byDefault(0),
        integer("cluster-announce-client-tls-port", 0, LAST_PORT).atRunTime().byDefault(0),
        limit("cluster-blacklist-ttl", 0).byDefault(60L),
        word("cluster-config-save-behavior", "sync", "best-effort").byDefault("sync"),
        limit("cluster-manual-failover-timeout", 1).byDefault(5_000L),
        limit("cluster-slot-migration-log-max-len", 0).byDefault(1_000L),
        // Bytes with a unit, or -1.
        text("slot-migration-max-failover-repl-bytes").atRunTime().byDefault("0"));
  }

  private static OptionDraft<String> word(String name, String... choices) {
    return OptionDraft.of(name, new WordKind(List.of(choices), false)).atRunTime();
  }

  private static OptionDraft<Long> limit(String name, long first) {
    return longInteger(name, first, Long.MAX_VALUE).atRunTime();
  }
}
