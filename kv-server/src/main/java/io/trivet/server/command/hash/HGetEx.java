package io.trivet.server.command.hash;

import static io.trivet.server.command.Arguments.key;
import static io.trivet.server.command.CommandFlag.FAST;
import static io.trivet.server.command.CommandFlag.WRITE;
import static io.trivet.server.command.CommandGroup.HASH;
import static io.trivet.server.command.KeyFlag.ACCESS;
import static io.trivet.server.command.KeyFlag.RW;
import static io.trivet.server.command.KeyFlag.UPDATE;

import io.trivet.server.command.Call;
import io.trivet.server.command.CallWords;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.MemberPages;
import io.trivet.server.reply.Reply;
import io.trivet.storage.event.KeyEvent;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.txn.HashEditor;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.HashValue;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// HGETEX: returns the values of fields and sets or removes their expiry.
final class HGetEx {
  private static final String PERSIST = "PERSIST";

  static final CommandSpec SPEC =
      CommandSpec.named("HGETEX")
          .since("8.0.0")
          .group(HASH)
          .summary("Returns the values of fields of a hash and sets or removes their expiry.")
          .complexity("O(log N) per field, N being the number of fields that expire")
          .flags(WRITE, FAST)
          .arguments(
              key("key", RW, ACCESS, UPDATE), FieldExpiry.argument(PERSIST), FieldList.argument())
          .freeWords()
          .handler(HGetEx::execute);

  private HGetEx() {}

  /// A time that has passed deletes the fields.
  private static Reply execute(Call call, KeyspaceTxn txn) {
    CallWords words = call.words();
    Bytes key = words.take();
    FieldExpiry expiry = new FieldExpiry(call, txn.nowMs(), PERSIST);
    List<Bytes> fields = FieldSpan.read(call, words, FieldSpan.Form.GET, expiry::take).fields();
    if (expiry.hasPassed()) {
      return HGetDel.take(key, fields, txn);
    }
    HashEditor hash = txn.edit(CollectionType.HASH, key);
    if (expiry.hasTime() || expiry.hasKeyword()) {
      MemberPages.require(txn, hash.value(), fields, expiry.keptMs());
    }
    List<@Nullable Bytes> values = HMGet.values(hash.value(), fields);
    boolean isChanged = false;
    for (Bytes field : fields) {
      if (expiry.hasTime() && hash.value().has(field)) {
        hash.expireAt(field, expiry.expiresAtMs());
        isChanged = true;
      } else if (expiry.hasKeyword() && hash.value().expiresAtMs(field) != HashValue.NEVER) {
        hash.expireAt(field, HashValue.NEVER);
        isChanged = true;
      }
    }
    if (isChanged) {
      txn.raise(expiry.hasTime() ? KeyEvent.HEXPIRE : KeyEvent.HPERSIST, key);
    }
    return Reply.bulks(values);
  }
}
