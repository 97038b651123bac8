package io.trivet.storage.upkeep;

import io.trivet.storage.cold.ReadRoom;

/// Memory for what a standby applies. It waits for room as the primary's commands did, but a frame
/// cannot be refused. After a failed wait, the next one comes only when there has been room again,
/// or when memory has grown further on a full machine. Otherwise memory that no checkpoint frees
/// would delay every frame.
///
/// Threads: any.
public final class StandbyRoom implements ReadRoom {
  private static final long NONE = -1;

  private final Evictor evictor;
  private volatile boolean isStarted;

  /// The least memory in use since a failed wait, or [#NONE].
  private volatile long failedAtBytes = NONE;

  public StandbyRoom(Evictor evictor) {
    this.evictor = evictor;
  }

  /// The housekeeping has a thread that makes room; before, nobody waits.
  public void start() {
    isStarted = true;
  }

  @Override
  public void beginLarge() {} // nobody waits for ever

  @Override
  public void endLarge() {}

  @Override
  public void goOn() {
    take(0, true);
  }

  @Override
  public void take(long bytes, boolean isCollection) {
    if (evictor.hasRoomToRead()) {
      failedAtBytes = NONE;
    } else if (isStarted && shouldWait()) {
      failedAtBytes =
          evictor.awaitRoomToRead(MemoryWaits.Kind.REPLAY) ? NONE : evictor.presentBytes();
    } else {
      failedAtBytes = Math.min(failedAtBytes, evictor.presentBytes());
    }
    evictor.read(isCollection).add(bytes);
  }

  private boolean shouldWait() {
    long before = failedAtBytes;
    return before == NONE
        || (evictor.isMachineFull()
            && evictor.presentBytes() - before >= evictor.machineSlackBytes());
  }

  @Override
  public void giveBack(long bytes, boolean isCollection) {
    evictor.giveBack(bytes, isCollection);
  }
}
