package io.trivet.cli.importing;

import io.trivet.cli.ingest.TargetWriter;
import io.trivet.cli.ingest.Words;
import io.trivet.storage.key.Slot;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/// Replays the source's commands that affect whole databases or slots.
///
/// Threads: one.
final class BulkCommands {
  private final TargetWriter writer;
  private final Target target;
  private final Replay.Scope scope;
  private final Replay.Witness witness;

  /// Whether one transaction of the target can hold such a command and the bookmark.
  private final boolean isOneToOne;

  BulkCommands(TargetWriter writer, Target target, Replay.Scope scope, Replay.Witness witness) {
    this.writer = writer;
    this.target = target;
    this.scope = scope;
    this.witness = witness;
    isOneToOne = !target.shards().isCluster() && scope.slots() == null;
  }

  /// @param database the selected one, in the target's numbering
  /// @throws NumberFormatException if the request is malformed
  void execute(int database, Request request) throws IOException {
    switch (request.name()) {
      case "FLUSHALL" -> flush(request, target.databases());
      case "FLUSHDB" -> {
        if (database < target.shards().databases()) {
          flush(request, List.of(database));
        }
      }
      case "SWAPDB" -> swap(database < target.shards().databases() ? database : 0, request);
      default -> {
        BitSet slots = slots(request);
        begin(request);
        deleteByKey(_ -> true, key -> slots.get(Slot.of(key.array())));
      }
    }
  }

  private void flush(Request request, List<Integer> databases) throws IOException {
    begin(request);
    if (!isOneToOne) {
      deleteByKey(databases::contains, _ -> true);
    } else if (request.name().equals("FLUSHALL") && target.map().isAll()) {
      writer.acrossDatabases(0, request.words());
    } else {
      for (int database : databases) {
        writer.acrossDatabases(database, Words.of("FLUSHDB"));
      }
    }
  }

  private void swap(int selected, Request request) throws IOException {
    int first = target.map().toTarget(request.number(1));
    int second = target.map().toTarget(request.number(2));
    if (first == second) {
      return; // the same database, or two excluded ones
    }
    begin(request);
    if (isOneToOne && Math.max(first, second) < target.shards().databases()) {
      writer.acrossDatabases(selected, Words.of("SWAPDB", first, second));
    } else if (!witness.compares()) {
      String why = isOneToOne ? "one of its databases is not imported" : "the target is a cluster";
      writer.reject(0, Bytes.EMPTY, "SWAPDB: " + why + ". Import an RDB file instead");
    }
  }

  /// Redis logs `TRIMSLOTS RANGES count first last ...`, and Valkey `CLUSTER FLUSHSLOT slot`.
  private static BitSet slots(Request request) {
    BitSet slots = new BitSet();
    if (request.name().equals("CLUSTER")) {
      slots.set(slot(request, 2));
    } else {
      for (int at = 3; at + 1 < request.size(); at += 2) {
        slots.set(slot(request, at), Math.max(slot(request, at), slot(request, at + 1) + 1));
      }
    }
    return slots;
  }

  private static int slot(Request request, int index) {
    return Math.clamp(request.number(index), 0, Slot.COUNT);
  }

  private void begin(Request request) throws IOException {
    if (target.isShared()) {
      throw Target.wouldDeleteOwnData(request.name());
    }
    witness.wroteAll();
  }

  /// Keeps the bookmarks, and the keys that other nodes of the source have sent.
  private void deleteByKey(IntPredicate databases, Predicate<Bytes> keys) throws IOException {
    if (writer.hasAnyPassed()) {
      return;
    }
    writer.catchUp();
    target.scan((database, found) -> {
      List<Bytes> deleted = found.stream().filter(keys.and(scope::has)).toList();
      if (!deleted.isEmpty() && databases.test(database)) {
        target.order(database, Words.of("UNLINK", deleted));
      }
    });
  }
}
