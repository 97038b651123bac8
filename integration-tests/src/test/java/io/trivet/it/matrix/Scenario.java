package io.trivet.it.matrix;

import java.util.List;
import java.util.stream.Collectors;

/// One value of each dimension. A new enum constant is paired with all others automatically.
record Scenario(
    Context context, Placement placement, Data data, Server server, Client client, Event event) {

  /// Where the keys are, seen from the client's node.
  enum Placement {
    SINGLE_NODE,
    LOCAL,
    FORWARDED,
    ACROSS_SHARDS
  }

  /// What the keys hold. [DataSet] has the sizes.
  enum Data {
    SMALL,
    LARGE,
    COLD,
    MOSTLY_EXPIRED,
    MANY_ELEMENTS,
    /// One collection is larger than `maxmemory`.
    BEYOND_MEMORY,
    /// Together they are larger than `maxmemory`.
    MANY_KEYS,
    /// Strings that together exceed a node's whole budget for data.
    BEYOND_NODE;

    /// Whether a case takes seconds, and may not fit in a server that keeps all data in memory.
    boolean isHeavy() {
      return compareTo(MANY_ELEMENTS) >= 0;
    }
  }

  /// How the servers differ from a durable cluster with two copies.
  enum Server {
    DURABLE,
    EVICTING,
    NO_PERSISTENCE,
    DISK_FULL,
    ONE_COPY,
    THREE_COPIES,
    NEAREST_READS,
    TIERED,
    TLS_AND_PASSWORD;

    /// Whether all data must fit in `maxmemory`.
    boolean isCache() {
      return this == EVICTING || this == NO_PERSISTENCE;
    }

    int maxMemoryBytes() {
      return (isCache() ? 48 : 8) << 20;
    }
  }

  /// A setting of the connection.
  enum Client {
    DEFAULT,
    RESP3,
    TRACKING,
    NO_TOUCH,
    RESTRICTED_ACL,
    OTHER_DATABASE
  }

  /// What happens to the keys' shard while requests are in flight.
  enum Event {
    NONE,
    FAILOVER,
    SPLIT,
    MOVE,
    RESTART,

    /// A placement rule is added or removed.
    RULE_CHANGE;

    /// Whether a process exits, so that a request can be left without a reply.
    boolean stopsNode() {
      return this == FAILOVER || this == RESTART || this == MOVE;
    }
  }

  /// Reads what [#toString] wrote.
  static Scenario parse(String text) {
    String[] names = text.split(",", -1);
    return new Scenario(
        Context.valueOf(names[0]),
        Placement.valueOf(names[1]),
        Data.valueOf(names[2]),
        Server.valueOf(names[3]),
        Client.valueOf(names[4]),
        Event.valueOf(names[5]));
  }

  /// False if the values contradict each other, as a failover without a standby does.
  boolean isPossible() {
    if (server == Server.NO_PERSISTENCE && data == Data.COLD) {
      return false;
    }
    if (isCluster()) {
      return server != Server.ONE_COPY || event != Event.FAILOVER;
    }
    boolean survives = event == Event.RESTART && server != Server.NO_PERSISTENCE;
    return server != Server.THREE_COPIES
        && server != Server.NEAREST_READS
        && (event == Event.NONE || survives);
  }

  boolean isCluster() {
    return placement != Placement.SINGLE_NODE;
  }

  /// Whether the data exceeds a documented limit, so that a request may be refused without effect.
  boolean exceedsMemory() {
    return data == Data.BEYOND_NODE || (server.isCache() && data.isHeavy());
  }

  /// How many cases run at a time. Those of a cache must fit in its memory together.
  int clients() {
    return switch (data) {
      case SMALL, MOSTLY_EXPIRED -> 32;
      case LARGE, COLD -> 4;
      case MANY_ELEMENTS, BEYOND_MEMORY, MANY_KEYS -> server.isCache() ? 1 : 2;
      case BEYOND_NODE -> 1;
    };
  }

  /// Whether the event moves the keys. Larger data could exceed the limit of a move.
  boolean movesKeys() {
    return event == Event.RULE_CHANGE && (data == Data.SMALL || data == Data.MOSTLY_EXPIRED);
  }

  /// The database that the client selects.
  int database() {
    return client == Client.OTHER_DATABASE ? 5 : 0;
  }

  List<Enum<?>> values() {
    return List.of(context, placement, data, server, client, event);
  }

  @Override
  public String toString() {
    return values().stream().map(Enum::name).collect(Collectors.joining(","));
  }
}
