package io.trivet.storage.cold;

/// How many threads may read from the checkpoint store at one time.
///
/// @param usual while reads need only a processor, because a cache has their blocks
/// @param most while reads wait for the disk
public record ReaderThreads(int usual, int most) {

  private static final ReaderThreads LEAST_FOR_REPLAY = new ReaderThreads(2, 8);

  public ReaderThreads {
    if (usual < 1 || most < usual) {
      throw new IllegalArgumentException(usual + " to " + most + " reader threads");
    }
  }

  /// So many, however long reads take.
  public static ReaderThreads fixed(int count) {
    return new ReaderThreads(count, count);
  }

  /// For recovery and a standby, which can do nothing else until their keys are read.
  public ReaderThreads forReplay() {
    return new ReaderThreads(
        Math.max(LEAST_FOR_REPLAY.usual, usual), Math.max(LEAST_FOR_REPLAY.most, most));
  }
}
