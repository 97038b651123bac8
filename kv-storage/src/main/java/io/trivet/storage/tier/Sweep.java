package io.trivet.storage.tier;

import io.trivet.storage.pack.Pack;
import io.trivet.storage.pack.PackId;
import io.trivet.storage.pack.Stub;
import io.trivet.storage.pack.TieredRows;
import io.trivet.storage.store.StoreException;
import java.io.IOException;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Moves a copy's least recently used values out, continuing where it last stopped.
///
/// Threads: the copy's tiering thread.
final class Sweep {
  private final TieredRows rows;
  private final RowChoice choice;
  private final References references;
  private final StubWriter stubs;
  private final Transfers transfers;
  private final Predicate<PackId> isMissing;
  private final RowWalk walk;
  private Pack pack = new Pack();
  private boolean isPackShareable;
  private boolean isPackDue;

  /// A reason to end a sweep before its goal.
  @FunctionalInterface
  interface Interruption {
    boolean isDue() throws IOException;
  }

  /// @param isMissing whether the store lacks a pack, so that a cached value is the last copy
  Sweep(
      RowChoice choice,
      References references,
      StubWriter stubs,
      Transfers transfers,
      Predicate<PackId> isMissing) {
    this.isMissing = isMissing;
    this.rows = choice.rows();
    this.choice = choice;
    this.references = references;
    this.stubs = stubs;
    this.transfers = transfers;
    this.walk = new RowWalk(rows.local());
  }

  /// Frees about so many bytes, if rows of at most this use have them; returns false if they had
  /// too few.
  ///
  /// @param uploadsAll false to leave the rows that another copy is about to upload
  /// @param interruption is asked after each pack
  boolean free(long bytes, RowChoice.Use limit, boolean uploadsAll, Interruption interruption)
      throws IOException {
    long goal = stubs.freedBytes() + bytes;
    BooleanSupplier hasSeenAll = walk.fullCircle();
    pack = new Pack();
    try (PackPipeline uploads = new PackPipeline(transfers, (_, content) -> link(content))) {
      while (stubs.freedBytes() < goal && !hasSeenAll.getAsBoolean()) {
        transfers.requireRunning();
        int lap = walk.laps();
        isPackDue = false;
        try {
          walk.step((key, row) ->
              stubs.freedBytes() < goal
                  && !hasSeenAll.getAsBoolean()
                  && take(key, row, limit, uploadsAll));
        } finally {
          stubs.write();
        }
        if (isPackDue || walk.laps() != lap) {
          upload(uploads);
          if (interruption.isDue()) {
            uploads.drain();
            return true;
          }
        }
        if (stubs.freedBytes() + uploads.uploadingBytes() >= goal) {
          uploads.drain();
        }
      }
      upload(uploads);
      uploads.drain();
    }
    return stubs.freedBytes() >= goal;
  }

  private boolean take(byte[] key, byte[] row, RowChoice.Use limit, boolean uploadsAll)
      throws StoreException {
    Stub stub = rows.catalog().stubIn(row);
    boolean isShareable = RowChoice.isShareable(key);
    boolean mayMove =
        stub == null
            ? RowChoice.mayMove(key, row) && (uploadsAll || !isShareable)
            : stub.isCachedIn(row) && !isMissing.test(stub.pack());
    if (!mayMove || choice.use(key).compareTo(limit) > 0) {
      return true;
    }
    if (stub != null) {
      stubs.replace(key, row, rows.catalog().remoteRow(key, row, stub));
      return true;
    }
    isPackDue = pack.isFull() || (!pack.isEmpty() && isShareable != isPackShareable);
    if (!isPackDue) {
      isPackShareable = isShareable;
      pack.add(key, row);
    }
    return !isPackDue;
  }

  private void upload(PackPipeline uploads) throws IOException {
    if (pack.isEmpty()) {
      return;
    }
    if (references.isSeriesFull()) {
      uploads.drain(); // the next list must name their packs (O4)
    }
    byte[] content = pack.finish();
    uploads.upload(references.nameFor(content, isPackShareable), content);
  }

  private void link(PackPipeline.@Nullable Content content) throws StoreException {
    stubs.link(Objects.requireNonNull(content), UnaryOperator.identity(), _ -> false);
  }
}
