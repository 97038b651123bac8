package io.trivet.server.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.trivet.raft.peer.SocketText;
import io.trivet.server.forward.BatchHeader;
import io.trivet.server.thread.BufferShortage;
import io.trivet.server.thread.RootTask;
import io.trivet.server.thread.ThreadRoots;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A forwarding connection that carries the requests of many clients of another node, of which a
/// waiting one delays only the later requests of its own client (ADR 0091).
///
/// One shared session executes whole batches, as it would a pipeline. When a request has to wait,
/// for whatever reason, that session is left to the request's client, and another one becomes the
/// shared session. The client's further requests queue in its session until that has executed all.
/// A session for every client would do without this exchange, but would cost every request a turn
/// and a reply buffer of its own.
///
/// When one session ends, no more requests are taken and the others end after their replies.
///
/// Threads: the connection's event loop. Invariants: between calls, a session's input holds
/// requests of one client at most, and no other session's input holds any of that client (I29).
/// Bounded by [#MOST_SESSIONS] and by the memory of all clients; at either bound the socket is not
/// read until there is room again (I36).
final class Multiplexer extends ChannelInboundHandlerAdapter {
  private static final Logger LOG = LoggerFactory.getLogger(Multiplexer.class);

  private static final int MOST_SESSIONS = 4_096;

  /// A spare session is closed when it was not used for one such period.
  private static final int SWEEP_MS = 1_000;

  private static final int RETRY_MS = 50;

  private final Channel channel;
  private final CommandLoop loop;
  private final PeerHandshake handshake;
  private final Function<ClientSocket, Connection> connections;
  private final SharedWriter writer;
  private final BatchHeader batch = new BatchHeader();
  private final ArrayDeque<ByteBuf> unread = new ArrayDeque<>();
  private final Set<Branch> all = new LinkedHashSet<>();
  private final Map<Integer, Branch> waiting = new HashMap<>(); // by client
  private final ArrayDeque<Branch> spares = new ArrayDeque<>(0);
  private Branch shared;
  private Branch receiver; // of the last parcel
  private long nextNumber;
  private long requestBytes; // that sessions have taken
  private int offeredBytes; // while the receiver executes them
  private boolean isSweepDue;
  private boolean isRetryDue;
  private boolean isEnding;

  /// Answers the handshake.
  ///
  /// @param connections makes a session
  Multiplexer(
      Channel channel,
      CommandLoop loop,
      PeerHandshake handshake,
      Function<ClientSocket, Connection> connections) {
    this.channel = channel;
    this.loop = loop;
    this.handshake = handshake;
    this.connections = connections;
    this.writer = new SharedWriter(channel);
    this.shared = new Branch();
    this.receiver = shared;
    handshake.answer(shared.connection);
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    unread.add((ByteBuf) message);
    deliver();
    loop.endLongTurn();
  }

  /// Hands what has arrived to the sessions, as far as the bounds allow.
  private void deliver() {
    try {
      boolean isStalled = false;
      while (!isStalled && !unread.isEmpty()) {
        ByteBuf in = unread.getFirst();
        if (isEnding || writer.isClosed() || !readHeader(in) || !in.isReadable()) {
          unread.remove().release();
        } else if (receiver.connection.isEnding()) {
          end(); // the other node may already be sending the later parcels elsewhere (I28)
        } else if (batch.isWithinParcel() || chooseReceiver()) {
          offer(in);
        } else {
          isStalled = true;
        }
      }
      if (channel.config().isAutoRead() == isStalled) {
        channel.config().setAutoRead(!isStalled);
      }
      if (isStalled) {
        retryLater();
      }
    } catch (OutOfMemoryError e) {
      BufferShortage.require(e);
      abort("no memory is left for its buffers");
    }
  }

  /// Nothing announces that clients of other connections have freed memory.
  private void retryLater() {
    if (!isRetryDue) {
      isRetryDue = true;
      schedule(
          () -> {
            isRetryDue = false;
            deliver();
          },
          RETRY_MS);
    }
  }

  private boolean readHeader(ByteBuf in) {
    try {
      return batch.read(in);
    } catch (IllegalArgumentException e) {
      abort("it announced " + e.getMessage());
      return false;
    }
  }

