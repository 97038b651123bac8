package io.trivet.server.net;

import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.route.CrossShardRules;
import io.trivet.server.session.BlockedCall;
import io.trivet.server.session.LocalMember;
import io.trivet.server.session.Outbox;
import io.trivet.server.session.Session;
import io.trivet.server.view.ClusterAccess;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Binds a connection of the node port to the member that executes its commands, and frees it when
/// that member steps down or stops (ADR 0064).
///
/// Threads: the connection's event loop.
final class MemberBinding {
  private static final byte[] IN_DOUBT =
      ("-" + ErrorText.MEMBER_STOPPED.text() + "\r\n").getBytes(StandardCharsets.US_ASCII);

  private final Connection connection;
  private final MemberLoops members;

  /// Through which the present command will be answered, if it is a deferred one.
  private @Nullable Consumer<Reply> deferred;

  MemberBinding(Connection connection, MemberLoops members) {
    this.connection = connection;
    this.members = members;
  }

  /// The member that executes commands without keys.
  LocalMember home() {
    return members.shards().home();
  }

  /// @param answer null when the command is over
  void deferred(@Nullable Consumer<Reply> answer) {
    deferred = answer;
  }

  /// The connection is gone.
  void disconnected() {
    members.remove(this);
  }

  /// The next commands run on the member of a shard, which must be attached.
  void moveTo(int shard) {
    LocalMember next = Objects.requireNonNull(members.shards().of(shard));
    connection.session().moveTo(next);
    connection.use(members.loopOf(next));
  }

  /// Takes an idle client from the port's own member to the home member, which may be back.
  void returnHome() {
    boolean isAtPort = connection.session().member().shard() == ClusterAccess.NO_SHARD;
    if (isAtPort && !connection.isParked() && !connection.isClosing()) {
      moveTo(home().shard());
    }
  }

  /// The member of a shard steps down or stops. It no longer checks the client's watches, and a
  /// blocking command is routed again with the rest of its timeout.
  void endWaitsAt(int shard, CommandLoop ended) {
    Session session = connection.session();
    if (session.transaction().watchedShard() == shard) {
      if (CrossShardRules.applyTo(session)) {
        session.transaction().detachWatches();
      } else {
        session.transaction().endTenure();
      }
    }
    BlockedCall wait = session.blockedCall();
    if (isAt(ended) && wait != null && ended.dispatcher().endWait(connection)) {
      connection.routeAgain(wait.restAt(session.server().clock().monotonicNs()));
    }
    var _ = ended.dispatcher().crossShard().withdraw(connection);
  }

  /// Whether a member still owes the client a reply.
  boolean awaits(CommandLoop member) {
    return connection.channel().isActive()
        && (connection.outbox().holdsData(member.gate()) || isExecutingAt(member));
  }

  /// The client gets `INDOUBT` for the replies that a member may not give any more (I27). Where no
  /// error can stand for one, it gets those before it, and its connection ends. A deferred reply
  /// depends on no data.
  void closeIfInDoubt(CommandLoop ended) {
    Outbox outbox = connection.outbox();
    if (outbox.holdsData(ended.gate())) {
      outbox.seal(); // it may be committed
      replaceUncommitted(ended);
    }
    if (outbox.holdsData(ended.gate()) || (isExecutingAt(ended) && deferred == null)) {
      outbox.end(ended.gate());
      connection.closeInDoubt();
    } else {
      outbox.forget(ended.gate());
    }
  }

  private void replaceUncommitted(CommandLoop ended) {
    try {
      connection.outbox().replaceUncommitted(ended.gate(), IN_DOUBT);
    } catch (OutOfMemoryError e) {
      connection.session().buffers().closeForBuffers(e);
    }
  }

  /// Unbinds from a member that stops. A request that waited there without being executed is routed
  /// again.
  void leave(CommandLoop ended) {
    closeIfInDoubt(ended);
    if (!isAt(ended) || connection.isClosing()) {
      return;
    }
    if (deferred != null) {
      deferred.accept(Reply.error(ErrorText.MEMBER_STOPPED));
    }
    ended.dispatcher().disconnected(connection);
    moveTo(home().shard());
    connection.outbox().forget(ended.gate());
    if (connection.isParked()) {
      connection.retry();
    }
  }

  private boolean isAt(CommandLoop member) {
    return connection.member().equals(member);
  }

  private boolean isExecutingAt(CommandLoop member) {
    return isAt(member) && connection.isExecutingHere();
  }
}
