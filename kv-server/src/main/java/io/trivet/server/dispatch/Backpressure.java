package io.trivet.server.dispatch;

import io.trivet.server.command.BlockingHandler;
import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandGroup;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.FlowHandler;
import io.trivet.server.command.ScriptHandler;
import io.trivet.server.execute.Client;
import io.trivet.server.execute.ColdLoader;
import io.trivet.server.execute.CommandTraits;
import io.trivet.server.execute.ExecutionServices;
import io.trivet.server.execute.RequestState;
import io.trivet.server.session.Session;
import io.trivet.server.session.Transaction;
import io.trivet.server.thread.RootTask;
import java.util.concurrent.TimeUnit;

/// Holds requests of one event loop back while log, memory or the way to subscribers has no room
/// (I36). A client that is held is resumed, and gives its request again.
///
/// Threads: the event loop's.
final class Backpressure {

  /// After so many bytes of requests memory is looked at: a look for each would cost too much.
  private static final int UNSEEN_BYTES = 256 << 10;

  /// After which a publisher that is ahead of its messages tries again.
  private static final int DELIVERY_MS = 1;

  /// Each client may add a request of this size to full memory, once it has loaded values for it.
  private static final int SMALL_BYTES = 16 << 10;

  private final ExecutionServices services;
  private final ColdWaits coldWaits;

  /// Bytes of requests since memory was found to have room.
  private long unseenBytes;

  Backpressure(ExecutionServices services, ColdWaits coldWaits) {
    this.services = services;
    this.coldWaits = coldWaits;
  }

  /// Whether a request has to wait that may put so many bytes into the log.
  boolean holds(Client client, CommandSpec spec, int frameBytes) {
    if (waitsForLog(spec) && !services.logRoom().claim(frameBytes, client)) {
      return true;
    }
    unseenBytes += frameBytes;
    if (unseenBytes < UNSEEN_BYTES) {
      return false;
    }
    if (client.session().isAheadOfEvents(spec)) {
      var _ = awaitDelivery(client);
      return true;
    }
    // It has passed before it read them, and they cannot leave memory until it has run.
    return !coldWaits.keepsManyPages(client) && awaitsMemory(client, spec, frameBytes);
  }

  /// On a full disk room may never come, so only the writes that are still admitted wait for it.
  private boolean waitsForLog(CommandSpec spec) {
    return !services.logRoom().isDiskShort()
        || ((spec.mayWrite() || spec.handler() == FlowHandler.EXEC)
            && !services.logRoom().refuses(true));
  }

  /// Whether a write that [may change values][#mayChangeValues] has to wait before its first read
  /// from disk. Those stay in memory until a checkpoint, and can be far larger than the request. It
  /// waits only once, and goes on even if no room comes, because it may be what frees memory.
  boolean holdsLoad(Client client, CommandSpec spec) {
    Session session = client.session();
    if (coldWaits.hasWaited(client)
        || !mayChangeValues(session, spec)
        || spec.handler() instanceof BlockingHandler // the wait would not count against its timeout
        || !services.delaysLoadingWrites()) {
      return false;
    }
    ColdLoader.Completion resumption = coldWaits.resumption(client);
    services.memoryRoom().awaitBeforeLoad(() -> resumption.done(null));
    return true;
  }

  /// [CommandTraits#mayChangeValues], of any queued command for an EXEC.
  static boolean mayChangeValues(Session session, CommandSpec spec) {
    return spec.handler() == FlowHandler.EXEC
        ? session.transaction().queued().stream()
            .anyMatch(queued -> CommandTraits.mayChangeValues(queued.spec()))
        : CommandTraits.mayChangeValues(spec);
  }

  /// So many bytes were written that no request has shown.
  void count(long bytes) {
    unseenBytes += bytes;
  }

  /// Holds a client for a moment whose messages have yet to be delivered.
  static RequestState awaitDelivery(Client client) {
    var _ = client.loop().schedule(RootTask.of(client::retry), DELIVERY_MS, TimeUnit.MILLISECONDS);
    return RequestState.AGAIN;
  }

  /// Looks at memory; if it is short, a client whose command needs some waits until others have
  /// made room. While only large collections lack room, strings pass, and each request is looked
  /// at.
  private boolean awaitsMemory(Client client, CommandSpec spec, int frameBytes) {
    Session session = client.session();
    long bytes = session.inTransaction() ? session.transaction().queuedBytes() : frameBytes;
    if (services.memoryRoom().isFor(bytes, true)) {
      unseenBytes = 0;
      return false;
    }
    if (bytes <= SMALL_BYTES && coldWaits.keepsValues(client)) {
      return false; // those may be what fills memory
    }
    boolean isCollection = mayGrowCollections(session, spec);
    if (!isCollection && services.memoryRoom().isFor(bytes, false)) {
      return false;
    }
    if (session.needsMemory(spec)) {
      coldWaits.awaitRoom(client, bytes, isCollection);
      return true;
    }
    // A script that only deletes must run when no room will come; its other writes are refused
    // then.
    if (!runsWritingScript(session, spec)
        || session.server().storage().isMemoryFull()
        || coldWaits.foundNoRoom(client)) {
      return false;
    }
    coldWaits.awaitRoomIfAny(client, bytes, isCollection);
    return true;
  }

  private static boolean mayGrowCollections(Session session, CommandSpec spec) {
    if (spec.handler() == FlowHandler.EXEC) {
      return session.transaction().queued().stream()
          .map(Transaction.Queued::spec)
          .anyMatch(queued -> mayAdd(queued) && !isOfStrings(queued));
    }
    return !isOfStrings(spec);
  }

  private static boolean mayAdd(CommandSpec spec) {
    return spec.has(CommandFlag.DENY_OOM) || spec.handler() instanceof ScriptHandler;
  }

  private static boolean isOfStrings(CommandSpec spec) {
    return spec.group() == CommandGroup.STRING
        || spec.group() == CommandGroup.BITMAP
        || spec.group() == CommandGroup.HYPERLOGLOG;
  }

  private static boolean runsWritingScript(Session session, CommandSpec spec) {
    return spec.handler() == FlowHandler.EXEC
        ? session.transaction().queued().stream()
            .anyMatch(queued -> runsWritingScript(session, queued.spec()))
        : spec.handler() instanceof ScriptHandler && spec.mayWrite();
  }
}
