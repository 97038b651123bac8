package io.trivet.server.session;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.trivet.server.commit.ReplyGate;
import io.trivet.server.receipt.Receipt;
import io.trivet.server.receipt.SessionReceipts;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// The replies of one connection, in order, in batches that each wait for a sequence.
///
/// What the commands of one loop turn answer goes into one buffer; [#seal] closes it under the
/// highest sequence they observed. A batch passes the gate when that is committed, and leaves when
/// all before it has left. Replies that other nodes give come later: a [Place] keeps their place.
/// What has passed and stands behind one is the client's, whatever becomes of this member.
///
/// On the node port, commands run on several members, each with its own gate and sequences.
///
/// Threads: the connection's event loop. Invariants: bytes leave in the order they were put (I29),
/// never before their sequence is committed (I21). The batches of one gate pass in order, and
/// whatever other gates do.
public final class Outbox {
  /// Takes the bytes that may leave.
  public interface Sender {
    /// Sends a buffer, which the sender now owns.
    void send(ByteBuf bytes);
  }

  /// What has not left yet.
  sealed interface Waiting permits Batch, Place {}

  /// Replies of this node.
  private static final class Batch implements Waiting {
    private ByteBuf bytes;
    private final Gated gated;
    private int @Nullable [] dataReplies; // null if they cannot be replaced
    private long sequence; // 0 when it has passed the gate
    private long asked;

    Batch(ByteBuf bytes, Gated gated, long sequence, long asked) {
      this.gated = gated;
      this.bytes = bytes;
      this.sequence = sequence;
      this.asked = asked;
    }

    /// Takes the bytes of the next one, if they have room and need not wait longer than its own.
    boolean takes(Batch next) {
      boolean isTaken =
          (next.sequence == 0 || (sequence > 0 && gated.equals(next.gated)))
              && bytes.writableBytes() >= next.bytes.readableBytes();
      if (isTaken) {
        if (next.sequence > 0) {
          dataReplies = DataReplies.joined(dataReplies, next.dataReplies, bytes.readableBytes());
        }
        bytes.writeBytes(next.bytes);
        next.bytes.release();
        sequence = Math.max(sequence, next.sequence);
        asked = Math.max(asked, next.asked);
      }
      return isTaken;
    }
  }

  private static final int FIRST_BYTES = 512;

  /// So many bytes leave before the rest of their place is there.
  private static final int LARGE_BYTES = 1 << 16;

  /// Where more batches wait, small ones are put together, and leave with the last of them.
  private static final int SEPARATE_BATCHES = 64;

  /// Batches of different gates cannot be put together: with so many, the client should wait (I36).
  private static final int BACKLOG_BATCHES = 256;

  /// An error is far longer than most replies, so no more are replaced (I36).
  private static final int MOST_REPLACED_REPLIES = 1 << 16;

  private final ByteBufAllocator allocator;

  private final Sender sender;
  private final WriteCoalescer writes;
  private final ArrayDeque<Waiting> waiting = new ArrayDeque<>(0);
  private final List<Gated> gates = new ArrayList<>(1);
  private Gated current;
  private @Nullable ByteBuf open;
  private @Nullable DataReplies dataReplies; // of the open buffer; only on the node port
  private @Nullable SessionReceipts receipts; // only for another node
  private long neededByOpen;

  private long heldBytes;
  private long askedBytes;
  private int lastBatchBytes = FIRST_BYTES;
  private int lastReplyBytes;
  private boolean isClosed;
  private @Nullable Runnable whenEmpty;
  private @Nullable Runnable whenPassed;

  public Outbox(ByteBufAllocator allocator, ReplyGate gate, Sender sender) {
    this.allocator = allocator;
    this.sender = sender;
    this.writes = new WriteCoalescer(allocator, sender);
    this.current = new Gated(gate);
    gates.add(current);
  }

  /// What waits for the commits of one member.
  private final class Gated implements ReplyGate.Held {
    private final ReplyGate gate;
    private ArrayDeque<Awaited> actions = new ArrayDeque<>(0); // may be shared with other outboxes
    private int ownActions;
    private @Nullable Batch atGate; // the first that has not passed
    private long highestSealed;

    Gated(ReplyGate gate) {
      this.gate = gate;
    }

    boolean holdsData() {
      return atGate != null || ownActions > 0 || (neededByOpen > 0 && equals(current));
    }

