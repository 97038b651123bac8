package io.trivet.server.config;

import static io.trivet.server.config.OptionDraft.choice;
import static io.trivet.server.config.OptionDraft.integer;
import static io.trivet.server.config.OptionDraft.memory;
import static io.trivet.server.config.OptionDraft.text;
import static io.trivet.server.config.OptionDraft.yesNo;

import io.trivet.raft.NodeId;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.peer.RoundTrip;
import java.util.List;
import java.util.regex.Pattern;

/// The replication group that a node belongs to.
public final class GroupOptions {
  static final String NOT_AN_ID = "an id is 1 to 64 letters, digits, dots, underscores and hyphens";

  private static final Pattern LEGAL_GROUP_ID = Pattern.compile("[a-zA-Z][a-zA-Z0-9_-]{0,63}");
  private static final int MINUTE_MS = 60_000;

  public static final Option<String> NODE_ID =
      text("node-id")
          .refusing(id -> !id.isEmpty() && !isId(id), NOT_AN_ID)
          .byDefault("")
          .means(
              "ID of this node, as in its group-member line. It is tied to the node's data"
                  + " directory; never give it to another node.");
  public static final Option<String> GROUP_ID =
      text("group-id")
          .refusing(
              id -> !LEGAL_GROUP_ID.matcher(id).matches(),
              "it is a letter, and up to 63 letters, digits, underscores and hyphens")
          .byDefault("main")
          .means(
              "Name of the replication group, the same on all its members. Sentinel-aware clients"
                  + " ask for the primary under this name.");
  public static final Option<List<GroupMember>> GROUP_MEMBER =
      OptionDraft.of("group-member", new GroupMembersKind())
          .byDefault(List.of())
          .means(
              "A member of the group: its ID, data or voter, its client address and its peer"
                  + " address. A group has three lines, two data and one voter, identical in all"
                  + " three files. Without them the server is a single node. The node listens for"
                  + " members on its own peer address. Peer connections are authenticated if"
                  + " clients need a password or tls-replication is yes; otherwise anyone who can"
                  + " connect is trusted.");
  public static final Option<WriteAcknowledgement> WRITE_POLICY =
      choice("write-policy", WriteAcknowledgement.class)
          .atRunTime()
          .byDefault(WriteAcknowledgement.IN_SYNC)
          .means(
              "Which copies must have a write before it is acknowledged. in-sync: the primary"
                  + " and every in-sync standby, so a failover loses no acknowledged write."
                  + " primary: only the primary, which saves a round trip; a failover may lose"
                  + " what the standby had not received. appendfsync controls each copy's"
                  + " durability. This is a group setting: the file applies at bootstrap, and"
                  + " CONFIG SET on the primary afterwards. Use the same value on all members.");
  public static final Option<Integer> MIN_IN_SYNC =
      integer("min-in-sync", 1, 2)
          .atRunTime()
          .byDefault(1)
          .means(
              "Minimum number of in-sync copies for accepting writes. 1: if the standby fails,"
                  + " the primary continues alone and syncs each write before replying. 2: writes"
                  + " are then refused with -NOREPLICAS, so no acknowledged write is ever on only"
                  + " one disk. This is a group setting: the file applies at bootstrap, and CONFIG"
                  + " SET on the primary afterwards. Use the same value on all members.");
  public static final Option<Boolean> STANDBY_READS =
      yesNo("standby-reads")
          .atRunTime()
          .byDefault(false)
          .means(
              "Lets this node, while it is a standby, answer reads from clients that did not"
                  + " send READONLY, such as Sentinel clients. Its replies may be stale. Otherwise"
                  + " those clients are redirected to the primary.");
  public static final Option<Integer> REPLICA_MAX_STALENESS_MS =
      integer("replica-max-staleness-ms", 0, Integer.MAX_VALUE)
          .atRunTime()
          .byDefault(5_000)
          .means(
              "Maximum staleness of a standby's data, in milliseconds. A standby that lags"
                  + " further refuses reads, even after READONLY; 0 means no limit.");
  public static final Option<Boolean> CONFIRMED_READS =
      yesNo("confirmed-reads")
          .atRunTime()
          .byDefault(false)
          .means(
              "Makes the primary confirm its role with a majority before it sends each batch of"
                  + " replies about data. Otherwise replies rely on a lease, and so on a clock"
                  + " that keeps running while the machine is paused. It costs one round trip,"
                  + " shared by concurrent clients. Use the same value on all members.");
  public static final Option<Boolean> GROUP_AUTO_RESUME =
      yesNo("group-auto-resume")
          .atRunTime()
          .byDefault(true)
          .means(
              "What a group or shard does when no copy is known to hold all acknowledged writes, as"
                  + " after a power cut of all machines under appendfsync everysec. yes: once every"
                  + " in-sync copy is back with its disk, it resumes from the most complete one and"
                  + " logs what may be lost. no, on either data member: it waits for kv cluster"
                  + " recover.");
  public static final Option<Long> TRANSFER_RATE =
      memory("transfer-rate", 0, Long.MAX_VALUE)
          .atRunTime()
          .byDefault(64L << 20)
          .means(
              "Bytes per second at which this node sends checkpoint files for full resyncs, moves"
                  + " and repairs; 0 means no limit. A change applies to a running transfer. A node"
                  + " sends one transfer and receives one at a time, repairs first. The WAL is"
                  + " replicated without a limit.");

