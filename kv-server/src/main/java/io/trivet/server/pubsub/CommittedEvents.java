package io.trivet.server.pubsub;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.trivet.server.commit.CommitWatermark;
import io.trivet.server.commit.ReplyGate;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/// Holds the keyspace events of a cluster's member until they are committed (I21): the clients of
/// other members and nodes know nothing of its log. They leave in the order in which they came.
///
/// Threads: any holds; one event loop waits at the gate and delivers.
public final class CommittedEvents {

  /// With more of all messages under way events are lost. Writers wait long before that.
  private static final long MOST_BYTES = 128 << 20;

  private final Channels channels;
  private final Executor loop;
  private final ReplyGate gate;
  private final BooleanSupplier isPrimary;

  @GuardedBy("this")
  private final ArrayDeque<Batch> batches = new ArrayDeque<>();

  /// @param isPrimary false from before [#drop] is called
  public CommittedEvents(
      Channels channels, Executor loop, CommitWatermark watermark, BooleanSupplier isPrimary) {
    this.channels = channels;
    this.loop = loop;
    this.gate = new ReplyGate(loop, watermark);
    this.isPrimary = isPrimary;
  }

  /// Takes the messages of a transaction; false if there is no room for them.
  synchronized boolean hold(List<Publication> publications, long bytes, long sequence) {
    if (channels.pendingBytes(true) > MOST_BYTES) {
      return false;
    }
    if (isPrimary.getAsBoolean()) {
      channels.transit().add(bytes);
      batches.add(new Batch(publications, bytes, sequence));
      if (batches.size() == 1) {
        loop.execute(this::deliver);
      }
    }
    return true;
  }

  /// The member is primary no more. What it has not committed may be taken back, and its sequences
  /// given to other frames.
  public synchronized void drop() {
    batches.forEach(batch -> channels.transit().add(-batch.bytes));
    batches.clear();
  }

  /// Sends on what is committed, and waits at the gate for the rest.
  private synchronized void deliver() {
    for (Batch first = batches.peek(); first != null; first = batches.peek()) {
      if (!gate.isOpen(first.sequence, first.asked)) {
        gate.hold(first);
        return;
      }
      batches.remove();
      first.publications.forEach(publication -> publication.post(0));
      channels.transit().add(-first.bytes);
    }
  }

  /// The messages of one transaction.
  private final class Batch implements ReplyGate.Held {
    private final List<Publication> publications;
    private final long bytes;
    private final long sequence;
    private final long asked;

    Batch(List<Publication> publications, long bytes, long sequence) {
      this.publications = publications;
      this.bytes = bytes;
      this.sequence = sequence;
      this.asked = gate.ask(sequence);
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
      deliver();
    }
  }
}
