package io.trivet.server.config;

import static io.trivet.server.config.OptionDraft.choice;
import static io.trivet.server.config.OptionDraft.integer;
import static io.trivet.server.config.OptionDraft.text;
import static io.trivet.server.config.OptionDraft.yesNo;

import io.netty.util.NetUtil;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapNode;
import io.trivet.raft.map.MapShard;
import io.trivet.raft.peer.RoundTrip;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// What makes a node part of a cluster, and how others reach it there.
public final class ClusterOptions {
  static final int LAST_PORT = 65_535;

  /// What Redis adds to the port of clients.
  private static final int PEER_PORT_ABOVE = 10_000;

  private static final long FAILOVER_TIMEOUTS = 5;
  private static final String ZONE_PATTERN = "[a-zA-Z0-9._-]{0,64}";
  private static final int MOST_SEEDS = 64;
  private static final int MOST_SHARD_PORTS = 1_000;

  public static final Option<Boolean> CLUSTER_ENABLED =
      yesNo("cluster-enabled")
          .byDefault(false)
          .means(
              "Runs this node as part of a sharded cluster. It needs a node-id, and waits until"
                  + " cluster-nodes or `kv cluster create` gives it shards. They are served on the ports above"
                  + " port (see shard-ports); port itself is the node port, which accepts any"
                  + " key.");

  private static final Option<Integer> SHARD_PORTS =
      integer("shard-ports", 0, MOST_SHARD_PORTS)
          .byDefault(0)
          .means(
              "Number of ports above port, and above tls-port, that this node's shard members"
                  + " may use, one each. Publish the whole block. 0 means 16 for a new node, and"
                  + " the present block for a node that is in a cluster. A port that a member has"
                  + " left answers MOVED for ten minutes before it is reused.");

  static final Option<Integer> REPAIR_AFTER =
      integer("repair-after", 1, Integer.MAX_VALUE)
          .atRunTime()
          .byDefault(600)
          .means(
              "Seconds for which a node may be missing before its copies are rebuilt on other"
                  + " nodes. Allow for a reboot.");
  public static final Option<String> ZONE =
      text("zone")
          .refusing(zone -> !zone.matches(ZONE_PATTERN), GroupOptions.NOT_AN_ID)
          .byDefault("")
          .means(
              "Failure domain of this cluster node, such as a rack or a data centre. A shard's"
                  + " members are placed in different zones. Set it on all nodes or on none.");
  static final Option<String> PRIMARY_ZONE =
      text(ClusterMap.PRIMARY_ZONE)
          .refusing(zone -> !zone.matches(ZONE_PATTERN), GroupOptions.NOT_AN_ID)
          .atRunTime()
          .byDefault("")
          .means(
              "Zone in which a new cluster and `kv cluster rebalance` place all primaries. They"
                  + " fail over to other zones, and return afterwards. Empty spreads them over"
                  + " all nodes.");

  public static final Option<ReadFrom> READ_FROM =
      choice("read-from", ReadFrom.class)
          .atRunTime()
          .byDefault(ReadFrom.PRIMARY)
          .means(
              "Which copy answers reads on a node port. nearest: a standby on the same node or in"
                  + " the same zone, whenever it has the keys' current values. Writes then wait"
                  + " until that standby has applied them. Standbys answer none with confirmed-reads"
                  + " yes or write-policy primary.");

