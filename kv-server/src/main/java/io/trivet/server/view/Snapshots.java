package io.trivet.server.view;

import io.trivet.storage.snapshot.Snapshot;
import io.trivet.storage.snapshot.Visitor;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/// The snapshots of one or more shards at one backup point. Each may be open only while it is
/// visited, so that memory does not grow with the number of shards.
@FunctionalInterface
public interface Snapshots {
  /// Visits all, always in the same order.
  void forEach(Visitor<Snapshot> visitor) throws IOException;

  /// Snapshots that are already open.
  static Snapshots of(List<Snapshot> open) {
    return visitor -> {
      for (Snapshot snapshot : open) {
        visitor.visit(snapshot);
      }
    };
  }

  /// Makes snapshots, with the contract of [SaveControl#snapshot].
  @FunctionalInterface
  interface Source {
    CompletionStage<?> take(BooleanSupplier isWanted, Visitor<Snapshots> reader);
  }
}