  public static final Option<Integer> ROUND_TRIP_MS =
      integer("round-trip-ms", 0, RoundTrip.MAX_MS)
          .atRunTime()
          .byDefault(0)
          .means(
              "Longest round trip between two nodes, in milliseconds; 0 suits a local network."
                  + " Four times this is added to the lease, the failure detection, elections and"
                  + " other timeouts between nodes. `kv cluster create` measures it, and `kv doctor`"
                  + " checks it. A lower value shortens the lease from the next failover on.");

  public static final Option<Integer> GROUP_LEASE_MS =
      integer("group-lease-ms", 50, MINUTE_MS)
          .byDefault(250)
          .means(
              "Milliseconds for which the primary may reply after a majority confirmed it; it"
                  + " renews the lease about four times per period. A new primary waits this long"
                  + " before serving, so a higher value slows failover and a lower one stalls"
                  + " replies on shorter pauses. Change it in the file, one member at a time: the"
                  + " group adopts the primary's value, a longer one immediately and a shorter one"
                  + " once that primary serves.");
  public static final Option<Integer> GROUP_PROMISE_MS =
      integer("group-promise-ms", 100, MINUTE_MS)
          .byDefault(500)
          .means(
              "Milliseconds without a heartbeat after which a standby requests promotion, and"
                  + " after which the primary continues without a standby that does not"
                  + " acknowledge. At least group-lease-ms. A lower value detects a hung node"
                  + " sooner but may mistake a busy one for dead. A busy member whose process is"
                  + " alive gets longer: 10 s or this time, whichever is longer, for a primary,"
                  + " and three times this time for a standby. The timeouts for the replication"
                  + " link and a hung disk scale with it. Use the same value on all members.");
  public static final Option<Integer> GROUP_ELECTION_TIMEOUT_MS =
      integer("group-election-timeout-ms", 100, MINUTE_MS)
          .byDefault(300)
          .means(
              "Milliseconds without a heartbeat after which the members elect a new Raft"
                  + " leader, which decides who is primary. In a cluster, a leader whose node is"
                  + " reachable gets at least a second. Use the same value on all members.");
  public static final Option<Integer> MAX_PEER_VERSION =
      integer("max-peer-version", 0, PeerVersions.LAST)
          .byDefault(0)
          .means(
              "Highest peer version that this node offers; 0 means the highest it supports. Set"
                  + " it to 2 on every node to keep a rollback to Trivet 0.2 possible; a rollback to"
                  + " 0.3 needs no setting. Below 3, peers do not authenticate each other by"
                  + " password.");

  public static final Option<Integer> FINALIZE_UPGRADE_AFTER =
      integer("finalize-upgrade-after", 0, Integer.MAX_VALUE)
          .atRunTime()
          .byDefault(86_400)
          .means(
              "Seconds for which all nodes must run a new version without interruption before the"
                  + " upgrade is finalized, which activates its features and ends rollbacks. 0"
                  + " waits for kv finalize-upgrade. It also applies to a single node. Use the same"
                  + " value on all nodes.");

  public static final Option<String> MASTERUSER =
      text("masteruser")
          .alias("primaryuser")
          .atRunTime()
          .byDefault("")
          .means(
              "User as which this node requests a failover on the primary's client port, after"
                  + " receiving SENTINEL FAILOVER or CLUSTER FAILOVER. Empty means the default"
                  + " user. Replication does not use it.");
  public static final Option<String> MASTERAUTH =
      text("masterauth")
          .alias("primaryauth")
          .atRunTime()
          .secret()
          .byDefault("")
          .means(
              "Password of masteruser on the primary. Needed if requirepass or an ACL requires"
                  + " one; without it, such a failover can be requested only on the primary. It is"
                  + " sent in plain text unless that port uses TLS. If empty, a cluster node uses"
                  + " its own requirepass, but with peer TLS only on a TLS port.");

  public static final Option<String> SENTINEL_REQUIREPASS =
      text("sentinel-requirepass")
          .atRunTime()
          .secret()
          .byDefault("")
          .means(
              "Password that a group member requires from Sentinel clients, which may only look"
                  + " up the primary. Empty means none, as with Redis Sentinel: anyone who reaches"
                  + " the client port learns the members' addresses, even if requirepass protects"
                  + " the data.");

  private GroupOptions() {}

  /// The peer versions that a node offers.
  public static PeerVersions peerVersions(Config config) {
    PeerVersions known = PeerVersions.KNOWN;
    int most = config.get(MAX_PEER_VERSION);
    return most == 0
        ? known
        : new PeerVersions(known.oldest(), Math.clamp(most, known.oldest(), known.newest()));
  }

  static OptionSection section() {
    return new OptionSection(
        "Replication group",
        List.of(
            NODE_ID,
            GROUP_ID,
            GROUP_MEMBER,
            WRITE_POLICY,
            MIN_IN_SYNC,
            STANDBY_READS,
            REPLICA_MAX_STALENESS_MS,
            CONFIRMED_READS,
            GROUP_AUTO_RESUME,
            TRANSFER_RATE,
            ROUND_TRIP_MS,
            GROUP_LEASE_MS,
            GROUP_PROMISE_MS,
            GROUP_ELECTION_TIMEOUT_MS,
            MAX_PEER_VERSION,
            FINALIZE_UPGRADE_AFTER,
            MASTERUSER,
            MASTERAUTH,
            SENTINEL_REQUIREPASS));
  }

  private static boolean isId(String word) {
    try {
      return word.equals(new NodeId(word).text());
    } catch (IllegalArgumentException illegal) {
      return false;
    }
  }
}
