package io.trivet.server.crossshard.strategy;

import io.trivet.server.command.Call;
import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.KeyFlag;
import io.trivet.server.command.KeyPositions;
import io.trivet.server.crossshard.protocol.Claim;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.List;

/// A key that a call names, and what the call does with it.
///
/// @param isWritten whether the call may change it
/// @param isInput whether the call needs its value, and not only its existence
public record UsedKey(int database, Bytes key, boolean isWritten, boolean isInput) {

  /// The keys of a call in their order, repeated ones included. The target of MOVE or COPY appears
  /// in both databases, as in the locks of one server.
  public static List<UsedKey> of(Call call, int databases) {
    CommandSpec spec = call.spec();
    KeyPositions positions = new KeyPositions();
    spec.keys(call, positions);
    // XREADGROUP writes keys that it declares as only read.
    boolean writesAll = spec.has(CommandFlag.WRITE);
    for (int i = 0; writesAll && i < positions.count(); i++) {
      writesAll = !KeyFlag.writes(positions.flagBits(i));
    }
    List<UsedKey> keys = new ArrayList<>(positions.count());
    for (int i = 0; i < positions.count(); i++) {
      int bits = positions.flagBits(i);
      keys.add(
          new UsedKey(
              call.databaseIndex(),
              call.request().word(positions.word(i)),
              writesAll || KeyFlag.writes(bits),
              (bits & (KeyFlag.RO.bit() | KeyFlag.ACCESS.bit())) != 0));
    }
    int target = namedDatabase(call, databases);
    if (target != call.databaseIndex() && !keys.isEmpty()) {
      keys.add(new UsedKey(target, keys.getLast().key(), true, false));
    }
    return keys;
  }

  /// The database that SELECT, MOVE or COPY names if it exists; otherwise the call's own.
  static int namedDatabase(Call call, int databases) {
    int word = call.spec().databaseWord(call.request());
    long number = word < 0 ? -1 : call.request().int64(word);
    return number >= 0 && number < databases ? (int) number : call.databaseIndex();
  }

  Claim claim() {
    return new Claim.Key(database, key, isWritten);
  }
}
