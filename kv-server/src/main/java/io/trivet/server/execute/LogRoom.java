package io.trivet.server.execute;

import io.trivet.server.thread.RootTask;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.function.LongPredicate;

/// Who waits for room in the log: a full log stops the reading of sockets, it never drops (I36).
///
/// Threads: any. Bounded by the number of connections.
public final class LogRoom {

  /// How often the disk is looked at while clients wait.
  private static final int LOOK_MS = 100;

  private final IntPredicate hasRoom;
  private final AtomicBoolean isLookDue = new AtomicBoolean();
  private final BooleanSupplier isDiskShort;
  private final BooleanSupplier isReserveHalfUsed;
  private final BooleanSupplier isDiskExhausted;
  private final LongPredicate setAside;
  private final LongAdder stalls = new LongAdder();
  private final ConcurrentLinkedQueue<Client> waiting = new ConcurrentLinkedQueue<>();

  /// `hasRoom` tells whether a frame of so many bytes fits; after a no, [#available] is called when
  /// it is worth asking again. `isDiskShort` tells whether new data is refused, `isReserveHalfUsed`
  /// whether it is even after a removal, and `isDiskExhausted` whether removals are too.
  public LogRoom(
      IntPredicate hasRoom,
      BooleanSupplier isDiskShort,
      BooleanSupplier isReserveHalfUsed,
      BooleanSupplier isDiskExhausted,
      LongPredicate setAside) {
    this.isReserveHalfUsed = isReserveHalfUsed;
    this.isDiskExhausted = isDiskExhausted;
    this.setAside = setAside;
    this.hasRoom = hasRoom;
    this.isDiskShort = isDiskShort;
  }

  /// True if the disk is so full that a write is refused now, before it is done, rather than
  /// accepted and then stuck.
  public boolean isDiskShort() {
    return isDiskShort.getAsBoolean();
  }

  /// Whether a write is refused for lack of disk space.
  ///
  /// @param drains see [DrainRule]
  public boolean refuses(boolean drains) {
    return (drains ? isDiskExhausted : isDiskShort).getAsBoolean();
  }

  /// Whether writes that [only drain][DrainRule#onlyDrains] are refused for what they have added.
  public boolean refusesAdditions(DrainRule writes) {
    return writes.hasAdded() && isReserveHalfUsed.getAsBoolean();
  }

  /// See [io.trivet.storage.upkeep.DiskReserve#setAside].
  public boolean setAside(long bytes) {
    return setAside.test(bytes);
  }

  /// Whether a frame of so many bytes fits now.
  public boolean isFor(int bytes) {
    return hasRoom.test(bytes);
  }

  /// True if there is room; else the client is resumed when there may be, or the disk is short.
  public boolean claim(int bytes, Client client) {
    if (hasRoom.test(bytes)) {
      return true;
    }
    stalls.increment();
    waiting.add(client);
    if (hasRoom.test(bytes) && waiting.remove(client)) { // it came in between
      return true;
    }
    lookLater(client.loop());
    return false;
  }

  private void lookLater(ScheduledExecutorService loop) {
    if (isLookDue.compareAndSet(false, true)) {
      var _ = loop.schedule(RootTask.of(() -> look(loop)), LOOK_MS, TimeUnit.MILLISECONDS);
    }
  }

  /// On a full disk no room comes: those who wait ask again, to be refused or to read.
  private void look(ScheduledExecutorService loop) {
    isLookDue.set(false);
    if (isDiskShort()) {
      available();
    } else if (!waiting.isEmpty()) {
      lookLater(loop);
    }
  }

  /// How often a client had to wait.
  public long stalls() {
    return stalls.sum();
  }

  /// There is room again.
  public void available() {
    for (Client client = waiting.poll(); client != null; client = waiting.poll()) {
      client.onLoop(client::retry);
    }
  }
}