  public static final Option<Integer> CLUSTER_PORT =
      integer("cluster-port", 0, LAST_PORT)
          .byDefault(0)
          .means(
              "Peer port, on which the other nodes of the cluster reach this one. 0 means port"
                  + " + 10000, using the port at cluster creation. Do not change it during a rolling"
                  + " upgrade. Peer connections are authenticated if clients need a password or"
                  + " tls-replication is yes; otherwise anyone who can connect is trusted.");
  private static final Option<List<String>> CLUSTER_SEEDS =
      OptionDraft.words("cluster-seeds", MOST_SEEDS)
          .refusing(
              seeds -> seeds.stream().anyMatch(seed -> NodeAddress.parse(seed) == null),
              "each is HOST:PORT, with the cluster-port of a node")
          .byDefault(List.of())
          .means(
              "Nodes of the cluster, each as HOST:PORT with its cluster-port; this node may be"
                  + " among them. A node without a cluster map, as after a disk loss, asks them"
                  + " every second and accepts a map that lists its node-id at its address. If"
                  + " clients need a password, its configuration must have the current one."
                  + " Without seeds it waits for `kv cluster create` or `add-node`. A node with a map"
                  + " asks them for the nodes it cannot reach, so if all nodes move at once, name"
                  + " the new address of at least one.");
  private static final Option<List<String>> CLUSTER_NODES =
      OptionDraft.words("cluster-nodes", MOST_SEEDS)
          .refusing(
              nodes -> !nodes.isEmpty() && !isNodeList(nodes),
              "at least three different addresses, each HOST:PORT with the port of a node")
          .byDefault(List.of())
          .means(
              "All nodes of the cluster, including this one, each as HOST:PORT with its port (its"
                  + " tls-port if port is 0). They create a cluster once all of them answer and"
                  + " are empty, and backup-to, if set, is readable and has no backups."
                  + " If one is in a cluster, this node joins it and takes its share of"
                  + " the copies; so does a removed node that is restarted. It logs in with"
                  + " requirepass. Taking a node off the list does not remove it.");
  private static final Option<String> CLUSTER_ANNOUNCE_IP =
      text("cluster-announce-ip")
          .atRunTime()
          .byDefault("")
          .means(
              "Address or name at which clients reach this cluster node, if it differs from the"
                  + " one that other nodes use, as behind published ports. A change reaches all"
                  + " nodes within seconds. A node that has moved also offers it to the others as"
                  + " its new peer host.");
  private static final Option<String> CLUSTER_ANNOUNCE_HOSTNAME =
      text("cluster-announce-hostname")
          .atRunTime()
          .byDefault("")
          .means(
              "Host name at which clients reach this cluster node. It is announced only if"
                  + " cluster-preferred-endpoint-type is hostname.");
  private static final Option<String> CLUSTER_PREFERRED_ENDPOINT_TYPE =
      OptionDraft.of(
              "cluster-preferred-endpoint-type",
              new WordKind(List.of("ip", "hostname", "unknown-endpoint"), false))
          .atRunTime()
          .byDefault("ip")
          .means(
              "With hostname, all nodes announce this node by its cluster-announce-hostname, if"
                  + " it has one, instead of its address. unknown-endpoint is treated as ip.");
  private static final Option<Integer> CLUSTER_ANNOUNCE_PORT =
      integer("cluster-announce-port", 0, LAST_PORT)
          .atRunTime()
          .byDefault(0)
          .means(
              "Port at which clients reach port from outside; the shard ports follow it. 0"
                  + " means port itself. A change reaches all nodes within seconds.");
  private static final Option<Integer> CLUSTER_ANNOUNCE_TLS_PORT =
      integer("cluster-announce-tls-port", 0, LAST_PORT)
          .atRunTime()
          .byDefault(0)
          .means(
              "The same for tls-port. Where nodes have both ports, the two that they announce must"
                  + " be equally far apart on all of them.");
  public static final Option<Integer> CLUSTER_ANNOUNCE_BUS_PORT =
      integer("cluster-announce-bus-port", 0, LAST_PORT)
          .atRunTime()
          .byDefault(0)
          .means(
              "Port under which the other nodes reach cluster-port. 0 is cluster-port itself. Do not"
                  + " change it during a rolling upgrade.");
  private static final Option<Boolean> CLUSTER_REPLICA_NO_FAILOVER =
      yesNo("cluster-replica-no-failover")
          .alias("cluster-slave-no-failover")
          .atRunTime()
          .byDefault(false)
          .means(
              "Prevents the standbys on this cluster node from replacing a failed primary. A"
                  + " shard with no other standby is down until its primary returns with all its"
                  + " data, or this is set to no. Planned failovers, such as CLUSTER FAILOVER,"
                  + " still work.");
  public static final Option<Integer> FORWARD_TIMEOUT_MS =
      integer("forward-timeout-ms", 1, Integer.MAX_VALUE)
          .atRunTime()
          .byDefault(5_000)
          .means(
              "Milliseconds for which the node port holds commands for a shard without a"
                  + " primary before it returns an error. A higher value rides out a longer"
                  + " failover. Twenty times round-trip-ms is added.");
  public static final Option<ForwardOrdering> FORWARD_ORDERING =
      choice("forward-ordering", ForwardOrdering.class)
          .atRunTime()
          .byDefault(ForwardOrdering.SHARD)
          .means(
              "Which pipelined commands on a node port take effect in order. shard: those"
                  + " for the same shard. strict: all of them, which costs a round trip whenever"
                  + " a pipeline leaves a shard on another node. Replies are always in order.");
  public static final Option<Boolean> ATOMIC_MULTI_KEY_COMMANDS =
      yesNo("atomic-multi-key-commands")
          .atRunTime()
          .byDefault(true)
          .means(
              "Whether MGET, MSET, MSETEX, DEL, UNLINK, EXISTS, TOUCH, FLUSHDB, FLUSHALL and"
                  + " changes of function libraries on a node port are atomic across shards. With"
                  + " no, each shard executes its part separately, which is faster but can partly"
                  + " fail. Transactions and scripts are atomic either way.");

