package io.trivet.server.session;

import io.trivet.raft.PeerVersions;
import io.trivet.raft.map.ClusterMap;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.FlowHandler;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.resp.Request;
import io.trivet.server.view.ClusterAccess;
import io.trivet.server.view.ClusterFacts;
import io.trivet.server.view.ServingState;
import io.trivet.server.view.ShardFacts;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// What a client of a shard's port is answered where the member does not serve its command, as
/// Redis Cluster has it.
///
/// | the command's keys | answer |
/// |---|---|
/// | in several slots | CROSSSLOT |
/// | in a slot of another shard | MOVED |
/// | in a slot of this shard, and the member is its standby | MOVED; reads after READONLY are served, or MASTERDOWN, LOADING |
/// | none | served; on a standby writes get READONLY; a voter answers MOVED where data is needed |
/// | channels of this shard | served; others as keys |
///
/// MOVED names only a primary that has said that it serves. While there is none the command is held
/// back, until the shard has been without one for [#WAIT_MS]; then it gets CLUSTERDOWN.
///
/// Threads: the session's event loop. One for each client.
final class ClusterRules {
  /// For which commands wait until their shard is served again: several client libraries show
  /// CLUSTERDOWN to the user at once. None that is common waits less than 2 s for an answer.
  private static final long WAIT_MS = 1_500;

  private final ClusterAccess cluster;
  private final Session session;
  private final KeySlot keySlot = new KeySlot();

  /// What was known when the last command was refused for want of a primary; else null.
  private @Nullable ClusterFacts unserved;

  /// When its shard was last known to be served.
  private long lastServedNs;

  private boolean isWaiting;
  private long waitingSinceNs;

  ClusterRules(ClusterAccess cluster, Session session) {
    this.cluster = cluster;
    this.session = session;
  }

  /// Why a command is refused, or null.
  @Nullable CommandError refusal(CommandSpec spec, Request request) {
    unserved = null;
    CommandError refusal = refused(spec, request);
    isWaiting &= unserved != null;
    return refusal;
  }

  /// Whether the client is closed without a word because the node is cut off: several libraries
  /// look for another node only when their connections fail. A standby that can be read keeps its
  /// clients, and the node's own port stays open for its operator. Any thread may ask.
  boolean shutsOut() {
    return session.entrance() == Entrance.MEMBER
        && cluster.shard() != ClusterAccess.NO_SHARD
        && cluster.facts().isCutOff(nowNs())
        && !hearsOtherMember()
        && switch (session.server().group().serving()) {
          case ServingState.Serving _, ServingState.TooFewCopies _ -> false;
          case ServingState.Standby standby ->
              isNamedPrimary() || RoleRules.stale(standby, session) != null;
          case ServingState.Voter _, ServingState.Unsettled _ -> true;
        };
  }

  /// Two members are a majority of their shard: it goes on nowhere else, and may wait here for its
  /// operator's word.
  private boolean hearsOtherMember() {
    ClusterFacts facts = cluster.facts();
    ShardFacts shard = facts.shard(cluster.shard());
    return shard != null
        && shard.shard().members().stream()
            .anyMatch(member -> !member.equals(cluster.self()) && facts.isHeard(member));
  }

  /// Whether clients were last told to write here.
  private boolean isNamedPrimary() {
    ShardFacts shard = cluster.facts().shard(cluster.shard());
    return shard != null && shard.primary().isOn(cluster.self());
  }

  /// See [Session#isEarly].
  boolean isEarly() {
    return cluster.shard() == ClusterAccess.NO_SHARD && session.entrance() == Entrance.MEMBER;
  }

  /// A refusal of this member in words for the door through which the client came.
  CommandError worded(CommandError refusal) {
    return session.entrance().joinsSlots()
        ? ShardError.of(refusal, cluster.shard(), cluster.facts())
        : refusal;
  }

  /// Holds back the command that was refused last, if its shard has no primary and may get one.
  ///
  /// @param resume has it come again
  /// @return false if the refusal stands
  boolean holds(Runnable resume) {
    ClusterFacts seen = unserved;
    unserved = null;
    if (seen == null) {
      isWaiting = false;
      return false;
    }
    if (!isWaiting) {
      waitingSinceNs = lastServedNs;
    }
    long leftMs = WAIT_MS - TimeUnit.NANOSECONDS.toMillis(nowNs() - waitingSinceNs);
    isWaiting = leftMs > 0;
    if (isWaiting) {
      cluster.await(seen, leftMs, session.loop(), resume);
    }
    return isWaiting;
  }

