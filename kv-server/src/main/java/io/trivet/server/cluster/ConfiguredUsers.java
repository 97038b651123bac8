package io.trivet.server.cluster;

import io.trivet.raft.NodeId;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.map.ClusterMap;
import io.trivet.server.acl.AccessControl;
import io.trivet.server.acl.Configured;
import io.trivet.server.acl.User;
import io.trivet.server.acl.Users;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Brings an edit of this node's `aclfile`, `user` lines or `requirepass` into the map, exactly
/// once for the whole cluster (ADR-0046).
///
/// The edit and its entry in the [EditHistory] are one proposal. A proposal made from an outdated
/// map cannot be committed, so the decision is always taken on the newest users.
///
/// Threads: under the lock of [MapUsers].
public final class ConfiguredUsers {
  /// The setting with the history of the `aclfile` or the `user` lines.
  public static final String USERS = "configured-users";

  /// The same of `requirepass`, from when the map first has the user `default`.
  public static final String PASSWORD = "configured-requirepass";

  private static final Logger LOG = LoggerFactory.getLogger(ConfiguredUsers.class);

  /// A next map.
  ///
  /// @param report logs what it changes, for when it has been committed
  record Proposal(ClusterMap map, Runnable report) {}

  private final AccessControl access;
  private final NodeId self;
  private final boolean isDiskEmpty;

  /// @param isDiskEmpty whether the node has started without a map
  ConfiguredUsers(AccessControl access, NodeId self, boolean isDiskEmpty) {
    this.access = access;
    this.self = self;
    this.isDiskEmpty = isDiskEmpty;
  }

  /// The settings with which a new map carries a node's users; none if it defines no users.
  public static Map<String, String> ofNewMap(AccessControl access, NodeId self) {
    Users own = access.defined();
    EditHistory history =
        EditHistory.parse(null).with(self, access.configured().usersFingerprint(), true);
    return own.all().isEmpty()
        ? Map.of()
        : Map.of(MapUsers.SETTING, own.encode(), USERS, history.text());
  }

  /// The same for this node.
  Map<String, String> wishes() {
    return ofNewMap(access, self);
  }

  /// What records the next part of this node's configuration, and applies it if it was edited; null
  /// if the map is up to date. While a map has no users each node uses its own.
  ///
  /// @param map whose users are in force here
  @Nullable Proposal proposal(ClusterMap map) {
    if (map.peerVersion() < PeerVersions.WITH_RECOVERY
        || !map.settings().containsKey(MapUsers.SETTING)) {
      return null;
    }
    Configured own = access.configured();
    Proposal ofUsers = ofUsers(map, own);
    Proposal edit = ofUsers == null ? ofPassword(map, own) : ofUsers;
    if (edit != null || map.peerVersion() < PeerVersions.WITH_LARGE_REQUESTS) {
      return edit;
    }
    ClusterMap next = UserOrigins.update(map, self, access.defined(), own.users());
    return next == null ? null : new Proposal(next, () -> {});
  }

  /// Whether all versions between two maps were such proposals, of which each records one node.
  static boolean explainsAll(ClusterMap earlier, ClusterMap later) {
    long records = 0;
    for (String setting : List.of(USERS, PASSWORD)) {
      EditHistory before = EditHistory.parse(earlier.settings().get(setting));
      records += EditHistory.parse(later.settings().get(setting)).recordsSince(before);
    }
    return records >= later.version() - earlier.version();
  }

  private @Nullable Proposal ofUsers(ClusterMap map, Configured own) {
    EditHistory history = EditHistory.parse(map.settings().get(USERS));
    String version = own.usersFingerprint();
    String previous = history.of(self);
    if (version.equals(previous)) {
      return null;
    }
    String reason = null;
    if (previous == null) {
      boolean isUnknown = !history.knows(version) && differs(own);
      reason = isUnknown ? "the cluster has no earlier record of them" : null;
    } else if (!own.areUsersInForce()
        && !Configured.areSameUsers(previous, version)
        && history.isEdit(self, version, isDiskEmpty)) {
      Users users = edited(own.users(), previous);
      for (User user : UserOrigins.notFrom(map, self, access.defined())) {
        users = users.find(user.name()) == null ? users.with(user) : users;
      }
      List<String> newer = MapUsers.unreadableRules(users, access.defined(), map);
      reason =
          newer.isEmpty()
              ? obstacle(own, users, previous)
              : "the rule " + newer.getFirst() + " needs kv finalize-upgrade first";
      if (reason == null) {
        return replacement(map, history.with(self, version, true), users);
      }
    } else if (!own.areUsersInForce() && !isDiskEmpty) {
      Users users = access.defined().without(droppedByLastNode(map, own));
      if (users.all().size() < access.defined().all().size()
          && obstacle(own, users, previous) == null) {
        return replacement(map, history.with(self, version, false), users);
      }
    }
    String told = reason;
    return new Proposal(
        map.nextWith(USERS, history.with(self, version, own.areUsersInForce()).text()),
        () -> warnOfDifference(told));
  }

