package io.trivet.server.config;

import io.trivet.raft.AckLevel;
import io.trivet.raft.CommitPolicy;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.WritePolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A replication group as one of its members sees it: from the configuration of a standalone group,
/// or from the map and the roster of a cluster's shard.
///
/// Invariants: `self` is among the members, and no id or address occurs twice. A standalone group
/// has two members with data and one voter ([GroupRelations]).
///
/// @param groupId the group's name
/// @param self the member that this node is
/// @param members all of them, in the order of their lines
/// @param policy what it takes to acknowledge a write, as the file says: that of a fresh group,
///   whose own it is from then on
/// @param leaseMs for which a primary may answer after a majority confirmed it
/// @param promiseMs of silence after which a standby stands, and a standby is given up
/// @param electionTimeoutMs of silence after which the quorum elects another leader
/// @param bootstrap what this member may begin if nobody else has (E8)
/// @param copyVersion the configuration version that gave this member its copy; 0 if it has had one
///   since the bootstrap
public record GroupSettings(
    String groupId,
    GroupMember self,
    List<GroupMember> members,
    CommitPolicy policy,
    int leaseMs,
    int promiseMs,
    int electionTimeoutMs,
    Bootstrap bootstrap,
    long copyVersion) {

  /// Members of a group.
  static final int MEMBERS = 3;

  private static final int OUTAGE_FAILOVERS = 5;

  /// What a member may begin.
  public enum Bootstrap {
    /// The Raft quorum and the first epoch.
    GROUP,
    /// Only the Raft quorum: the first epoch of a split's child comes from its parent.
    QUORUM,
    /// Nothing: the member joins a group that exists.
    NOTHING
  }

  public GroupSettings {
    members = List.copyOf(members);
  }

  /// About how long the group takes to replace a primary that has fallen silent.
  public int failoverMs() {
    return promiseMs + electionTimeoutMs + leaseMs;
  }

  /// After which a group without a primary is down, and not merely failing over.
  public int outageMs() {
    return outageMs(failoverMs());
  }

  /// The same for the shards of a cluster's node.
  public static int outageMs(Config config) {
    return outageMs(
        config.get(GroupOptions.GROUP_PROMISE_MS)
            + config.get(GroupOptions.GROUP_ELECTION_TIMEOUT_MS)
            + config.get(GroupOptions.GROUP_LEASE_MS));
  }

  /// A primary whose disk hangs keeps its role for three promises before a failover begins.
  private static int outageMs(int failoverMs) {
    return OUTAGE_FAILOVERS * failoverMs;
  }

  /// The group of a node; null if it is a single node.
  public static @Nullable GroupSettings of(Config config) {
    List<GroupMember> members = config.get(GroupOptions.GROUP_MEMBER);
    String id = config.get(GroupOptions.NODE_ID);
    for (GroupMember member : members) {
      if (member.id().text().equals(id)) {
        return of(config, config.get(GroupOptions.GROUP_ID), member, members, Bootstrap.GROUP, 0);
      }
    }
    return null;
  }

  /// A group of these members, with the policy and the times of a configuration.
  public static GroupSettings of(
      Config config,
      String groupId,
      GroupMember self,
      List<GroupMember> members,
      Bootstrap bootstrap,
      long copyVersion) {
    return new GroupSettings(
        groupId,
        self,
        members,
        policy(
            config.get(GroupOptions.WRITE_POLICY),
            config.get(DurabilityOptions.APPENDFSYNC),
            config.get(GroupOptions.MIN_IN_SYNC)),
        config.get(GroupOptions.GROUP_LEASE_MS),
        config.get(GroupOptions.GROUP_PROMISE_MS),
        config.get(GroupOptions.GROUP_ELECTION_TIMEOUT_MS),
        bootstrap,
        copyVersion);
  }

  /// The policy that options come to.
  static CommitPolicy policy(WriteAcknowledgement whose, AppendFsync sync, int minInSync) {
    AckLevel level = sync == AppendFsync.ALWAYS ? AckLevel.SYNCED : AckLevel.WRITTEN;
    return new CommitPolicy(whose.policy(), level, minInSync);
  }

  /// What must be set so that the options of a node say what the policy of its group is.
  public static List<Setting> followers(Config config, CommitPolicy policy) {
    List<Setting> settings = new ArrayList<>();
    boolean isAlways = config.get(DurabilityOptions.APPENDFSYNC) == AppendFsync.ALWAYS;
    if (isAlways != (policy.ackLevel() == AckLevel.SYNCED)) {
      settings.add(new Setting("appendfsync", isAlways ? "everysec" : "always"));
    }
    if (config.get(GroupOptions.WRITE_POLICY).policy() != policy.writePolicy()) {
      boolean isInSync = policy.writePolicy() == WritePolicy.IN_SYNC;
      settings.add(new Setting("write-policy", isInSync ? "in-sync" : "primary"));
    }
    if (config.get(GroupOptions.MIN_IN_SYNC) != policy.minInSync()) {
      settings.add(new Setting("min-in-sync", Integer.toString(policy.minInSync())));
    }
    return settings;
  }

  /// The requests with which a member asks the primary for a failover, by the names that commands
  /// have here.
  public static List<List<String>> failoverRequests(Config config) {
    Map<String, String> renames = config.get(SecurityOptions.RENAME_COMMAND);
    List<String> failover = List.of(renames.getOrDefault("failover", "FAILOVER"));
    List<String> login = new ArrayList<>(credentials(config));
    if (login.isEmpty()) {
      return List.of(failover);
    }
    login.addFirst(renames.getOrDefault("auth", "AUTH"));
    return List.of(login, failover);
  }

  /// What a member says after AUTH to another one's client port; empty if it has no password.
  static List<String> credentials(Config config) {
    String name = config.get(GroupOptions.MASTERUSER);
    String password = config.get(GroupOptions.MASTERAUTH);
    if (password.isEmpty()) {
      String own = config.get(SecurityOptions.REQUIREPASS);
      // With TLS between the nodes no password passes in plain text unless the operator says so.
      boolean isSafe =
          isKnownByTlsPort(config) || divertsFailoverToTls(config) || !requiresPeerTls(config);
      boolean isShared = config.get(ClusterOptions.CLUSTER_ENABLED) && isSafe;
      return isShared && !own.isEmpty() ? List.of(own) : List.of();
    }
    return name.isEmpty() ? List.of(password) : List.of(name, password);
  }

  /// Where a member asks for a failover, given the primary's announced address.
  public static NodeAddress failoverAddress(Config config, NodeAddress primary) {
    return divertsFailoverToTls(config)
        ? primary.above(ClusterOptions.tlsDistance(config))
        : primary;
  }

  /// Whether a failover request uses `tls-port` instead of `port`, to protect `requirepass`.
  public static boolean divertsFailoverToTls(Config config) {
    return hasBothClusterPorts(config)
        && requiresPeerTls(config)
        && config.get(GroupOptions.MASTERAUTH).isEmpty()
        && !config.get(SecurityOptions.REQUIREPASS).isEmpty();
  }

  private static boolean requiresPeerTls(Config config) {
    return config.get(TlsOptions.TLS_REPLICATION) || config.isTlsClusterEnforced();
  }

  /// Whether this is a cluster node with `port` and `tls-port`, which the others then have too.
  public static boolean hasBothClusterPorts(Config config) {
    return config.get(ClusterOptions.CLUSTER_ENABLED)
        && config.get(NetworkOptions.PORT) != 0
        && config.get(TlsOptions.TLS_PORT) != 0;
  }

  /// Whether the address at which clients are told to find this member speaks TLS. Those of the
  /// others are taken to do the same.
  public static boolean isKnownByTlsPort(Config config) {
    int tlsPort = config.get(TlsOptions.TLS_PORT);
    String self = config.get(GroupOptions.NODE_ID);
    return config.get(NetworkOptions.PORT) == 0
        || config.get(GroupOptions.GROUP_MEMBER).stream()
            .anyMatch(each -> each.id().text().equals(self) && each.client().port() == tlsPort);
  }

  /// The same group, whose members are reached elsewhere now.
  public GroupSettings with(List<GroupMember> moved) {
    GroupMember own =
        moved.stream().filter(member -> member.id().equals(self.id())).findFirst().orElse(self);
    return new GroupSettings(
        groupId, own, moved, policy, leaseMs, promiseMs, electionTimeoutMs, bootstrap, copyVersion);
  }

  /// The member with an id; null if there is none.
  public @Nullable GroupMember member(NodeId id) {
    return members.stream().filter(member -> member.id().equals(id)).findFirst().orElse(null);
  }

  /// The members that keep data.
  public List<GroupMember> dataMembers() {
    return members.stream().filter(member -> !member.isVoter()).toList();
  }

  /// The other members.
  public List<GroupMember> others() {
    return members.stream().filter(member -> !member.equals(self)).toList();
  }
}