  private @Nullable CommandError refused(CommandSpec spec, Request request) {
    CommandError beyondCluster = refusalOfAnyShard(spec, request, cluster);
    if (beyondCluster != null) {
      return beyondCluster;
    }
    if (session.entrance() == Entrance.NODE
        && (leavesKeysAlone(spec)
            || session.server().group().serving() instanceof ServingState.Serving)) {
      return null; // what is not here is forwarded, a transaction at EXEC
    }
    boolean writes = RoleRules.writes(spec, session.transaction());
    boolean usesData = writes || RoleRules.reads(spec, session.transaction());
    if (!usesData && session.entrance() != Entrance.MEMBER) {
      return null; // messages reach all nodes, whoever has their slot
    }
    ClusterFacts facts = cluster.facts();
    boolean joinsSlots = session.entrance().joinsSlots();
    int slot = keySlot.of(spec, request, session.transaction(), joinsSlots ? facts : null);
    if (slot == KeySlot.NONE) {
      return usesData ? withoutKeys(spec, writes) : null;
    }
    if (slot == KeySlot.SEVERAL) {
      return new CommandError(isEarly() ? ErrorText.SLOT_NOT_SERVED : ErrorText.CROSS_SLOT);
    }
    ShardFacts shard = facts.ofSlot(slot);
    if (shard == null) {
      return new CommandError(ErrorText.SLOT_NOT_SERVED);
    }
    if (shard.number() != cluster.shard()) {
      return isEarly() // such a client may know nothing of MOVED
          ? new CommandError(ErrorText.SLOT_NOT_SERVED)
          : elsewhere(shard, slot, facts);
    }
    if (!usesData) {
      return null; // as in Redis, clients may listen to a standby
    }
    return switch (session.server().group().serving()) {
      case ServingState.Serving _ -> null;
      case ServingState.TooFewCopies _ -> writes ? new CommandError(ErrorText.NO_REPLICAS) : null;
      case ServingState.Standby standby when !writes && mayReadStandby() ->
          RoleRules.stale(standby, spec, session);
      case ServingState.Standby _, ServingState.Voter _, ServingState.Unsettled _ ->
          elsewhere(shard, slot, facts);
    };
  }

  /// A standby does not invalidate all that it applies, so a client that tracks keys may not.
  private boolean mayReadStandby() {
    return !wantsPrimary() && session.tracker() == null && RoleRules.readsHere(session);
  }

  /// In a transaction only an EXEC that executes it needs a shard.
  private boolean leavesKeysAlone(CommandSpec spec) {
    return session.inTransaction()
        && (spec.handler() != FlowHandler.EXEC || session.transaction().isBroken());
  }

  /// Commands on no key, or on all that the member has.
  private @Nullable CommandError withoutKeys(CommandSpec spec, boolean writes) {
    if (cluster.shard() == ClusterAccess.NO_SHARD) {
      return new CommandError(ErrorText.CLUSTER_DOWN); // the node waits for its map or its members
    }
    return switch (session.server().group().serving()) {
      case ServingState.Serving _ -> null;
      case ServingState.TooFewCopies _ -> writes ? new CommandError(ErrorText.NO_REPLICAS) : null;
      case ServingState.Standby standby when !wantsPrimary() ->
          writes ? new CommandError(ErrorText.READ_ONLY) : RoleRules.stale(standby, spec, session);
      case ServingState.Voter _ when session.entrance() == Entrance.MEMBER -> ownPrimary();
      case ServingState.Standby _, ServingState.Voter _, ServingState.Unsettled _ -> ownDown();
    };
  }

  /// The first slot of the shard stands for all of them.
  private CommandError ownPrimary() {
    ClusterFacts facts = cluster.facts();
    ShardFacts shard = facts.shard(cluster.shard());
    return shard == null || shard.shard().slots().isEmpty()
        ? down(shard, facts)
        : elsewhere(shard, shard.shard().slots().getFirst().first(), facts);
  }

  /// Another node took this member for the primary. Were it answered by a standby, it would stay,
  /// and its clients, who see one server, would miss what they have written.
  private boolean wantsPrimary() {
    return session.entrance() == Entrance.PEER;
  }

  private CommandError elsewhere(ShardFacts shard, int slot, ClusterFacts facts) {
    boolean isHere =
        shard.number() == cluster.shard() && shard.primary().isOn(cluster.self()); // not any more
    return shard.takesClients() && !isHere
        ? new CommandError(ErrorText.MOVED, slot, session.reachable(shard.address()).place())
        : down(shard, facts);
  }

  private CommandError ownDown() {
    ClusterFacts facts = cluster.facts();
    return down(facts.shard(cluster.shard()), facts);
  }

  private CommandError down(@Nullable ShardFacts shard, ClusterFacts facts) {
    unserved = facts;
    long nowNs = nowNs();
    lastServedNs = shard == null ? nowNs : shard.lastServedNs(nowNs);
    return new CommandError(ErrorText.CLUSTER_DOWN);
  }

  private long nowNs() {
    return session.server().clock().monotonicNs();
  }

  /// Why no member of a cluster executes a command, wherever its keys are; or null.
  static @Nullable CommandError refusalOfAnyShard(
      CommandSpec spec, Request request, ClusterAccess cluster) {
    CommandError refusal = spec.refusalInCluster(request);
    return refusal == null ? otherDatabase(spec, request, cluster) : refusal;
  }

  /// Older nodes serve only database 0 (ADR 0052). A node without a map refuses nothing here: it
  /// serves no keys, and closes its clients when it gets one.
  private static @Nullable CommandError otherDatabase(
      CommandSpec spec, Request request, ClusterAccess cluster) {
    int word = spec.databaseWord(request);
    if (word < 0 || !request.isInt64(word) || request.int64(word) == 0) {
      return null;
    }
    ClusterMap map = cluster.facts().map();
    return map == null || map.peerVersion() >= PeerVersions.WITH_RECOVERY
        ? null
        : new CommandError(ErrorText.DATABASE_NEEDS_UPGRADE, spec.name().toUpperCase(Locale.ROOT));
  }
}