    @Override
    public long neededSequence() {
      Batch first = atGate;
      return first == null ? 0 : first.sequence;
    }

    @Override
    public long asked() {
      Batch first = atGate;
      return first == null ? 0 : first.asked;
    }

    /// The gate is open for the first batch that waits there.
    @Override
    public void release() {
      atGate = null;
      for (Waiting each : waiting) {
        if (each instanceof Batch batch && equals(batch.gated) && !passes(batch)) {
          atGate = batch;
          gate.hold(this);
          break;
        }
      }
      sendPassed();
      tellIfPassed();
    }

    private boolean passes(Batch batch) {
      boolean isOpen = gate.isOpen(batch.sequence, batch.asked);
      if (isOpen) {
        batch.sequence = 0;
      }
      return isOpen;
    }
  }

  /// From now on, sequences are those of the member that has this gate. Replies that may leave
  /// already stay in the open buffer, so that a pipeline over several members takes one write.
  public void use(ReplyGate gate) {
    long needed = neededByOpen;
    if (needed > 0) {
      if (current.atGate == null && current.gate.isOpen(needed, current.gate.ask(needed))) {
        current.highestSealed = Math.max(current.highestSealed, needed);
        neededByOpen = 0;
        clearDataReplies();
      } else {
        seal();
      }
    }
    Gated next = find(gate);
    if (next == null) {
      next = new Gated(gate);
      gates.add(next);
    }
    current = next;
  }

  private @Nullable Gated find(ReplyGate gate) {
    for (int i = 0; i < gates.size(); i++) {
      if (gates.get(i).gate.equals(gate)) {
        return gates.get(i);
      }
    }
    return null;
  }

  /// The sequences seen at a gate mean nothing any more: its member has stepped down or stopped.
  /// Nothing may wait there.
  public void forget(ReplyGate gate) {
    Gated gated = find(gate);
    if (current.equals(gated)) {
      current.highestSealed = 0;
    } else if (gated != null) {
      gates.remove(gated);
    }
  }

  /// The buffer to put replies into until the next [#seal].
  public ByteBuf open() {
    ByteBuf buffer = open;
    if (buffer == null) {
      buffer = allocator.directBuffer(lastBatchBytes);
      open = buffer;
    }
    return buffer;
  }

  /// From now on, [#replaceUncommitted] is possible.
  public void noteDataReplies() {
    dataReplies = new DataReplies();
  }

  /// From now on, the standbys get the replies of writes too (ADR 0101).
  public void recordReceipts(SessionReceipts recorded) {
    receipts = recorded;
  }

  /// The request that gets the next reply is about to run, and may write.
  public void beginReceipt() {
    if (receipts != null) {
      receipts.begin();
    }
  }

  /// The next reply is recorded too, although its request has no effect (ADR 0111).
  public void beginReadReceipt() {
    if (receipts != null) {
      receipts.beginRead();
    }
  }

  /// The same for a read whose sender has asked for that.
  void beginRequestedReadReceipt() {
    if (receipts != null) {
      receipts.beginRequestedRead();
    }
  }

  /// The receipt of the request that gets the next reply.
  ///
  /// @param protocol of its reply, 2 or 3
  public Receipt receipt(int protocol) {
    return receipts == null ? Receipt.NONE : receipts.current(protocol);
  }

  /// The next reply also reports a change of the connection's state, so no error may replace it.
  public void keepNextReply() {
    if (dataReplies != null) {
      dataReplies.forbidNext();
    }
  }

  private void clearDataReplies() {
    if (dataReplies != null) {
      dataReplies.clear();
    }
  }

  /// What was put since the last seal depends on this sequence, other than by one of its replies.
  public void need(long sequence) {
    if (dataReplies != null && sequence > 0) {
      dataReplies.forbid();
    }
    if (sequence > neededByOpen) {
      neededByOpen = sequence;
    }
  }

  /// The highest sequence that anything put so far depends on, at the present gate.
  public long highestNeeded() {
    return Math.max(current.highestSealed, neededByOpen);
  }

  /// Bytes that were put since the last seal.
  public int openBytes() {
    ByteBuf buffer = open;
    return buffer == null ? 0 : buffer.readableBytes();
  }

