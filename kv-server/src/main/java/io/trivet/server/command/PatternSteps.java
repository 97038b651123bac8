package io.trivet.server.command;

import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import io.trivet.storage.value.Bytes;
import java.util.List;
import java.util.function.Function;

/// What remains to be done across shards for a call whose patterns lead to keys. A key that has
/// been read stays unchanged until the call ends.
public sealed interface PatternSteps {
  /// Runs commands that each read the key in their first argument.
  ///
  /// @param next gets the replies, errors included; may throw the call's `CommandError`
  record Read(List<Request> commands, Function<List<Reply>, PatternSteps> next)
      implements PatternSteps {}

  /// Replaces a key with a list, as SORT STORE does. The reply is its length.
  record Store(Bytes target, List<Bytes> elements) implements PatternSteps {}

  /// The call has ended.
  record Done(Reply reply) implements PatternSteps {}
}
