package io.trivet.server.crossshard.strategy;

import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import org.jspecify.annotations.Nullable;

/// How a [ReceivedRequest] has ended.
public sealed interface Answer {

  /// The client gets this reply, which may be an error. All that it depends on is committed.
  record Replied(Reply reply) implements Answer {}

  /// Home's epoch has ended or the request was withdrawn, and it has had no effect. It may be
  /// routed again.
  ///
  /// @param rest replaces the request of a blocking command that has waited: it has the remaining
  ///   timeout, and the ids that `$` stood for; otherwise null
  record Reroute(@Nullable Request rest) implements Answer {}

  /// The request was cancelled, and has had no effect.
  record Cancelled() implements Answer {}
}
