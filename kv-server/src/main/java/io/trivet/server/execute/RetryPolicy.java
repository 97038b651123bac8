package io.trivet.server.execute;

import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.keyspace.NoRoomException;
import org.jspecify.annotations.Nullable;

/// Decides whether an aborted request runs again, and for how much memory it waits first (ADR
/// 0108). Event loops, blocked clients, workers and branches differ only in how they wait.
///
/// An attempt learns its need only as far as it gets, and its rollback frees what it had taken.
/// Waiting for just the reported need could therefore repeat forever, so each wait asks for more.
///
/// @param memoryWaits how many attempts have lacked memory
/// @param bytesToAwait the free memory to wait for after an [Abort.NoRoom]
/// @param lastingMisses consecutive cold misses of lasting transactions, which read the disk
///   themselves and so miss only for lack of memory
public record RetryPolicy(int memoryWaits, long bytesToAwait, int lastingMisses) {
  /// The state before the first attempt.
  public static final RetryPolicy INITIAL = new RetryPolicy(0, 0, 0);

  /// The number of `lastingMisses` at which a request is refused.
  public static final int MAX_LASTING_MISSES = 16;

  /// Enough for the smallest need to grow to gigabytes. A wait that fails ends a request earlier.
  static final int MAX_MEMORY_WAITS = 32;

  /// So many waits for one command's need grow slowly: other clients may have taken the room.
  private static final int CONTENDED_WAITS = 4;

  private static final long MIN_GROWTH_BYTES = 16 << 10;

  /// The pages that a lasting transaction reads take about this much, and a quarter of its need.
  private static final long PAGE_BYTES = 512 << 10;

  /// The state after one more aborted attempt.
  public RetryPolicy after(Abort abort, boolean wasLasting) {
    return switch (abort) {
      case Abort.NoRoom(NoRoomException need) ->
          new RetryPolicy(memoryWaits + 1, nextBytes(need, wasLasting), lastingMisses);
      case Abort.Cold(ColdMissException miss) ->
          new RetryPolicy(
              memoryWaits, bytesToAwait, wasLasting && !miss.beginsStep() ? lastingMisses + 1 : 0);
      default -> this;
    };
  }

  private long nextBytes(NoRoomException need, boolean wasLasting) {
    long needed = wasLasting ? need.bytes() + need.bytes() / 4 + PAGE_BYTES : need.bytes();
    if (memoryWaits == 0) {
      return needed;
    }
    boolean growsSlowly = memoryWaits < CONTENDED_WAITS && !need.endsTransaction();
    long growth = Math.max(MIN_GROWTH_BYTES, bytesToAwait / (growsSlowly ? 6 : 2));
    return Math.max(needed, bytesToAwait + growth);
  }

  /// Whether to wait for memory before loading what was missed. Another request may fill memory for
  /// a moment, and all attempts would be used up meanwhile.
  public boolean waitsBeforeLoad(ColdMissException miss) {
    return lastingMisses == MAX_LASTING_MISSES / 2 && miss.passingBytes() > 0;
  }

  /// Why the request must not run again, or null.
  public @Nullable CommandError refusal() {
    return memoryWaits > MAX_MEMORY_WAITS || lastingMisses >= MAX_LASTING_MISSES
        ? new CommandError(ErrorText.OUT_OF_MEMORY)
        : null;
  }
}