  public static final Option<Boolean> AUTO_COLOCATE =
      yesNo("auto-colocate")
          .atRunTime()
          .byDefault(false)
          .means(
              "Whether the cluster adds a placement rule for a prefix that 1,000 requests across"
                  + " shards have used on one node within two minutes, if it has at most 10,000"
                  + " keys and 4 MiB. Such a prefix then stays in one shard, however much it grows.");

  public static final Option<Boolean> CLUSTER_DISCOVERY =
      yesNo("cluster-discovery")
          .atRunTime()
          .byDefault(true)
          .means(
              "Whether clients can discover the topology on a node port or in a group. With no, INFO, HELLO"
                  + " and CLUSTER present a standalone Redis. Shard ports and the kv command are not affected.");

  private ClusterOptions() {}

  static OptionSection section() {
    return new OptionSection(
        "Cluster",
        List.of(
            CLUSTER_ENABLED,
            SHARD_PORTS,
            REPAIR_AFTER,
            ZONE,
            PRIMARY_ZONE,
            READ_FROM,
            CLUSTER_PORT,
            CLUSTER_SEEDS,
            CLUSTER_NODES,
            CLUSTER_ANNOUNCE_IP,
            CLUSTER_ANNOUNCE_HOSTNAME,
            CLUSTER_PREFERRED_ENDPOINT_TYPE,
            CLUSTER_ANNOUNCE_PORT,
            CLUSTER_ANNOUNCE_TLS_PORT,
            CLUSTER_ANNOUNCE_BUS_PORT,
            CLUSTER_REPLICA_NO_FAILOVER,
            FORWARD_TIMEOUT_MS,
            FORWARD_ORDERING,
            ATOMIC_MULTI_KEY_COMMANDS,
            AUTO_COLOCATE,
            CLUSTER_DISCOVERY));
  }

  /// The host to which clients are sent for this node; empty if the configuration names none.
  public static String announcedHost(Config config) {
    String name = config.get(CLUSTER_ANNOUNCE_HOSTNAME);
    boolean isPreferred = config.get(CLUSTER_PREFERRED_ENDPOINT_TYPE).equals("hostname");
    return isPreferred && !name.isEmpty() ? name : config.get(CLUSTER_ANNOUNCE_IP);
  }

  /// The port by which the map knows this node: that for plain text, if it has one.
  public static int announcedPort(Config config) {
    int plain = announced(config, NetworkOptions.PORT, CLUSTER_ANNOUNCE_PORT);
    return plain == 0 ? announced(config, TlsOptions.TLS_PORT, CLUSTER_ANNOUNCE_TLS_PORT) : plain;
  }

  /// How far the ports for TLS are above those of the map, on every node (ADR-0025); may be
  /// negative. 0 if the node has not both kinds.
  public static int tlsDistance(Config config) {
    int tls = announced(config, TlsOptions.TLS_PORT, CLUSTER_ANNOUNCE_TLS_PORT);
    return tls == 0 ? 0 : tls - announcedPort(config);
  }

  private static int announced(Config config, Option<Integer> bound, Option<Integer> outside) {
    int port = config.node().get(bound);
    return port == 0 || config.get(outside) == 0 ? port : config.get(outside);
  }

  /// How many ports above its node port a node offers to its members.
  ///
  /// @param present the block that the map gives it; 0 for a node that is in no cluster
  public static int shardPorts(Config node, int present) {
    int configured = node.get(SHARD_PORTS);
    return configured > 0 ? configured : present > 0 ? present : MapNode.DEFAULT_SHARD_PORTS;
  }

  /// The value of `shard-ports`; 0 if it is not set.
  public static int configuredShardPorts(Config node) {
    return node.get(SHARD_PORTS);
  }

