package io.trivet.server.crossshard.host;

import io.trivet.server.link.LinkRecord;
import io.trivet.server.link.LinkReport;
import io.trivet.server.link.LinkRequest;
import io.trivet.server.reply.Reply;
import java.util.List;
import java.util.function.Consumer;

/// The links of a primary during one epoch (ADR 0181).
///
/// Threads: any.
public interface LinkService {

  /// Creates the service on the shard's thread, before the primary serves, expires or evicts.
  @FunctionalInterface
  interface Factory {
    LinkService start(RunningShard shard, EpochLog log, List<LinkRecord> stored);
  }

  /// Executes a client's request.
  ///
  /// @param answer called once, on the shard's thread
  void execute(long client, LinkRequest request, Consumer<Reply> answer);

  /// The links now. Their latest changes may not be durable yet.
  LinkReport report();

  /// Whether no link stores a part, whose keys new placement rules could give to another shard. If
  /// one does, new parts are refused for a few seconds, so that its runner applies it.
  boolean drainParts();
}