  /// Finds the session for the next parcel; false if the parcel has to stay unread.
  private boolean chooseReceiver() {
    Branch next = waiting.isEmpty() ? shared : waiting.getOrDefault(batch.client(), shared);
    Connection connection = next.connection;
    if (connection.isStopped() && connection.session().buffers().isClientMemoryShort()) {
      return false;
    }
    if (next.equals(shared) && connection.isStopped()) {
      boolean isOwnWait = connection.isParked() && shared.client == batch.client();
      if (!isOwnWait && !replaceShared()) {
        return false;
      }
      next = shared;
    }
    useReceiver(next);
    return true;
  }

  private void useReceiver(Branch next) {
    if (!next.equals(receiver)) {
      receiver = next;
      writer.takes(next.number, batch.begunParcels());
    }
  }

  /// Leaves the shared session to the client that waits in it. Unread replies are no such wait:
  /// they would stop the next session too.
  private boolean replaceShared() {
    if (!shared.connection.isParked()
        || shared.client == BatchHeader.ALL_CLIENTS
        || (spares.isEmpty() && all.size() == MOST_SESSIONS)) {
      return false;
    }
    waiting.put(shared.client, shared);
    shared = spares.isEmpty() ? new Branch() : spares.removeLast();
    return true;
  }

  /// Gives the receiver a parcel, or the rest of the batch while no client waits. If it stops in
  /// one parcel, the later ones stay unread.
  private void offer(ByteBuf in) {
    Connection connection = receiver.connection;
    boolean takesAll = waiting.isEmpty() && !connection.isStopped();
    long wanted = takesAll ? batch.leftBytes() : batch.bytesThroughParcel(0);
    offeredBytes = (int) Math.min(wanted, in.readableBytes());
    receiver.continueAt(requestBytes);
    int returnedBytes = connection.offer(in.retainedSlice(in.readerIndex(), offeredBytes));
    int takenBytes = offeredBytes - returnedBytes;
    offeredBytes = 0;
    requestBytes += takenBytes;
    in.skipBytes(takenBytes);
    batch.skip(takenBytes);
    receiver.client = batch.lastClient();
  }

  /// A session has had a turn, after which it may be free or have ended.
  private void review(Branch branch) {
    if (!branch.isOpen) {
      return;
    }
    if (isEnding) {
      branch.refuseRest();
    } else if (branch.connection.isEnding()) {
      end();
    } else if (branch.isFree() && waiting.remove(branch.client, branch)) {
      branch.wasUsed = true;
      spares.add(branch);
      sweepLater();
    }
    deliver();
  }

  private void sweepLater() {
    if (!isSweepDue) {
      isSweepDue = true;
      schedule(this::sweep, SWEEP_MS);
    }
  }

  private void sweep() {
    isSweepDue = false;
    for (int left = spares.size(); left > 0; left--) {
      Branch spare = spares.removeFirst();
      if (spare.wasUsed || spare.connection.outbox().holdsData()) {
        spare.wasUsed = false;
        spares.add(spare);
        sweepLater();
      } else {
        if (spare.equals(receiver) && !isEnding) {
          useReceiver(shared);
        }
        spare.remove();
      }
    }
  }

  /// This member serves no more; see [Connection#endService].
  void endService(boolean isAnswering) {
    List.copyOf(all).forEach(branch -> branch.connection.endService(isAnswering));
    end();
    deliver();
  }

  /// Takes no more parcels. The other node closes when it knows what became of each one.
  private void end() {
    if (!isEnding) {
      isEnding = true;
      writer.refuseFrom(nextNumber++, batch.begunParcels());
      all.forEach(Branch::refuseRest);
      schedule(this::shutDown, Connection.LAST_WORD_MS);
    }
  }