  /// A reply that depends on `sequence` has been put, since [#openBytes] was `bytesBefore`.
  public void replied(int bytesBefore, long sequence) {
    int bytesAfter = openBytes();
    lastReplyBytes = bytesAfter - bytesBefore;
    if (dataReplies != null && sequence > 0) {
      dataReplies.add(bytesBefore, bytesAfter);
    }
    if (receipts != null && !isClosed) { // a later reply may only report the cancellation
      receipts.replied(open == null ? Unpooled.EMPTY_BUFFER : open, bytesBefore, sequence);
    }
    if (sequence > neededByOpen) {
      neededByOpen = sequence;
    }
  }

  /// The size of that reply.
  public int lastReplyBytes() {
    return lastReplyBytes;
  }

  /// Bytes that wait: put and not sent.
  public long heldBytes() {
    return heldBytes + openBytes();
  }

  /// Bytes of requests whose replies others have still to give.
  public long askedBytes() {
    return askedBytes;
  }

  /// Runs an action when a sequence is committed, before a reply leaves that is put later and needs
  /// the same; never if the client is gone by then. Actions run in the order in which they are
  /// given, so their sequences must not fall.
  public void whenCommitted(long sequence, Runnable action) {
    await(
        sequence,
        () -> {
          if (!isClosed) {
            action.run();
          }
        });
  }

  /// The same for an action that concerns other clients, and also runs if this one is gone. It does
  /// not if the frames may have been rolled back, because others then get their sequences.
  public void whenCommittedForOthers(long sequence, Runnable action) {
    ReplyGate gate = current.gate;
    int restarts = gate.restarts();
    await(
        sequence,
        () -> {
          if (!isClosed || gate.restarts() == restarts) {
            action.run();
          }
        });
  }

  private void await(long sequence, Runnable action) {
    ReplyGate gate = current.gate;
    long asked = gate.ask(sequence);
    Awaited awaited = new Awaited(current, sequence, asked, action);
    current.actions.add(awaited);
    current.ownActions++;
    if (gate.isOpen(sequence, asked)) {
      awaited.release();
    } else {
      gate.hold(awaited);
    }
  }

  /// From now on the actions of both outboxes run in one order. Both must stay at the same gate,
  /// and this one must have no action yet.
  public void orderActionsWith(Outbox other) {
    current.actions = other.current.actions;
  }

  private final class Awaited implements ReplyGate.Held {
    private final Gated gated;
    private final long sequence;
    private final long asked;
    private final Runnable action;
    private boolean isOver;

    Awaited(Gated gated, long sequence, long asked, Runnable action) {
      this.gated = gated;
      this.sequence = sequence;
      this.asked = asked;
      this.action = action;
    }

    @Override
    public long neededSequence() {
      return sequence;
    }

    @Override
    public long asked() {
      return asked;
    }

    @Override
    public void release() {
      while (!isOver) { // the commit may have come after the gate looked at earlier ones
        gated.actions.remove().run();
      }
      tellIfEmpty();
      tellIfPassed();
    }

    private void run() {
      isOver = true;
      gated.ownActions--;
      action.run();
    }
  }

  /// Whether anything depends on data and has not passed its gate.
  public boolean holdsData() {
    return current.holdsData() || holdsDataElsewhere();
  }

  /// The same for one gate.
  public boolean holdsData(ReplyGate gate) {
    Gated gated = find(gate);
    return gated != null && gated.holdsData();
  }

  /// The same for all gates but the present one.
  public boolean holdsDataElsewhere() {
    for (int i = 0; i < gates.size(); i++) {
      if (!gates.get(i).equals(current) && gates.get(i).holdsData()) {
        return true;
      }
    }
    return false;
  }

  /// Whether so many batches wait that the client should not change to another gate.
  public boolean isBacklogged() {
    return waiting.size() >= BACKLOG_BATCHES && holdsData();
  }

  /// Runs an action once, when [#holdsData] is false; it must not use the outbox.
  public void whenPassed(Runnable action) {
    whenPassed = action;
    tellIfPassed();
  }

  private void tellIfPassed() {
    Runnable action = whenPassed;
    if (action != null && !holdsData()) {
      whenPassed = null;
      action.run();
    }
  }

  /// Whether what was sent may end within a reply, so that nothing may bypass the rest.
  public boolean mayBeWithinReply() {
    return waiting.peek() instanceof Place place && place.isPartlySent;
  }

