package io.trivet.server.session;

import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.FlowHandler;
import io.trivet.server.pubsub.ChannelKind;
import io.trivet.server.view.ClusterAccess;
import io.trivet.server.view.ClusterFacts;
import io.trivet.server.view.GroupAccess;
import io.trivet.server.view.GroupFacts;
import io.trivet.server.view.ServerAccess;
import io.trivet.server.view.ServingState;
import io.trivet.server.view.ShardFacts;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/// Closes a client that takes a former primary for the present one. Members learn of a new primary
/// one after the other, so one may send a client back to the former; and libraries ask again only
/// when their connection ends, whatever it answers. The same goes for a client that comes back to a
/// primary that is cut off.
///
/// Threads: the session's loop.
public final class StrayClient {
  /// So long refusals leave the connection open: a pipeline gets all its answers.
  private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(1);

  /// So long after a change of the primary other members may still name the former.
  private static final long NEWS_MS = 3_000;

  private final Session session;
  private final long connectedAtMs;
  private boolean wasRefused;
  private long firstRefusedNs;

  StrayClient(Session session, long connectedAtMs) {
    this.session = session;
    this.connectedAtMs = connectedAtMs;
  }

  /// The member has judged a command. A transaction is not closed before its EXEC: a library would
  /// send the rest of it to the primary, without MULTI.
  public void judged(CommandSpec spec, boolean isRefused) {
    boolean isExec = spec.handler() == FlowHandler.EXEC;
    boolean fails = isRefused || (isExec && wasRefused && session.transaction().isBroken());
    if (!fails || session.isReadOnly()) {
      return;
    }
    long nowNs = session.server().clock().monotonicNs();
    if (!wasRefused) {
      wasRefused = true;
      firstRefusedNs = nowNs;
    } else if (nowNs - firstRefusedNs >= PATIENCE_NS
        && (isExec || !session.inTransaction())
        && (session.server().group().serving().equals(ServingState.CUT_OFF)
            || connectedAtMs < knownAtMs())) {
      session.closeAfterReply();
    }
  }

  /// Holds a refused command while this member changes its role. If it comes out as a standby, the
  /// client is closed like those before it: libraries retry after that, but not after READONLY.
  public void awaitRole(long timeoutMs, Runnable resume) {
    GroupAccess group = session.server().group();
    group.awaitRole(
        timeoutMs,
        session.loop(),
        () -> {
          if (group.serving() instanceof ServingState.Standby
              && !StandbyReads.areAllowed(session)) {
            session.abort();
          } else {
            resume.run();
          }
        });
  }

  /// Whether the client is closed without a word because the node is cut off: several libraries
  /// look for another node only when their connections fail. A standby that can be read keeps its
  /// clients, and the node's own port stays open for its operator. Any thread may ask.
  boolean isShutOut() {
    ClusterAccess cluster = session.server().cluster();
    return cluster != null
        && session.entrance() == Entrance.MEMBER
        && cluster.shard() != ClusterAccess.NO_SHARD
        && cluster.facts().isCutOff(session.server().clock().monotonicNs())
        && !hearsOtherMember(cluster)
        && switch (session.server().group().serving()) {
          case ServingState.Serving _, ServingState.TooFewCopies _ -> false;
          case ServingState.Standby standby ->
              isNamedPrimary(cluster) || StandbyReads.stale(standby, session) != null;
          case ServingState.Voter _, ServingState.Unsettled _ -> true;
        };
  }

  /// Two members are a majority of their shard: it goes on nowhere else, and may wait here for its
  /// operator's word.
  private static boolean hearsOtherMember(ClusterAccess cluster) {
    ClusterFacts facts = cluster.facts();
    ShardFacts shard = facts.shard(cluster.shard());
    return shard != null
        && shard.shard().members().stream()
            .anyMatch(member -> !member.equals(cluster.self()) && facts.isHeard(member));
  }

  /// Whether clients were last told to write here.
  private static boolean isNamedPrimary(ClusterAccess cluster) {
    ShardFacts shard = cluster.facts().shard(cluster.shard());
    return shard != null && shard.primary().isOn(cluster.self());
  }

  /// Whether this node may have such subscribers; any thread may ask.
  static boolean mayBeOn(ServerAccess server) {
    return server.cluster() == null && server.group().serving() instanceof ServingState.Standby;
  }

  /// Closes a subscriber that came just after this node was primary: it is refused nothing, and
  /// hears nothing.
  void checkSubscriber() {
    long knownAtMs = knownAtMs();
    if (connectedAtMs < knownAtMs
        && session.server().clock().wallMs() >= knownAtMs
        && listensToClients()) {
      session.abort();
    }
  }

  /// Until when clients may have been sent here as to the primary. Who comes later wants a standby,
  /// and may follow its MOVED.
  private long knownAtMs() {
    GroupFacts group = session.server().group().facts();
    GroupFacts.PrimaryChange change = group == null ? null : group.lastChange();
    return group != null && change != null && group.settings().self().id().equals(change.from())
        ? change.atMs() + NEWS_MS
        : Long.MIN_VALUE;
  }

  /// The channels of a Sentinel begin with a sign.
  private boolean listensToClients() {
    return Arrays.stream(ChannelKind.values())
        .flatMap(kind -> session.subscriptions().all(kind).stream())
        .map(name -> name.array())
        .anyMatch(name -> name.length == 0 || (name[0] != '+' && name[0] != '-'));
  }
}
