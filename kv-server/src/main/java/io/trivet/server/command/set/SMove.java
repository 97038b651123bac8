package io.trivet.server.command.set;

import static io.trivet.server.command.Arguments.bytes;
import static io.trivet.server.command.Arguments.key;
import static io.trivet.server.command.CommandFlag.FAST;
import static io.trivet.server.command.CommandFlag.WRITE;
import static io.trivet.server.command.CommandGroup.SET;
import static io.trivet.server.command.Composition.command;
import static io.trivet.server.command.KeyFlag.ACCESS;
import static io.trivet.server.command.KeyFlag.DELETE;
import static io.trivet.server.command.KeyFlag.INSERT;
import static io.trivet.server.command.KeyFlag.RW;

import io.trivet.server.command.BytesArg;
import io.trivet.server.command.Call;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.Composition;
import io.trivet.server.command.KeyArg;
import io.trivet.server.command.ShardStrategy;
import io.trivet.server.reply.Reply;
import io.trivet.storage.event.KeyEvent;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.txn.SetEditor;
import io.trivet.storage.value.Bytes;
import java.util.List;

/// SMOVE: moves a member from one set to another.
public final class SMove {
  private static final KeyArg SOURCE = key("source", RW, ACCESS, DELETE);
  private static final KeyArg DESTINATION = key("destination", RW, INSERT);
  private static final BytesArg MEMBER = bytes("member");

  public static final CommandSpec SPEC =
      CommandSpec.named("SMOVE")
          .since("1.0.0")
          .group(SET)
          .summary("Moves a member from one set to another.")
          .complexity("O(1)")
          .flags(WRITE, FAST)
          .arguments(SOURCE, DESTINATION, MEMBER)
          .acrossShards(new ShardStrategy.Compose(SMove::compose))
          .handler(SMove::execute);

  private SMove() {}

  /// Replies with 1 if the source had the member, else with 0.
  private static Reply execute(Call call, KeyspaceTxn txn) {
    Bytes sourceKey = call.get(SOURCE);
    Bytes destinationKey = call.get(DESTINATION);
    Bytes member = call.get(MEMBER);
    SetEditor source = txn.edit(CollectionType.SET, sourceKey);
    if (source.value().size() == 0) {
      return Reply.integer(0);
    }
    if (sourceKey.equals(destinationKey)) {
      return Reply.oneIf(source.value().contains(member));
    }
    SetEditor destination = txn.edit(CollectionType.SET, destinationKey);
    txn.heap().growth().moveInto(destinationKey);
    if (!source.remove(member)) {
      return Reply.integer(0);
    }
    txn.raise(KeyEvent.SREM, sourceKey);
    if (destination.add(member)) {
      txn.raise(KeyEvent.SADD, destinationKey);
    }
    return Reply.integer(1);
  }

  private static Composition compose(Call call) {
    Bytes source = call.get(SOURCE);
    Bytes destination = call.get(DESTINATION);
    Bytes member = call.get(MEMBER);
    return new Composition.Check(
        List.of(
            command("exists", source),
            command("sismember", source, member),
            command("scard", destination)),
        found -> {
          if (found.getFirst().equals(Reply.integer(0))) {
            return new Composition.Done(Reply.integer(0));
          }
          found.forEach(Composition::requireSuccess);
          return found.get(1).equals(Reply.integer(0))
              ? new Composition.Done(Reply.integer(0))
              : new Composition.Write(
                  List.of(command("srem", source, member), command("sadd", destination, member)),
                  Reply.integer(1));
        });
  }
}
