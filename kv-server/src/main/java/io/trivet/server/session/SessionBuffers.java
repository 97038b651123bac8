package io.trivet.server.session;

import io.netty.buffer.ByteBuf;
import io.trivet.server.config.NetworkOptions;
import io.trivet.server.config.OutputBufferLimits;
import io.trivet.server.pubsub.Transit;
import io.trivet.server.thread.BufferShortage;
import io.trivet.server.view.ClientFacts;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What one client's input and output take, held against its limits and the memory of all clients.
///
/// Threads: the connection's event loop, but for the methods that say otherwise.
public final class SessionBuffers {
  private static final Logger LOG = LoggerFactory.getLogger(SessionBuffers.class);

  /// Unread replies to a client that has not said who it is (CVE-2025-21605).
  private static final int UNAUTHENTICATED_OUTPUT_BYTES = 16 * 1024;

  private static final byte[] NO_BYTES = {};

  private final Session session;
  private final ClientLink link;
  private final Outbox outbox;
  private final Publisher publisher;
  private final SessionActivity activity;
  private final ClientMemory.Part memoryPart;
  private final ClientTotals.Part totals;
  private final Transit monitorLines = new Transit();
  private final OutputGuard outputGuard = new OutputGuard();
  private volatile boolean isEvicted;
  private boolean isClosedForOutput; // the session is gone only a moment later

  SessionBuffers(
      Session session,
      ClientLink link,
      Outbox outbox,
      Publisher publisher,
      SessionActivity activity,
      ClientMemory.Part memoryPart,
      ClientTotals.Part totals) {
    this.session = session;
    this.link = link;
    this.outbox = outbox;
    this.publisher = publisher;
    this.activity = activity;
    this.memoryPart = memoryPart;
    this.totals = totals;
  }

  /// Closes the client if it is memory for its bytes that lacks. What its last request did is done;
  /// its replies are lost.
  ///
  /// @throws OutOfMemoryError the same, if it is other memory
  public void closeForBuffers(OutOfMemoryError error) {
    BufferShortage.require(error);
    LOG.warn(
        "client closed, no memory is left for its buffers id={} why={}",
        session.id(),
        error.toString());
    link.abort();
  }

  /// Whether more replies have gathered in this turn than each client may have.
  public boolean hasLargeBatch() {
    return outbox.openBytes() >= memoryPart.batchBytes();
  }

  /// Sends and counts what has gathered, before the turn ends.
  public void handOn() {
    outbox.seal();
    outbox.expectAtMost(memoryPart.stepBytes());
    checkMemory();
  }

  /// Whether the client has left so much unread that its next request waits until it reads. Where
  /// it has a hard limit it is answered up to that, and closed; but not if there is no memory for
  /// so much.
  public boolean isSated() {
    long bytes = activity.outputBytes();
    if (isEvicted || bytes == 0 || !memoryPart.isLarge(bytes)) {
      return isEvicted;
    }
    long hardBytes = outputLimit().hardBytes();
    return hardBytes == 0 || !memoryPart.canHold(hardBytes);
  }

  /// Whether the clients of the node take so much memory that no requests should be read ahead.
  public boolean isClientMemoryShort() {
    return memoryPart.isShort();
  }

  /// The client is closed because what it sent, and what waits for EXEC, has grown too large.
  public void closedForInput(long bytes) {
    LOG.warn(
        "client closed for its input id={} address={} bytes={}",
        session.id(),
        link.address(),
        bytes);
    session.traffic().countClosedForInput();
  }

  /// Shows a line of MONITOR; from any thread. Commands do not wait for that: the client is closed
  /// if its loop is behind by half of the memory of all clients.
  public void show(byte[] line) {
    if (mayQueue(monitorLines.bytes())) {
      monitorLines.hand(link.loop(), line.length, () -> session.putMonitorLine(line));
    }
  }

  /// Whether more may wait for the client's loop where so much does; else the client is closed.
  /// From any thread.
  boolean mayQueue(long queuedBytes) {
    if (!isEvicted && !memoryPart.canHold(2 * queuedBytes)) {
      evict();
    }
    return !isEvicted;
  }

  /// Puts a line that is in one piece.
  void put(byte first, byte[] line, long sequence) {
    put(first, line, NO_BYTES, sequence);
  }

