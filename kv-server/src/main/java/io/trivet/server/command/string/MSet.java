package io.trivet.server.command.string;

import static io.trivet.server.command.Arguments.bytes;
import static io.trivet.server.command.Arguments.key;
import static io.trivet.server.command.Arguments.repeated;
import static io.trivet.server.command.CommandFlag.DENY_OOM;
import static io.trivet.server.command.CommandFlag.WRITE;
import static io.trivet.server.command.CommandGroup.STRING;
import static io.trivet.server.command.Composition.command;
import static io.trivet.server.command.KeyFlag.INSERT;
import static io.trivet.server.command.KeyFlag.OW;
import static io.trivet.server.command.KeyFlag.UPDATE;
import static io.trivet.server.command.ShardStrategy.Plain.SPLIT;

import io.trivet.server.command.BytesArg;
import io.trivet.server.command.Call;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.Composition;
import io.trivet.server.command.KeyArg;
import io.trivet.server.command.Repeated;
import io.trivet.server.command.RequestPolicy;
import io.trivet.server.command.ResponsePolicy;
import io.trivet.server.command.Routing;
import io.trivet.server.command.ShardStrategy;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import io.trivet.storage.event.KeyEvent;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.Bytes;
import java.util.List;

/// MSET and MSETNX: store strings at several keys, all at once.
public final class MSet {
  private static final KeyArg KEY = key("key", OW, UPDATE);
  private static final KeyArg NEW_KEY = key("key", OW, INSERT);
  private static final BytesArg VALUE = bytes("value");
  private static final BytesArg NEW_VALUE = bytes("value");
  private static final Repeated PAIRS = repeated("data", KEY, VALUE).orError(ErrorText.WRONG_ARITY);
  private static final Repeated NEW_PAIRS =
      repeated("data", NEW_KEY, NEW_VALUE).orError(ErrorText.WRONG_ARITY);

  /// The declaration of MSET.
  public static final CommandSpec MSET =
      CommandSpec.named("MSET")
          .since("1.0.1")
          .group(STRING)
          .summary("Stores strings at several keys.")
          .complexity("O(N), N being the number of keys")
          .hints("request_policy:multi_shard", "response_policy:all_succeeded")
          .routing(Routing.of(RequestPolicy.MULTI_SHARD, ResponsePolicy.SAME))
          .flags(WRITE, DENY_OOM)
          .arguments(PAIRS)
          .acrossShards(SPLIT)
          .entryHandler(MSet::putAll);

  /// The declaration of MSETNX.
  public static final CommandSpec MSETNX =
      CommandSpec.named("MSETNX")
          .since("1.0.1")
          .group(STRING)
          .summary("Stores strings at several keys if none of the keys exists.")
          .complexity("O(N), N being the number of keys")
          .flags(WRITE, DENY_OOM)
          .arguments(NEW_PAIRS)
          .acrossShards(new ShardStrategy.Compose(MSet::composeIfNew))
          .entryHandler(MSet::putAllIfNew);

  private MSet() {}

  private static Reply putAll(Call call, KeyspaceTxn txn) {
    for (Call pair : call.each(PAIRS)) {
      put(pair.get(KEY), pair.get(VALUE), txn);
    }
    return Reply.OK;
  }

  /// Replies with 1 if all strings were stored, with 0 if none was.
  private static Reply putAllIfNew(Call call, KeyspaceTxn txn) {
    for (Call pair : call.each(NEW_PAIRS)) {
      if (txn.exists(pair.get(NEW_KEY))) {
        return Reply.integer(0);
      }
    }
    for (Call pair : call.each(NEW_PAIRS)) {
      put(pair.get(NEW_KEY), pair.get(NEW_VALUE), txn);
    }
    return Reply.integer(1);
  }

  private static Composition composeIfNew(Call call) {
    Request write = command("mset", call.request().words(1, call.request().count()));
    return new Composition.Check(
        List.of(command("exists", call.all(NEW_PAIRS))),
        found -> {
          Composition.requireSuccess(found.getFirst());
          return found.getFirst().equals(Reply.integer(0))
              ? new Composition.Write(List.of(write), Reply.integer(1))
              : new Composition.Done(Reply.integer(0));
        });
  }

  private static void put(Bytes key, Bytes value, KeyspaceTxn txn) {
    txn.putString(key, value);
    txn.raise(KeyEvent.SET, key);
  }
}
