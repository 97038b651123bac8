package io.trivet.server.command.generic;

import static io.trivet.server.command.Arguments.keys;
import static io.trivet.server.command.CommandFlag.ALWAYS_TOUCHES;
import static io.trivet.server.command.CommandFlag.FAST;
import static io.trivet.server.command.CommandFlag.READONLY;
import static io.trivet.server.command.CommandGroup.GENERIC;
import static io.trivet.server.command.KeyFlag.RO;
import static io.trivet.server.command.ShardStrategy.Plain.SPLIT;

import io.trivet.server.command.Call;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.Repeated;
import io.trivet.server.command.RequestPolicy;
import io.trivet.server.command.ResponsePolicy;
import io.trivet.server.command.Routing;
import io.trivet.server.reply.Reply;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.Bytes;

/// TOUCH: makes keys look used.
public final class Touch {
  private static final Repeated KEYS = keys("key", RO);

  /// The declaration of TOUCH.
  public static final CommandSpec SPEC =
      CommandSpec.named("TOUCH")
          .since("3.2.1")
          .group(GENERIC)
          .summary("Notes an access to keys and counts those that exist.")
          .complexity("O(N), N being the number of keys")
          .hints("request_policy:multi_shard", "response_policy:agg_sum")
          .routing(Routing.of(RequestPolicy.MULTI_SHARD, ResponsePolicy.SUM))
          .flags(READONLY, FAST, ALWAYS_TOUCHES)
          .arguments(KEYS)
          .acrossShards(SPLIT)
          .entryHandler(Touch::execute);

  private Touch() {}

  private static Reply execute(Call call, KeyspaceTxn txn) {
    int found = 0;
    for (Bytes key : call.all(KEYS)) {
      if (txn.touch(key)) {
        found++;
      }
    }
    return Reply.integer(found);
  }
}
