package io.trivet.server.cluster;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.trivet.raft.NodeId;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.map.ClusterMap;
import io.trivet.server.acl.AccessControl;
import io.trivet.server.acl.BadRuleException;
import io.trivet.server.acl.UserKeeper;
import io.trivet.server.acl.Users;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.thread.RootTask;
import io.trivet.storage.time.Clock;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the users in the cluster's map, as its setting `users` (ADR-0024). Until a map has that,
/// each node goes by its own files. From then on an edit of those files is a change like any other,
/// which [ConfiguredUsers] proposes ahead of those of clients.
///
/// A change is a proposal for the next version of the map, of which only one can be committed. So
/// it may be sent any number of times, and the map that comes says what became of it: the change is
/// in it, or is made anew from it.
///
/// Threads: any. Bounded: each change that waits holds up its client.
public final class MapUsers implements UserKeeper {
  /// The name of the setting.
  public static final String SETTING = "users";

  /// Half of what a map may have.
  static final int MOST_BYTES = 128 << 10;

  private static final int SEND_AGAIN_MS = 250;

  /// Longer than the keepers take to elect a leader.
  private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(10);

  private static final Logger LOG = LoggerFactory.getLogger(MapUsers.class);

  private record Change(
      UnaryOperator<Users> function, Consumer<@Nullable CommandError> done, long deadlineNs) {}

  private final AccessControl access;
  private final ConfiguredUsers configured;
  private final Consumer<ClusterMap> keepers;
  private final ScheduledExecutorService timer;
  private final Clock clock;

  @GuardedBy("this")
  private final Deque<Change> changes = new ArrayDeque<>();

  @GuardedBy("this")
  private @Nullable ClusterMap followed;

  /// What the configuration, or else the first change, has proposed; null if there is nothing.
  @GuardedBy("this")
  private @Nullable ClusterMap proposed;

  /// Null unless the proposal is that of the configuration.
  @GuardedBy("this")
  private @Nullable Runnable report;

  /// @param isDiskEmpty whether the node starts without a map
  /// @param keepers brings them a proposal, or fails to; must not block
  public MapUsers(
      AccessControl access,
      NodeId self,
      boolean isDiskEmpty,
      Consumer<ClusterMap> keepers,
      ScheduledExecutorService timer,
      Clock clock) {
    this.access = access;
    this.configured = new ConfiguredUsers(access, self, isDiskEmpty);
    this.keepers = keepers;
    this.timer = timer;
    this.clock = clock;
  }

  /// What this node would have a new map say; nothing if it defines no users.
  public Map<String, String> wishes() {
    return configured.wishes();
  }

  /// Goes by a map, unless it has seen a later one.
  ///
  /// @throws IOException if it cannot read its users, and so must serve nobody
  public synchronized void follow(ClusterMap map) throws IOException {
    ClusterMap before = followed;
    if (before != null && before.version() >= map.version()) {
      return;
    }
    if (map.peerVersion() >= PeerVersions.WITH_LARGE_REQUESTS) {
      access.peersDeriveSecrets();
    }
    String text = map.settings().get(SETTING);
    if (text != null && !text.equals(access.defined().encode())) {
      Users users = decode(text);
      access.adopt(users);
      LOG.info(
          "applied the users of the cluster map version={} count={}",
          map.version(),
          users.all().size());
    }
    followed = map;
    access.keptBy(this);
    ClusterMap sent = proposed;
    if (sent != null && report != null) {
      if (sent.settings().equals(map.settings())) {
        report.run();
      }
    } else if (sent != null
        && (Objects.equals(text, sent.settings().get(SETTING))
            || UserChanges.wasCommitted(sent, map))) {
      changes.remove().done().accept(null);
    } else if (sent != null
        && map.version() > sent.version() // one between was not seen
        && !UserChanges.isCovered(sent, map)
        && !ConfiguredUsers.explainsAll(Objects.requireNonNull(before), map)) {
      changes.remove().done().accept(new CommandError(ErrorText.ACL_IN_DOUBT));
    }
    proposeNext();
  }

  private Users decode(String text) throws IOException {
    try {
      return Users.decode(text, access.grammar());
    } catch (BadRuleException bad) {
      throw new IOException(
          "this version cannot read the users of the map: " + bad.getMessage(), bad);
    }
  }

  @Override
  public synchronized void propose(
      UnaryOperator<Users> change, Consumer<@Nullable CommandError> done) {
    changes.add(new Change(change, done, clock.monotonicNs() + PATIENCE_NS));
    if (proposed == null) {
      proposeNext();
    }
  }

  /// Also called from within the answer to a change, whose proposal is still set: [#follow] goes
  /// on.
  @Override
  public synchronized void configurationChanged() {
    if (proposed == null || report != null) {
      proposeNext();
    }
  }

  @GuardedBy("this")
  private void proposeNext() {
    ConfiguredUsers.Proposal own = configured.proposal(Objects.requireNonNull(followed));
    proposed = own == null ? null : own.map();
    report = own == null ? null : own.report();
    if (own != null) {
      send(own.map());
    }
    while (proposed == null && !changes.isEmpty()) {
      try {
        proposed = next(Objects.requireNonNull(followed), changes.element());
        send(proposed);
      } catch (CommandError refusal) {
        changes.remove().done().accept(refusal);
      }
    }
  }

  private ClusterMap next(ClusterMap map, Change change) {
    Users users = change.function().apply(access.defined());
    requireReadable(users, map);
    String text = users.encode();
    if (text.length() > MOST_BYTES) {
      throw new CommandError(ErrorText.ACL_MAP_FULL, MOST_BYTES);
    }
    return UserChanges.next(map, text);
  }

  /// An older node stops serving at a rule that it cannot read. A map that was created with such a
  /// rule has no older nodes left to protect.
  static List<String> unreadableRules(Users users, Users present, ClusterMap map) {
    if (map.peerVersion() > PeerVersions.PREVIOUS_RELEASE
        || (map.settings().containsKey(SETTING)
            && !present.newerRules(map.peerVersion()).isEmpty())) {
      return List.of();
    }
    return users.newerRules(map.peerVersion());
  }

  private void requireReadable(Users users, ClusterMap map) {
    List<String> newer = unreadableRules(users, access.defined(), map);
    if (!newer.isEmpty()) {
      throw new CommandError(ErrorText.ACL_NEEDS_UPGRADE, newer.getFirst());
    }
  }

  private void send(ClusterMap proposal) {
    keepers.accept(proposal);
    var _ =
        timer.schedule(
            RootTask.of(() -> sendAgain(proposal)), SEND_AGAIN_MS, TimeUnit.MILLISECONDS);
  }

  @SuppressWarnings("ReferenceEquality") // the very proposal: a later one has its own timer
  private synchronized void sendAgain(ClusterMap proposal) {
    if (proposal != proposed) {
      return;
    }
    if (changes.isEmpty() || clock.monotonicNs() - changes.element().deadlineNs() < 0) {
      send(proposal);
    } else {
      changes.remove().done().accept(new CommandError(ErrorText.ACL_IN_DOUBT));
      proposeNext();
    }
  }
}
