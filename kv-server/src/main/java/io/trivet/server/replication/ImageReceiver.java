package io.trivet.server.replication;

import io.netty.buffer.ByteBuf;
import io.trivet.raft.PeerVersions;
import io.trivet.server.replication.ImageTarget.Missing;
import io.trivet.server.replication.LinkMessage.Chunk;
import io.trivet.server.replication.LinkMessage.ImageRequest;
import io.trivet.server.replication.LinkMessage.ImageWanted;
import io.trivet.server.replication.LinkMessage.SpoolWanted;
import io.trivet.server.replication.LinkMessage.Spooled;
import io.trivet.server.replication.LinkMessage.TransferWanted;
import io.trivet.storage.disk.DiskFullException;
import io.trivet.storage.image.LogSpool;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Gets an image from the primary while it is this transfer's turn on the node, and spools the log
/// that follows the image.
///
/// It keeps a few requests open, and makes another when one is written; so the network and both
/// disks work at the same time, and the chunks in memory are bounded. Spooled frames are bounded by
/// the link's window, and the parts of a larger frame by pausing the reads.
///
/// Threads: the event loop of its connection; the target and its spool are used on the blocking
/// executor, one call after the other.
final class ImageReceiver {
  private static final Logger LOG = LoggerFactory.getLogger(ImageReceiver.class);
  private static final int REQUEST_BYTES = 1 << 21;
  private static final long MAX_QUEUED_BYTES = 32 << 20;

  private final LinkChannel link;
  private final int epoch;
  private final long session;
  private final boolean isPipelined;
  private final StandbyCopy copy;
  private final TransferQueue.Ticket ticket;
  private final Executor blocking;
  private final Runnable complete;
  private final Consumer<String> failed;
  private final TransferMeter meter = new TransferMeter();
  private final Deque<Missing> unasked = new ArrayDeque<>();
  private final Deque<Missing> asked = new ArrayDeque<>(); // and not yet received
  private int unwrittenRequests;
  private long queuedBytes;
  private @Nullable UUID unsent; // the partial image, until the primary is asked
  private boolean isOffered;
  private boolean isSpooling;
  private boolean isClosed;
  private @Nullable ImageTarget target; // the blocking executor's, as the next two
  private @Nullable LogSpool spool;
  private boolean isOver; // complete or failed: what is on its way is dropped

  /// Enters the node's queue.
  ///
  /// @param version the peer version of the session
  /// @param complete told when the target has the whole image, on the event loop
  /// @param failed told why it never will, on the event loop
  ImageReceiver(
      LinkChannel link,
      int epoch,
      long session,
      int version,
      StandbyCopy copy,
      Transfers transfers,
      Executor blocking,
      Runnable complete,
      Consumer<String> failed) {
    this.link = link;
    this.epoch = epoch;
    this.session = session;
    this.isPipelined = version >= PeerVersions.WITH_RECOVERY;
    this.copy = copy;
    // A primary that is not told the priority takes the transfer for a repair.
    this.ticket = transfers.inbound().enter(!isPipelined || copy.isRepair());
    this.blocking = blocking;
    this.complete = complete;
    this.failed = failed;
  }

  /// Asks for an image as soon as it is this transfer's turn.
  void begin(UUID partial) {
    unsent = partial;
    tick();
  }

  /// How far it is. Any thread.
  TransferProgress progress() {
    return meter.progress(!ticket.hasTurn(), nowNs());
  }

  /// An image is offered.
  void offered(Bytes manifest) throws MalformedMessageException {
    if (isOffered || unsent != null) {
      throw new MalformedMessageException("an unexpected offer of a full resync");
    }
    isOffered = true;
    onDisk(() -> {
      ImageTarget opened = copy.image(manifest);
      target = opened;
      List<Missing> missing = opened.missing();
      long totalBytes = opened.totalBytes();
      spool = isPipelined && !missing.isEmpty() ? opened.spool() : null;
      SpoolWanted wanted =
          spool == null ? null : new SpoolWanted(epoch, session, spool.durableSequence());
      return () -> opened(missing, totalBytes, wanted);
    });
  }

  /// Takes a chunk, whose payload stays the caller's.
  void take(Chunk chunk) throws MalformedMessageException {
    Missing left = asked.poll();
    int bytes = chunk.bytes().readableBytes();
    if (left == null
        || left.file() != chunk.file()
        || left.offset() != chunk.offset()
        || left.bytes() < bytes) {
      throw new MalformedMessageException(
          "a chunk of file " + chunk.file() + " at " + chunk.offset() + " where not asked");
    }
    boolean endsRequest = left.bytes() == bytes;
    if (!endsRequest) {
      asked.addFirst(after(left, bytes));
    }
    store(
        chunk.bytes(),
        () -> {
          write(chunk);
          return () -> written(bytes, endsRequest);
        });
  }

  /// Takes bytes of the log, which stay the caller's.
  ///
  /// @param sequence the position of the first in the log
  /// @param endsFrame whether the last is the last of a frame
  void spool(long sequence, ByteBuf bytes, boolean endsFrame) throws MalformedMessageException {
    if (!isSpooling) {
      throw new MalformedMessageException("frames without a spool");
    }
    store(bytes, () -> append(sequence, bytes, endsFrame));
  }

  /// Leaves the queue and lets the target go; what it has stays for the next connection.
  void close() {
    if (!isClosed) {
      isClosed = true;
      ticket.close();
      link.channel().config().setAutoRead(true);
      onDisk(() -> {
        ImageTarget open = target;
        target = null;
        if (open != null) {
          open.close();
        }
        return () -> {};
      });
    }
  }

