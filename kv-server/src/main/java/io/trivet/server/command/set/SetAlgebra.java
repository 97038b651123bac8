package io.trivet.server.command.set;

import static io.trivet.server.command.Arguments.key;
import static io.trivet.server.command.Arguments.keys;
import static io.trivet.server.command.CommandFlag.DENY_OOM;
import static io.trivet.server.command.CommandFlag.READONLY;
import static io.trivet.server.command.CommandFlag.WRITE;
import static io.trivet.server.command.CommandGroup.SET;
import static io.trivet.server.command.KeyFlag.ACCESS;
import static io.trivet.server.command.KeyFlag.OW;
import static io.trivet.server.command.KeyFlag.RO;
import static io.trivet.server.command.KeyFlag.RW;
import static io.trivet.server.command.KeyFlag.UPDATE;
import static io.trivet.server.command.ShardStrategy.Plain.BORROW;

import io.trivet.server.command.Call;
import io.trivet.server.command.ChunkedCommand;
import io.trivet.server.command.ChunkedHandler;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.GrowingResult;
import io.trivet.server.command.KeyArg;
import io.trivet.server.command.Repeated;
import io.trivet.server.reply.Reply;
import io.trivet.server.reply.ReplySize;
import io.trivet.storage.event.KeyEvent;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.BytesVisitor;
import io.trivet.storage.value.EncodingLimits;
import io.trivet.storage.value.SetValue;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// SUNION, SINTER and SDIFF, which show what several sets combine to, and SUNIONSTORE, SINTERSTORE
/// and SDIFFSTORE, which keep it.
public final class SetAlgebra {
  private static final String COMPLEXITY_OF_ALL = "O(N), N being the number of members of all sets";
  private static final String COMPLEXITY_OF_COMMON =
      "O(N*M), N being the number of members of the smallest set and M the number of sets";

  private static final KeyArg DESTINATION = key("destination", OW, UPDATE);

  /// SINTERSTORE alone is declared as if it read its destination; it does not.
  private static final KeyArg READ_DESTINATION = key("destination", RW, UPDATE);

  private static final Repeated KEYS = keys("key", RO, ACCESS);

  public static final CommandSpec SUNION =
      shown("SUNION")
          .summary("Replies with the members that any of several sets has.")
          .complexity(COMPLEXITY_OF_ALL)
          .handler(showing(SetOperation.UNION));

  public static final CommandSpec SINTER =
      shown("SINTER")
          .summary("Replies with the members that all of several sets have.")
          .complexity(COMPLEXITY_OF_COMMON)
          .handler(showing(SetOperation.INTERSECTION));

  public static final CommandSpec SDIFF =
      shown("SDIFF")
          .summary("Replies with the members of the first of several sets that no other has.")
          .complexity(COMPLEXITY_OF_ALL)
          .handler(showing(SetOperation.DIFFERENCE));

  public static final CommandSpec SUNIONSTORE =
      stored("SUNIONSTORE")
          .summary("Stores the members that any of several sets has.")
          .complexity(COMPLEXITY_OF_ALL)
          .arguments(DESTINATION, KEYS)
          .handler(storing(DESTINATION, SetOperation.UNION, KeyEvent.SUNIONSTORE));

  public static final CommandSpec SINTERSTORE =
      stored("SINTERSTORE")
          .summary("Stores the members that all of several sets have.")
          .complexity(COMPLEXITY_OF_COMMON)
          .arguments(READ_DESTINATION, KEYS)
          .handler(storing(READ_DESTINATION, SetOperation.INTERSECTION, KeyEvent.SINTERSTORE));

  public static final CommandSpec SDIFFSTORE =
      stored("SDIFFSTORE")
          .summary("Stores the members of the first of several sets that no other has.")
          .complexity(COMPLEXITY_OF_ALL)
          .arguments(DESTINATION, KEYS)
          .handler(storing(DESTINATION, SetOperation.DIFFERENCE, KeyEvent.SDIFFSTORE));

  private SetAlgebra() {}

  private static CommandSpec.Builder shown(String name) {
    return CommandSpec.named(name)
        .since("1.0.0")
        .group(SET)
        .acrossShards(BORROW)
        .flags(READONLY)
        .arguments(KEYS)
        .hints("nondeterministic_output_order");
  }

  private static CommandSpec.Builder stored(String name) {
    return CommandSpec.named(name)
        .since("1.0.0")
        .group(SET)
        .acrossShards(BORROW)
        .flags(WRITE, DENY_OOM);
  }

  private static ChunkedHandler showing(SetOperation operation) {
    return new ChunkedHandler(
        (call, txn) -> show(call, txn, operation),
        call -> operation.chunked(call.all(KEYS), new ChunkedCommand.Members(SetReply::new)));
  }

  private static ChunkedHandler storing(
      KeyArg destination, SetOperation operation, KeyEvent event) {
    return new ChunkedHandler(
        (call, txn) -> store(call, txn, destination, operation, event),
        call ->
            operation.chunked(call.all(KEYS), new ChunkedCommand.Store(call, destination, event)));
  }

  private static Reply show(Call call, KeyspaceTxn txn, SetOperation operation) {
    return Reply.bulkSet(List.copyOf(operation.of(operands(call.all(KEYS), txn))));
  }

  /// Replies with the number of members stored. The destination may be one of the operands;
  /// whatever it held is gone, and if there are no members, so is the key.
  private static Reply store(
      Call call, KeyspaceTxn txn, KeyArg destination, SetOperation operation, KeyEvent event) {
    SetValue result = SetValue.create();
    EncodingLimits limits = txn.keyspace().limits();
    operation.forEach(
        operands(call.all(KEYS), txn),
        (array, from, to) -> {
          result.add(Bytes.copyOf(array, from, to), limits);
          GrowingResult.requireRoom(result, txn);
        });
    int size = result.size();
    Bytes key = call.get(destination);
    txn.putCollection(key, result, KeyspaceTxn.NEVER);
    txn.raise(event, key);
    return Reply.integer(size);
  }

  /// The sets at the keys, null for a missing one.
  static List<@Nullable SetValue> operands(List<Bytes> keys, KeyspaceTxn txn) {
    List<@Nullable SetValue> sets = new ArrayList<>(keys.size());
    for (Bytes key : keys) {
      sets.add(txn.view(CollectionType.SET, key));
    }
    return sets;
  }

  private static final class SetReply implements ChunkedCommand.MemberReply {
    private final List<Bytes> members = new ArrayList<>();
    private final BytesVisitor counted = new ReplySize().into(members);

    @Override
    public void visit(byte[] array, int from, int to, double score) {
      counted.visit(array, from, to);
    }

    @Override
    public Reply reply() {
      return Reply.bulkSet(members);
    }
  }
}