  /// One message may be copied for thousands of clients before the turn ends: so what is large is
  /// sent and counted at once.
  void put(byte first, byte[] head, byte[] body, long sequence) {
    int length = head.length + body.length;
    int largeBytes = memoryPart.stepBytes();
    if (!isEvicted && outbox.openBytes() + length > largeBytes) {
      handOn();
      if (!isEvicted && memoryPart.wouldOverdraw(outputBytes() + length)) {
        evict();
      }
    }
    if (isEvicted) {
      return;
    }
    try {
      ByteBuf out = outbox.open();
      if (length > largeBytes) {
        out.capacity(out.writerIndex() + length); // and not the next power of two
      }
      out.writeByte(first).writeBytes(head, 1, head.length - 1).writeBytes(body);
    } catch (OutOfMemoryError e) {
      isEvicted = true; // each further attempt would hold up the loop
      closeForBuffers(e);
      return;
    }
    outbox.need(sequence);
    link.touch();
    checkOutput();
    if (length > largeBytes) {
      handOn();
    }
  }

  /// Notes what the client takes, and has clients closed if that is too much.
  void checkMemory() {
    checkMemory(session.server().clock().monotonicNs());
  }

  /// @param nowNs on the monotonic clock
  void checkMemory(long nowNs) {
    long inputBytes = link.inputBytes() + outbox.askedBytes() + publisher.uncommittedBytes();
    long stateBytes = session.retained().otherBytes() + link.decoderBytes();
    activity.holds(inputBytes, link.inputRoomBytes(), outputBytes(), stateBytes);
    checkOutput(nowNs);
    if (session.isGone()) {
      release();
    } else {
      ClientFacts.Memory memory = memory();
      totals.holds(memory);
      memoryPart.takes(memory);
    }
  }

  /// Has the client closed because all clients together take too much memory; from any thread.
  void evict() {
    isEvicted = true;
    LOG.warn(
        "client closed for memory id={} address={} bytes={}",
        session.id(),
        link.address(),
        memory().totalBytes());
    session.traffic().countEvicted();
    link.loop().execute(link::abort);
  }

  /// The connection is gone, and takes nothing any more.
  void release() {
    totals.holds(0);
    memoryPart.takes(0);
  }

  boolean isEvicted() {
    return isEvicted;
  }

  boolean hasOutput() {
    return activity.outputBytes() > 0;
  }

  /// What the client takes, as far as was noted at the end of its last turn.
  ClientFacts.Memory memory() {
    return new ClientFacts.Memory(
        activity.inputBytes(),
        activity.inputRoomBytes(),
        session.transaction().heapBytes(),
        activity.outputBytes(),
        activity.stateBytes());
  }

  private OutputBufferLimits.Limit outputLimit() {
    OutputBufferLimits limits =
        session.server().config().get(NetworkOptions.CLIENT_OUTPUT_BUFFER_LIMIT);
    return switch (session.kind()) {
      case NODE -> OutputBufferLimits.Limit.NONE;
      case PUBSUB -> limits.pubsub();
      case NORMAL, MASTER, REPLICA -> limits.normal();
    };
  }

  /// Closes the client if it leaves too much unread.
  private void checkOutput() {
    checkOutput(session.server().clock().monotonicNs());
  }

  private void checkOutput(long nowNs) {
    if (isClosedForOutput || session.isGone()) {
      return;
    }
    OutputBufferLimits.Limit limit = outputLimit();
    long bytes = outputBytes();
    if (!session.isAuthenticated() && bytes > UNAUTHENTICATED_OUTPUT_BYTES) {
      LOG.warn("client closed for unread replies before authentication id={}", session.id());
      closeForOutput();
    } else if (outputGuard.isBeyond(bytes, limit, nowNs)) {
      LOG.warn(
          "client closed for unread replies id={} address={} class={} bytes={}",
          session.id(),
          link.address(),
          session.kind(),
          bytes);
      closeForOutput();
    }
  }

  private void closeForOutput() {
    isClosedForOutput = true;
    session.traffic().countClosedForOutput();
    link.abort();
  }

  private long outputBytes() {
    return outbox.heldBytes() + link.unsentBytes();
  }
}