  private void tick() {
    if (isClosed) {
      return;
    }
    if (!ticket.isRepair() && copy.isRepair()) { // both queues must know
      failed.accept("the group has lost a copy; the full resync resumes as a repair");
      return;
    }
    UUID partial = unsent;
    if (partial != null && ticket.hasTurn()) {
      unsent = null;
      link.send(
          isPipelined
              ? new TransferWanted(epoch, session, partial, ticket.isRepair())
              : new ImageWanted(epoch, session, partial));
    }
    meter.add(0, nowNs());
    ask();
    link.after(ImageSender.TICK_MS, this::tick);
  }

  private void opened(List<Missing> missing, long totalBytes, @Nullable SpoolWanted wanted) {
    meter.begin(totalBytes - missing.stream().mapToLong(Missing::bytes).sum(), totalBytes, nowNs());
    if (wanted != null) {
      isSpooling = true;
      link.send(wanted);
    }
    unasked.addAll(missing);
    proceed();
  }

  private void written(int bytes, boolean endsRequest) {
    meter.add(bytes, nowNs());
    if (endsRequest) {
      unwrittenRequests--;
      proceed();
    }
  }

  private void proceed() {
    ask();
    if (unasked.isEmpty() && unwrittenRequests == 0) {
      onDisk(() -> {
        if (isOver) {
          return () -> {};
        }
        isOver = true;
        Objects.requireNonNull(target, "target").complete();
        return complete;
      });
    }
  }

  private void ask() {
    int most = isPipelined ? ImageSender.MAX_REQUESTS : 1;
    while (!unasked.isEmpty() && unwrittenRequests < most && ticket.hasTurn()) {
      Missing next = unasked.remove();
      int bytes = (int) Math.min(next.bytes(), REQUEST_BYTES);
      if (bytes < next.bytes()) {
        unasked.addFirst(after(next, bytes));
      }
      asked.add(new Missing(next.file(), next.offset(), bytes));
      unwrittenRequests++;
      link.send(new ImageRequest(epoch, session, next.file(), next.offset(), bytes));
    }
  }

  private static Missing after(Missing range, int bytes) {
    return new Missing(range.file(), range.offset() + bytes, range.bytes() - bytes);
  }

  /// Threads: the blocking executor, as the next.
  private void write(Chunk chunk) throws IOException {
    if (LinkCodec.sum(chunk.bytes()) != chunk.crc()) {
      throw new IOException("wrong checksum of file " + chunk.file() + " at " + chunk.offset());
    }
    Objects.requireNonNull(target, "target")
        .write(chunk.file(), chunk.offset(), chunk.bytes().nioBuffer());
  }

  private Runnable append(long sequence, ByteBuf bytes, boolean endsFrame) throws IOException {
    LogSpool open = spool;
    if (open == null) {
      return () -> {};
    }
    open.append(sequence, bytes.nioBuffer(), endsFrame);
    if (open.isFull()) {
      spool = null;
      LOG.warn(
          "no disk space to spool the WAL during a full resync; the primary has to keep it, and"
              + " restarts the resync if it cannot. Free disk space on this node sequence={}",
          sequence);
    }
    Spooled report = new Spooled(epoch, session, open.writtenSequence(), open.durableSequence());
    return () -> link.send(report);
  }

  /// Runs a step that stores a payload, which is retained until then.
  private void store(ByteBuf payload, DiskStep step) {
    int bytes = payload.readableBytes();
    queued(bytes);
    payload.retain();
    DiskStep releasing =
        () -> {
          try {
            Runnable then = isOver ? () -> {} : step.run();
            return () -> {
              queued(-bytes);
              then.run();
            };
          } finally {
            payload.release();
          }
        };
    if (!onDisk(releasing)) {
      payload.release();
    }
  }

  private void queued(int bytes) {
    queuedBytes += bytes;
    link.channel().config().setAutoRead(queuedBytes <= MAX_QUEUED_BYTES);
  }

  /// Runs a step on the blocking executor, and what it returns on the event loop unless this is
  /// closed by then.
  ///
  /// @return false if the step will never run
  private boolean onDisk(DiskStep step) {
    try {
      blocking.execute(() -> {
        Runnable then = run(step);
        link.loop().execute(() -> unlessClosed(then));
      });
      return true;
    } catch (RejectedExecutionException e) {
      failed.accept("the disk writer has stopped");
      return false;
    }
  }

  private Runnable run(DiskStep step) {
    try {
      return step.run();
    } catch (DiskFullException e) {
      isOver = true;
      LOG.warn("full resync failed epoch={} session={} reason={}", epoch, session, e.getMessage());
      return () ->
          link.after(
              ImageSender.NO_SPACE_PAUSE_MS,
              () -> failed.accept("no disk space for a full resync"));
    } catch (IOException | RuntimeException e) {
      isOver = true;
      LOG.warn("full resync failed epoch={} session={}", epoch, session, e);
      return () -> failed.accept("the full resync failed: " + e.getMessage());
    }
  }

  private void unlessClosed(Runnable task) {
    if (!isClosed) {
      task.run();
    }
  }

  private long nowNs() {
    return link.clock().monotonicNs();
  }

  /// Work on the disk that tells what is to be done with what it found.
  private interface DiskStep {
    Runnable run() throws IOException;
  }
}
