package io.trivet.server.command.string;

import static io.trivet.server.command.Arguments.keys;
import static io.trivet.server.command.CommandFlag.FAST;
import static io.trivet.server.command.CommandFlag.READONLY;
import static io.trivet.server.command.CommandGroup.STRING;
import static io.trivet.server.command.KeyFlag.ACCESS;
import static io.trivet.server.command.KeyFlag.RO;
import static io.trivet.server.command.ShardStrategy.Plain.SPLIT;

import io.trivet.server.command.Call;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.Repeated;
import io.trivet.server.command.RequestPolicy;
import io.trivet.server.command.ResponsePolicy;
import io.trivet.server.command.Routing;
import io.trivet.server.reply.Reply;
import io.trivet.server.reply.ReplySize;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.ValueType;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// MGET: the strings at several keys.
public final class MGet {
  private static final Repeated KEYS = keys("key", RO, ACCESS);

  /// The declaration of MGET.
  public static final CommandSpec SPEC =
      CommandSpec.named("MGET")
          .since("1.0.0")
          .group(STRING)
          .summary("Returns the strings stored at several keys.")
          .complexity("O(N), N being the number of keys")
          .hints("request_policy:multi_shard")
          .routing(Routing.of(RequestPolicy.MULTI_SHARD, ResponsePolicy.ELEMENTS_BY_KEY))
          .flags(READONLY, FAST)
          .arguments(KEYS)
          .acrossShards(SPLIT)
          .handler(MGet::execute);

  private MGet() {}

  /// Replies with one element a key, absent where the key is or where it holds no string.
  private static Reply execute(Call call, KeyspaceTxn txn) {
    List<Bytes> keys = call.all(KEYS);
    @Nullable Bytes[] values = new Bytes[keys.size()];
    ReplySize size = new ReplySize();
    for (int i = 0; i < values.length; i++) {
      Bytes key = keys.get(i);
      ValueType type = txn.type(key);
      if (type == null || type == ValueType.STRING) {
        values[i] = txn.string(key);
      } else {
        var _ = txn.touch(key); // a hit, as in Redis
      }
      size.add(values[i]);
    }
    return Reply.bulks(Arrays.asList(values));
  }
}