  /// Closes the batch: sends it if it may leave, else leaves it to the gate. One without bytes, of
  /// replies that were not wanted, holds back what follows like any other.
  public void seal() {
    ByteBuf buffer = open;
    if (buffer == null) {
      if (neededByOpen == 0) {
        return;
      }
      buffer = Unpooled.EMPTY_BUFFER;
    }
    open = null;
    long needed = neededByOpen;
    neededByOpen = 0;
    Gated gated = current;
    gated.highestSealed = Math.max(gated.highestSealed, needed);
    if (isClosed || (!buffer.isReadable() && needed == 0)) {
      buffer.release();
      return;
    }
    lastBatchBytes =
        Math.clamp(Integer.highestOneBit(buffer.readableBytes()) * 2L, FIRST_BYTES, 1 << 16);
    long asked = gated.gate.ask(needed);
    boolean passes = gated.atGate == null && gated.gate.isOpen(needed, asked);
    if (passes && waiting.isEmpty()) {
      clearDataReplies();
      sender.send(buffer);
    } else {
      Batch batch = new Batch(buffer, gated, passes ? 0 : needed, asked);
      batch.dataReplies = dataReplies == null || passes ? null : dataReplies.runs();
      clearDataReplies();
      hold(batch);
    }
    tellIfPassed();
  }

  /// From now on, larger buffers that are released together also leave in one write.
  void joinWrites() {
    writes.useComposites();
  }

  /// The next batch begins with no more room than this, however large the last one was.
  void expectAtMost(int bytes) {
    lastBatchBytes = Math.min(lastBatchBytes, bytes);
  }

  private void hold(Batch batch) {
    heldBytes += batch.bytes.readableBytes();
    if (waiting.size() >= SEPARATE_BATCHES) {
      joinLast();
    }
    waiting.add(batch);
    Gated gated = batch.gated;
    if (gated.atGate == null && batch.sequence > 0) {
      gated.atGate = batch;
      gated.gate.hold(gated);
    }
  }

  private void joinLast() {
    Waiting last = waiting.removeLast();
    if (!(last instanceof Batch batch
        && waiting.peekLast() instanceof Batch before
        && before.takes(batch))) {
      waiting.add(last);
    }
  }

  /// Sends what has passed the gate, or come from elsewhere, up to the first that has not.
  private void sendPassed() {
    boolean isGone = true;
    for (Waiting first = waiting.peek(); isGone && first != null; first = waiting.peek()) {
      isGone =
          switch (first) {
            case Batch batch -> leaves(batch);
            case Place place -> place.leaves();
          };
    }
    writes.flush();
    tellIfEmpty();
  }

  private void tellIfEmpty() {
    Runnable action = whenEmpty;
    if (action != null
        && waiting.isEmpty()
        && (isClosed || gates.stream().allMatch(each -> each.ownActions == 0))) {
      whenEmpty = null;
      action.run();
    }
  }

  /// Sends bytes behind those before them.
  private void leave(ByteBuf bytes) {
    heldBytes -= bytes.readableBytes();
    writes.add(bytes, heldBytes);
  }

  private boolean leaves(Batch first) {
    if (first.sequence > 0) {
      return false;
    }
    waiting.remove();
    leave(first.bytes);
    return true;
  }

  /// Keeps a place behind all that was put so far, for replies that come from elsewhere.
  public Place reserve() {
    seal();
    Place place = new Place();
    if (isClosed) {
      place.isOver = true;
    } else {
      waiting.add(place);
    }
    return place;
  }

  /// Runs an action once everything put so far has been sent, and none waits for a commit.
  public void whenEmpty(Runnable action) {
    whenEmpty = action;
    tellIfEmpty();
  }

  /// The sealed batches at a gate will never pass it: puts `error` in the place of each of their
  /// replies that depends on data, and lets them leave. If that is not possible for all of them,
  /// they go on waiting.
  public void replaceUncommitted(ReplyGate gate, byte[] error) {
    Gated gated = find(gate);
    if (gated == null || gated.ownActions > 0) {
      return;
    }
    List<Batch> held = new ArrayList<>();
    long replies = 0;
    for (Waiting each : waiting) {
      if (each instanceof Batch batch && gated.equals(batch.gated) && batch.sequence > 0) {
        held.add(batch);
        replies +=
            batch.dataReplies == null ? Integer.MAX_VALUE : DataReplies.count(batch.dataReplies);
      }
    }
    if (replies <= MOST_REPLACED_REPLIES) {
      held.forEach(batch -> replace(batch, error));
      gated.release();
    }
  }

