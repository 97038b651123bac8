package io.trivet.server.execute;

import io.trivet.server.command.Call;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.KeyPositions;
import io.trivet.server.resp.Request;
import io.trivet.server.session.KeySlot;
import io.trivet.server.session.Transaction;
import io.trivet.storage.key.PlacementRules;
import io.trivet.storage.txn.KeyspaceTxn;
import org.jspecify.annotations.Nullable;

/// What is needed to look at one command of an [Attempt], and is used again for the next. An event
/// loop keeps one for all its scripts.
///
/// Threads: the attempt's.
public final class Scratch {
  private final KeyLocks locks = new KeyLocks(PlacementRules.NONE);
  private final KeyPositions positions = new KeyPositions();
  private final KeySlot keySlot = new KeySlot();
  private @Nullable Call alone;
  private @Nullable Call called;

  KeyPositions positions() {
    return positions;
  }

  /// The object that [#keys] returns, emptied.
  public KeyLocks noKeys(KeyspaceTxn txn) {
    locks.clear(txn.keyspace().rules());
    return locks;
  }

  KeySlot keySlot() {
    return keySlot;
  }

  /// The call of a client's command; good until the next.
  Call parseAlone(CommandSpec spec, Request request, int database) {
    alone = parse(alone, spec, request, database);
    return alone;
  }

  /// The call of a script's command; good until the next.
  Call parseCalled(CommandSpec spec, Request request, int database) {
    called = parse(called, spec, request, database);
    return called;
  }

  private static Call parse(@Nullable Call used, CommandSpec spec, Request request, int database) {
    if (used == null) {
      return spec.parse(request, database);
    }
    used.reuse(spec, request, database);
    return used;
  }

  /// The keys of a call in the transaction's database; good until the next. Of a single one only
  /// the slot is noted: a command meets it before its first change anyway, and a script is taken
  /// back.
  public KeyLocks keys(Call call, KeyspaceTxn txn) {
    CommandSpec spec = call.spec();
    locks.clear(txn.keyspace().rules());
    if (spec.databaseWord(call.request()) >= 0) {
      new QueuedKeys(locks, txn.keyspace().databaseCount(), txn.database())
          .add(new Transaction.Queued(spec, call.request()));
    } else if (spec.hasKeys()) {
      spec.keys(call, positions);
      if (positions.count() == 1) {
        locks.addSlot(KeySlot.of(call.request(), positions.word(0), txn.keyspace().rules()));
      } else {
        locks.add(
            call.request(),
            positions,
            txn.database(),
            CommandTraits.needsValues(spec, call.request()));
      }
    }
    return locks;
  }
}
