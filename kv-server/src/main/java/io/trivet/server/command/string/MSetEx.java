package io.trivet.server.command.string;

import static io.trivet.server.command.Arguments.bytes;
import static io.trivet.server.command.Arguments.int64;
import static io.trivet.server.command.Arguments.key;
import static io.trivet.server.command.Arguments.oneOf;
import static io.trivet.server.command.Arguments.repeated;
import static io.trivet.server.command.CommandFlag.DENY_OOM;
import static io.trivet.server.command.CommandFlag.WRITE;
import static io.trivet.server.command.CommandGroup.STRING;
import static io.trivet.server.command.Composition.command;
import static io.trivet.server.command.KeyFlag.OW;
import static io.trivet.server.command.KeyFlag.UPDATE;

import io.trivet.raft.PeerVersions;
import io.trivet.server.command.BytesArg;
import io.trivet.server.command.Call;
import io.trivet.server.command.Choice;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.Composition;
import io.trivet.server.command.Int64Arg;
import io.trivet.server.command.KeyArg;
import io.trivet.server.command.Repeated;
import io.trivet.server.command.RequestPolicy;
import io.trivet.server.command.ResponsePolicy;
import io.trivet.server.command.Routing;
import io.trivet.server.command.ShardStrategy;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import io.trivet.storage.txn.KeyspaceTxn;
import java.util.List;

/// MSETEX: stores strings at several keys with one expiry, optionally under one condition.
final class MSetEx {
  private static final Int64Arg NUMKEYS =
      int64("numkeys")
          .orError(ErrorText.MSETEX_NUMKEYS)
          .between(1, Integer.MAX_VALUE, ErrorText.MSETEX_NUMKEYS);
  private static final KeyArg KEY = key("key", OW, UPDATE);
  private static final BytesArg VALUE = bytes("value");
  private static final Repeated PAIRS =
      repeated("data", KEY, VALUE).countedBy(NUMKEYS, ErrorText.MSETEX_PAIRS);
  private static final Choice<Condition> CONDITION = oneOf("condition", Condition.class);

  static final CommandSpec SPEC =
      CommandSpec.named("MSETEX")
          .since("8.4.0")
          .group(STRING)
          .summary("Stores strings at several keys, with an optional expiry and condition.")
          .complexity("O(N), N being the number of keys")
          .hints("request_policy:multi_shard", "response_policy:all_succeeded")
          .routing(
              Routing.of(RequestPolicy.MULTI_SHARD, ResponsePolicy.MIN)
                  .splitUnless(CONDITION, PeerVersions.WITH_RECOVERY))
          .flags(WRITE, DENY_OOM)
          .arguments(NUMKEYS, PAIRS, CONDITION, Expiration.OR_KEEPTTL)
          .acrossShards(new ShardStrategy.Compose(MSetEx::compose))
          .entryHandler(MSetEx::execute);

  private MSetEx() {}

  /// None of the keys may exist, or all must.
  private enum Condition {
    NX,
    XX
  }

  /// Replies with 1 if all strings were stored, with 0 if none was.
  private static Reply execute(Call call, KeyspaceTxn txn) {
    long expiresAtMs = Expiration.expiresAtMs(call, txn);
    Condition condition = call.get(CONDITION);
    if (condition != null) {
      for (Call pair : call.each(PAIRS)) {
        if (txn.exists(pair.get(KEY)) != (condition == Condition.XX)) {
          return Reply.integer(0);
        }
      }
    }
    for (Call pair : call.each(PAIRS)) {
      Set.put(pair.get(KEY), pair.get(VALUE), call.has(Expiration.KEEPTTL), expiresAtMs, txn);
    }
    return Reply.integer(1);
  }

  /// A dry run gives each shard's verdict on the expiry and on the condition for its own keys.
  private static Composition compose(Call call) {
    Request request = command("msetex", call.request().words(1, call.request().count()));
    Composition write = new Composition.Write(List.of(request), Reply.integer(1));
    if (!call.has(CONDITION)) {
      return write;
    }
    return new Composition.Check(
        List.of(request),
        verdicts -> {
          Composition.requireSuccess(verdicts.getFirst());
          return verdicts.getFirst().equals(Reply.integer(1))
              ? write
              : new Composition.Done(Reply.integer(0));
        });
  }
}