  /// How long a request waits for a primary. A failover takes several timeouts in a row.
  public static int forwardTimeoutMs(Config config) {
    long extraMs =
        FAILOVER_TIMEOUTS * RoundTrip.allowanceMs(config.get(GroupOptions.ROUND_TRIP_MS));
    return (int) Math.min(config.get(FORWARD_TIMEOUT_MS) + extraMs, Integer.MAX_VALUE);
  }

  /// For how long a node may be missing before its copies are rebuilt elsewhere.
  public static long repairAfterMs(Config node) {
    return TimeUnit.SECONDS.toMillis(node.get(REPAIR_AFTER));
  }

  /// Why this node has no ports for its members; null if it has.
  ///
  /// @param present the block of ports that the map gives it
  /// @param highestOffset of its members' ports
  public static @Nullable String lackOfPorts(Config node, int present, int highestOffset) {
    int shards = shardPorts(node, present);
    if (highestOffset > shards) {
      return "shard-ports: the cluster map has a member of this node on port + %d: set at least that"
          .formatted(highestOffset);
    }
    int port = node.get(NetworkOptions.PORT);
    int tlsPort = node.get(TlsOptions.TLS_PORT);
    if (tlsPort == 0
        || (tlsPort + shards <= LAST_PORT && (port == 0 || Math.abs(tlsPort - port) > shards))) {
      return null;
    }
    return "tls-port: the %d ports above port, and those above tls-port, are for the shards: leave room for them"
        .formatted(shards);
  }

  /// Refuses what a node of a cluster is to announce, if clients could not go there. Outside a
  /// cluster nothing is announced, and any text is taken.
  static void checkAnnounced(Option<?> option, ConfigValues values) throws BadValueException {
    boolean isAnnounced =
        option.equals(CLUSTER_ANNOUNCE_IP) || option.equals(CLUSTER_ANNOUNCE_HOSTNAME);
    if (isAnnounced && values.get(CLUSTER_ENABLED) && !isHostOrEmpty(values.show(option))) {
      throw new BadValueException("one address or name that clients can go to, without a port");
    }
  }

  private static boolean isHostOrEmpty(String text) {
    boolean isBare = text.contains(":") && !text.startsWith("[");
    NodeAddress address = NodeAddress.parse((isBare ? "[" + text + "]" : text) + ":1");
    return text.isEmpty()
        || (address != null && (!text.contains(":") || NetUtil.isValidIpV6Address(text)));
  }

  /// Whether a standby on this node replaces a primary that has not handed over.
  public static boolean failsOver(Config config) {
    return config.get(RedisEquivalents.REPLICA_PRIORITY) != 0
        && !(config.get(CLUSTER_ENABLED) && config.get(CLUSTER_REPLICA_NO_FAILOVER));
  }

  /// What the operator would miss in how this node is named to clients, a sentence each.
  static List<String> warnings(ConfigValues values) {
    return values.get(CLUSTER_PREFERRED_ENDPOINT_TYPE).equals("unknown-endpoint")
        ? List.of(
            "cluster-preferred-endpoint-type unknown-endpoint is taken as ip: say by"
                + " cluster-announce-ip where clients reach this node")
        : List.of();
  }

  /// The peer ports of the nodes that are asked for the map.
  public static List<NodeAddress> seeds(Config config) {
    return addresses(config.get(CLUSTER_SEEDS));
  }

  /// The node ports in `cluster-nodes`; none if this node does not join automatically.
  public static List<NodeAddress> nodes(Config config) {
    return addresses(config.get(CLUSTER_NODES));
  }

  /// Notes `cluster-nodes` outside a cluster: each node would silently serve its own keys.
  static void check(ConfigValues values, ConfigProblems problems) {
    if (!values.get(CLUSTER_NODES).isEmpty() && !values.get(CLUSTER_ENABLED)) {
      problems.add("cluster-nodes", "cluster-enabled yes is missing");
    }
  }

  private static boolean isNodeList(List<String> words) {
    long distinct =
        words.stream().map(NodeAddress::parse).filter(Objects::nonNull).distinct().count();
    return distinct == words.size() && distinct >= MapShard.MEMBERS;
  }

  private static List<NodeAddress> addresses(List<String> words) {
    return words.stream().map(word -> Objects.requireNonNull(NodeAddress.parse(word))).toList();
  }

  /// The port for the other nodes.
  public static int peerPort(Config config) {
    return peerPort(config.get(CLUSTER_PORT), NetworkOptions.mainPort(config));
  }

  static int peerPort(int clusterPort, int port) {
    return clusterPort == 0 ? port + PEER_PORT_ABOVE : clusterPort;
  }
}