  private void replace(Batch batch, byte[] error) {
    int[] runs = Objects.requireNonNull(batch.dataReplies);
    ByteBuf before = batch.bytes;
    int mostBytes = before.readableBytes() + (int) DataReplies.count(runs) * error.length;
    batch.bytes = allocator.directBuffer(mostBytes);
    DataReplies.replace(before, runs, error, batch.bytes);
    heldBytes += batch.bytes.readableBytes() - before.readableBytes();
    before.release();
    batch.sequence = 0;
  }

  /// Takes nothing more, and drops the first batch that has not passed the gate, with all behind
  /// it. What stands before that leaves still.
  public void end() {
    seal();
    isClosed = true;
    while (gates.stream().anyMatch(each -> each.atGate != null)) {
      dropLast();
    }
  }

  /// The same for one gate. Earlier batches of other gates leave when they are committed.
  public void end(ReplyGate gate) {
    seal();
    isClosed = true;
    Gated gated = find(gate);
    while (gated != null && gated.atGate != null) {
      dropLast();
    }
  }

  /// Drops everything; what is put from now on is dropped too.
  public void close() {
    isClosed = true;
    ByteBuf buffer = open;
    open = null;
    if (buffer != null) {
      buffer.release();
    }
    while (!waiting.isEmpty()) {
      dropLast();
    }
  }

  /// The last request of a closing connection has ended, possibly with a reply after [#close].
  public void endRequests() {
    if (isClosed) {
      close();
    }
    if (receipts != null) {
      receipts.end();
    }
  }

  private void dropLast() {
    switch (waiting.removeLast()) {
      case Batch batch -> {
        heldBytes -= batch.bytes.readableBytes();
        batch.bytes.release();
        if (batch.equals(batch.gated.atGate)) {
          batch.gated.atGate = null;
        }
      }
      case Place place -> place.drop();
    }
  }

  /// Where replies will stand that other nodes give. They are committed there: none waits for the
  /// gate, but for all that stands before them.
  public final class Place implements Waiting {
    private @Nullable ByteBuf replies;
    private int requestBytes;
    private boolean isOver;
    private boolean isPartlySent;

    private Place() {}

    /// Counts bytes of requests until the place is closed.
    public void asks(int bytes) {
      if (!isOver) {
        requestBytes += bytes;
        askedBytes += bytes;
      }
    }

    /// Whether nothing was put behind it yet.
    @SuppressWarnings("ReferenceEquality") // the very place
    public boolean isLast() {
      return !isOver && openBytes() == 0 && waiting.peekLast() == this;
    }

    /// Whether its replies are not wanted any more, or all there.
    public boolean isOver() {
      return isOver;
    }

    /// Puts whole replies, in a buffer that the outbox now owns. They leave when all are there:
    /// what was asked together is answered together, unless it is much.
    public void put(ByteBuf bytes) {
      if (isOver) {
        bytes.release();
        return;
      }
      heldBytes += bytes.readableBytes();
      ByteBuf all = replies == null ? bytes : writes.joined(replies, bytes);
      replies = all;
      if (all.readableBytes() >= LARGE_BYTES && isFirst()) {
        sendPassed();
      }
    }

    /// There are all replies.
    public void close() {
      close(Runnable::run);
    }

    /// The same, but if more waits behind this place, it leaves in a task of `loop`. One read often
    /// completes several places of a pipeline, which then share a write.
    public void close(Executor loop) {
      if (isOver) {
        return;
      }
      isOver = true;
      askedBytes -= requestBytes;
      if (isFirst() && waiting.size() > 1) {
        loop.execute(Outbox.this::sendPassed);
      } else if (isFirst()) {
        sendPassed();
      }
    }

    @SuppressWarnings("ReferenceEquality") // the very place
    private boolean isFirst() {
      return waiting.peek() == this;
    }

    /// It is the first: sends what may leave; false if there is more to come.
    private boolean leaves() {
      ByteBuf bytes = replies;
      if (bytes != null && (isOver || bytes.readableBytes() >= LARGE_BYTES)) {
        replies = null;
        isPartlySent = true;
        leave(bytes);
      }
      if (isOver && isFirst()) {
        waiting.remove();
      }
      return isOver;
    }

    private void drop() {
      askedBytes -= isOver ? 0 : requestBytes;
      isOver = true;
      ByteBuf bytes = replies;
      if (bytes != null) {
        replies = null;
        heldBytes -= bytes.readableBytes();
        bytes.release();
      }
    }
  }
}
