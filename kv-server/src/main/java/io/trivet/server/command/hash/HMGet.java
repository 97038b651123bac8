package io.trivet.server.command.hash;

import static io.trivet.server.command.Arguments.bytes;
import static io.trivet.server.command.Arguments.key;
import static io.trivet.server.command.Arguments.repeated;
import static io.trivet.server.command.CommandFlag.FAST;
import static io.trivet.server.command.CommandFlag.READONLY;
import static io.trivet.server.command.CommandGroup.HASH;
import static io.trivet.server.command.KeyFlag.ACCESS;
import static io.trivet.server.command.KeyFlag.RO;

import io.trivet.server.command.Call;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.KeyArg;
import io.trivet.server.command.Repeated;
import io.trivet.server.reply.Reply;
import io.trivet.server.reply.ReplySize;
import io.trivet.storage.txn.ColdPages;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.HashValue;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// HMGET: reads several fields.
public final class HMGet {
  private static final KeyArg KEY = key("key", RO, ACCESS);
  private static final Repeated FIELDS = repeated("field", bytes("field"));

  public static final CommandSpec SPEC =
      CommandSpec.named("HMGET")
          .since("2.0.0")
          .group(HASH)
          .summary(
              "Replies with the values of fields of a hash, null for those that are not there.")
          .complexity("O(N), N being the number of fields asked for")
          .flags(READONLY, FAST)
          .arguments(KEY, FIELDS)
          .handler(HMGet::execute);

  private HMGet() {}

  private static Reply execute(Call call, KeyspaceTxn txn) {
    return Reply.bulks(values(txn.view(CollectionType.HASH, call.get(KEY)), call.all(FIELDS)));
  }

  /// Copies of the values of fields in a modifiable list, with null for each missing field.
  ///
  /// @throws io.trivet.server.reply.CommandError if they are too large for a reply
  static List<@Nullable Bytes> values(@Nullable HashValue hash, List<Bytes> fields) {
    List<@Nullable Bytes> values = new ArrayList<>(fields.size());
    ReplySize size = new ReplySize();
    ColdPages.gather(
        fields.size(),
        i -> {
          Bytes value = hash == null ? null : hash.get(fields.get(i));
          size.add(value);
          values.add(value);
        });
    return values;
  }
}