  /// The users that an edit removes only now, because the node that applied it never had them.
  private List<String> droppedByLastNode(ClusterMap map, Configured own) {
    return UserOrigins.onlyFrom(map, self, access.defined()).stream()
        .map(User::name)
        .filter(name -> !name.equals(User.DEFAULT) && own.users().find(name) == null)
        .toList();
  }

  /// The configured users. A `default` that only ACL SETUSER has defined stays: without it a stale
  /// `requirepass`, or no password at all, would open the cluster.
  private Users edited(Users configured, String previous) {
    User kept = access.defined().find(User.DEFAULT);
    boolean isOfConfiguration =
        Configured.definesDefault(previous) || configured.find(User.DEFAULT) != null;
    return kept == null || isOfConfiguration ? configured : configured.with(kept);
  }

  private Proposal replacement(ClusterMap map, EditHistory history, Users users) {
    List<String> removed = names(access.defined().without(names(users)));
    return new Proposal(
        next(map, USERS, history, users),
        () ->
            LOG.warn(
                "the users in this node's configuration were edited and have changed the cluster's"
                    + " users count={} removed={}",
                users.all().size(),
                removed));
  }

  /// Why an edit is not applied; null if it is. A configuration without any users is more often an
  /// accident than an edit, unless its last line was removed.
  private @Nullable String obstacle(Configured own, Users users, String previous) {
    if (users.encode().length() > MapUsers.MOST_BYTES) {
      return "they exceed the " + MapUsers.MOST_BYTES + " bytes that the map has for users";
    }
    if (!own.users().all().isEmpty()) {
      return null;
    }
    if (isDiskEmpty || (!own.isFile() && Configured.isOfFile(previous))) {
      return "the configuration defines no users";
    }
    return access.isLoginRequired() && own.password().isEmpty() && users.find(User.DEFAULT) == null
        ? "without any users the cluster would ask for no password"
        : null;
  }

  private boolean differs(Configured own) {
    return !own.areUsersInForce()
        && !own.users().all().isEmpty()
        && !own.users().encode().equals(access.defined().encode());
  }

  private static void warnOfDifference(@Nullable String reason) {
    if (reason != null) {
      LOG.warn(
          "the users in this node's configuration differ from the cluster's and were not applied:"
              + " {}. Compare with ACL LIST; apply them with ACL LOAD, ACL SETUSER or ACL DELUSER",
          reason);
    }
  }

  /// `requirepass` needs the map only where that has the user `default`. As on a single node, a
  /// line for `default` overrides it. Its removal does not take the password of that user away.
  private @Nullable Proposal ofPassword(ClusterMap map, Configured own) {
    User kept = access.defined().find(User.DEFAULT);
    EditHistory history = EditHistory.parse(map.settings().get(PASSWORD));
    String version = own.passwordFingerprint();
    String previous = history.of(self);
    boolean applies = kept != null && own.users().find(User.DEFAULT) == null;
    if (previous == null ? !applies : previous.equals(version)) {
      return null;
    }
    boolean isEdit = !own.isPasswordInForce() && history.isEdit(self, version, isDiskEmpty);
    EditHistory recorded = history.with(self, version, isEdit || own.isPasswordInForce());
    if (!isEdit || !applies || own.password().isEmpty()) {
      return new Proposal(map.nextWith(PASSWORD, recorded.text()), () -> {});
    }
    User changed = access.withPassword(Objects.requireNonNull(kept), own.password());
    return new Proposal(
        next(map, PASSWORD, recorded, access.defined().with(changed)),
        () -> LOG.warn("requirepass was edited and is now the password of the user default"));
  }

  private static ClusterMap next(ClusterMap map, String setting, EditHistory history, Users users) {
    return map.edit()
        .setting(setting, history.text())
        .setting(MapUsers.SETTING, users.encode())
        .build();
  }

  private static List<String> names(Users users) {
    return users.all().stream().map(User::name).toList();
  }
}
