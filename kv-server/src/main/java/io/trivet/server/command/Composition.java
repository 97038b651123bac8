package io.trivet.server.command;

import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/// What remains to be done for a call that other commands carry out across shards. Their requests
/// begin with a declared name, whatever `rename-command` says. One with keys in several shards is
/// split.
public sealed interface Composition {

  /// Runs commands for their replies only: they change nothing and raise no event.
  ///
  /// @param next gets the replies, errors included; may throw the call's `CommandError`
  record Check(List<Request> commands, Function<List<Reply>, Composition> next)
      implements Composition {}

  /// Makes the changes. If only some of the commands fail, the whole transaction is rolled back.
  ///
  /// @param reply of the call, if none fails
  record Write(List<Request> commands, Reply reply) implements Composition {}

  /// The call changes nothing.
  record Done(Reply reply) implements Composition {}

  /// The request for a command.
  static Request command(String name, List<Bytes> arguments) {
    List<Bytes> words = new ArrayList<>(1 + arguments.size());
    words.add(Bytes.utf8(name));
    words.addAll(arguments);
    return Request.of(words);
  }

  /// The request for a command.
  static Request command(String name, Bytes... arguments) {
    return command(name, List.of(arguments));
  }

  /// Throws a reply that is an error, as the error of the call.
  static void requireSuccess(Reply reply) {
    if (reply instanceof Reply.Failure(String text)) {
      throw new CommandError(text);
    }
  }
}
