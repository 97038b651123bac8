package io.trivet.server.execute;

import io.trivet.server.bytes.Int64Text;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.EntryHandler;
import io.trivet.server.command.KeyPositions;
import io.trivet.server.resp.Request;
import io.trivet.server.session.Transaction;
import io.trivet.storage.value.Bytes;
import java.util.List;
import java.util.stream.IntStream;

/// Collects the keys of queued commands, each in the database that it will be looked for in, by the
/// number that this has now: SELECT and SWAPDB change it for those behind them, MOVE and COPY name
/// another one for their target.
///
/// Threads: whichever thread executes the transaction.
public final class QueuedKeys {

  private final KeyLocks locks;
  private final KeyPositions positions = new KeyPositions();
  private final int databases;
  private int database;

  /// By the number that a database will have, the one that it has now; empty while all keep theirs.
  private int[] numbers = {};

  public QueuedKeys(KeyLocks locks, int databases, int database) {
    this.locks = locks;
    this.databases = databases;
    this.database = database;
  }

  public void add(Transaction.Queued queued) {
    Request request = queued.request();
    CommandSpec spec = queued.spec();
    if (spec.hasKeys() && spec.keys(request, positions)) {
      if (spec.handler() instanceof EntryHandler.OfExpiry) {
        locks.addForExpiry(numberNow(database), request.word(positions.word(0)));
      } else {
        locks.add(
            request, positions, numberNow(database), CommandTraits.needsValues(spec, request));
      }
    }
    int word = spec.databaseWord(request);
    if (word >= 0 && spec.selectsDatabase()) {
      database = number(request.word(word));
    } else if (word >= 0) {
      Bytes target = request.word(positions.word(positions.count() - 1));
      locks.add(numberNow(number(request.word(word))), target, false);
    }
    exchange(spec.exchangedDatabases(request));
  }

  private void exchange(List<Bytes> pair) {
    if (!pair.isEmpty() && isNumber(pair.getFirst()) && isNumber(pair.getLast())) {
      if (numbers.length == 0) {
        numbers = IntStream.range(0, databases).toArray();
      }
      int one = number(pair.getFirst());
      int other = number(pair.getLast());
      int before = numbers[one];
      numbers[one] = numbers[other];
      numbers[other] = before;
    }
  }

  private int numberNow(int number) {
    return numbers.length == 0 ? number : numbers[number];
  }

  /// The database of this number; if there is none, the command will say so.
  private int number(Bytes text) {
    return isNumber(text) ? (int) Int64Text.parse(text) : database;
  }

  private boolean isNumber(Bytes text) {
    long number = Int64Text.isInt64(text) ? Int64Text.parse(text) : -1;
    return number >= 0 && number < databases;
  }
}