  private void schedule(Runnable task, long delayMs) {
    var _ = channel.eventLoop().schedule(RootTask.of(task), delayMs, TimeUnit.MILLISECONDS);
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext ctx) {
    writer.writable();
    for (Branch branch : all) {
      branch.writable();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    if (cause instanceof OutOfMemoryError error && BufferShortage.isOne(error)) {
      abort("no memory is left for its buffers");
      return;
    }
    if (!(cause instanceof IOException)) {
      ThreadRoots.tell(cause);
    }
    shutDown();
  }

  private void abort(String reason) {
    LOG.warn(
        "closing a forwarding connection; outstanding writes may get INDOUBT remote={} reason={}",
        SocketText.of(channel.remoteAddress()),
        reason);
    shutDown();
  }

  private void shutDown() {
    isEnding = true;
    writer.close();
    var _ = channel.close();
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    isEnding = true;
    writer.close();
    List.copyOf(all).forEach(Branch::remove);
    waiting.clear();
    spares.clear();
    unread.forEach(ByteBuf::release);
    unread.clear();
  }

  /// One session and its share of the socket.
  private final class Branch implements ClientSocket {
    private final long number = nextNumber++;
    private final Runnable review = RootTask.of(() -> review(this));
    private final Connection connection;
    private final InputPositions positions = new InputPositions();
    private int client; // of its last parcel
    private long ownUnsentBytes; // at most
    private long lastWriteEnd; // in the writer's bytes
    private boolean isOpen = true;
    private boolean wasUsed;

    Branch() {
      connection = connections.apply(this);
      handshake.setUp(connection);
      if (!all.isEmpty()) { // a client's messages may wait for their commit in several sessions
        connection.outbox().orderActionsWith(all.iterator().next().connection.outbox());
      }
      all.add(this);
    }

    /// Its next bytes follow so many of the connection's.
    void continueAt(long position) {
      long executed = connection.inputPosition();
      var _ = positions.translate(executed); // reads never ask, and their runs would pile up
      positions.add(executed + connection.inputBytes(), position);
    }

    @Override
    public long position(long inputPosition) {
      return positions.translate(inputPosition);
    }

    /// Whether it has executed every parcel that it was given.
    boolean isFree() {
      return !connection.isParked()
          && connection.inputBytes() == 0
          && !(equals(receiver) && batch.isWithinParcel());
    }

    void refuseRest() {
      if (!isFree()) {
        connection.refuseRest();
      }
    }

    @Override
    public void write(ByteBuf bytes) {
      if (!isOpen) {
        bytes.release();
        return;
      }
      ownUnsentBytes += bytes.readableBytes();
      writer.reply(number, bytes);
      lastWriteEnd = writer.writtenBytes();
    }

    /// The shared session counts everything, so that no more is executed while much is unsent.
    @Override
    public long unsentBytes() {
      long unsent = writer.unsentBytes();
      long laterBytes = writer.writtenBytes() - lastWriteEnd;
      ownUnsentBytes = Math.clamp(unsent - laterBytes, 0, ownUnsentBytes);
      return equals(shared) ? unsent : ownUnsentBytes;
    }

    @Override
    public boolean isOpen() {
      return isOpen;
    }

    @Override
    public void wantsInput(boolean isWanted) {
      if (!equals(shared) || !unread.isEmpty() || isEnding || connection.isEnding()) {
        connection.onLoop(review);
      }
    }

    @Override
    public int bytesOfOthers(int distance) {
      return offeredBytes == 0 || distance <= 0
          ? 0
          : (int) Math.max(0, offeredBytes - batch.bytesThroughParcel(offeredBytes - distance));
    }

    @Override
    public void writable() {
      if (ownUnsentBytes > 0 || equals(shared)) {
        connection.touch(); // what was sent no longer counts against it
      }
    }

    @Override
    public void closeWhenSent() {
      throw new IllegalStateException("the other node closes a forwarding connection");
    }

    @Override
    public void abort() {
      if (isOpen) {
        isOpen = false;
        connection.onLoop(RootTask.of(this::lose));
      }
    }

    private void lose() {
      if (all.contains(this)) {
        end();
        writer.lost(number);
        remove();
        deliver();
      }
    }

    void remove() {
      isOpen = false;
      if (all.remove(this)) {
        connection.closed();
      }
    }

    /// Its replies are in the shared writer, and still leave.
    @Override
    public void close() {
      isOpen = false;
    }
  }
}
