package io.trivet.storage.upkeep;

import io.trivet.storage.cold.ReadRoom;

/// Memory for what a standby applies. It waits for room as the primary's commands did, but a frame
/// cannot be refused: after a wait in vain nobody waits until there has been room again.
///
/// Threads: any.
public final class StandbyRoom implements ReadRoom {
  private final Evictor evictor;
  private volatile boolean isStarted;
  private volatile boolean isInVain;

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
      isInVain = false;
    } else if (isStarted && !isInVain) {
      isInVain = !evictor.awaitRoomToRead(true);
    }
    evictor.read(isCollection).add(bytes);
  }

  @Override
  public void giveBack(long bytes, boolean isCollection) {
    evictor.giveBack(bytes, isCollection);
  }
}
