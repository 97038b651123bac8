package io.trivet.server.crossshard.call;

import io.trivet.server.execute.CommandObserver;
import io.trivet.server.reply.Reply;
import io.trivet.server.session.Session;
import io.trivet.server.session.Transaction.Queued;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Answers and records the requests of a [PipelineBatch] whose home is on the client's node.
///
/// Threads: the client's event loop.
final class HomeBatchReplies implements PipelineBatch.Replies {
  private static final Reply QUEUED = Reply.simple("QUEUED");

  private final Session session;
  private final CommandObserver observer;
  private final Reply ofHome;

  /// Null if the batch is in doubt; every request then gets home's error.
  private final @Nullable Iterator<? extends Reply> results;

  private final long commandNs;
  private long bytes;

  /// @param commandNs each command's share of the batch's duration
  HomeBatchReplies(Session session, CommandObserver observer, Reply ofHome, long commandNs) {
    this.session = session;
    this.observer = observer;
    this.ofHome = ofHome;
    this.results = ofHome instanceof Reply.Aggregate all ? all.elements().iterator() : null;
    this.commandNs = commandNs;
  }

  @Override
  public void opened(Queued multi) {
    record(multi, Reply.OK, 0);
    reply(multi, Reply.OK);
  }

  @Override
  public void queued(Queued command) {
    reply(command, QUEUED);
  }

  @Override
  public void command(Queued command) {
    Reply reply = results == null ? ofHome : results.next();
    record(command, reply, commandNs);
    reply(command, reply);
  }

  @Override
  public void transaction(List<Queued> commands, Queued exec) {
    Reply reply = results == null ? ofHome : executed(commands, results);
    record(exec, reply, commands.size() * commandNs);
    reply(exec, reply);
  }

  private Reply executed(List<Queued> commands, Iterator<? extends Reply> next) {
    List<Reply> replies = new ArrayList<>(commands.size());
    for (Queued command : commands) {
      Reply reply = next.next();
      record(command, reply, 0);
      if (reply instanceof Reply.Failure(String text)) {
        session.countError(text);
      }
      replies.add(reply);
    }
    return Reply.array(replies);
  }

  private void record(Queued command, Reply reply, long durationNs) {
    boolean isFailed = reply instanceof Reply.Failure;
    observer.executed(command.spec(), session, command.request(), durationNs, isFailed);
  }

  private void reply(Queued command, Reply reply) {
    session.began(command.spec());
    session.reply(reply, 0);
    bytes += session.outbox().lastReplyBytes();
    observer.answered(command.spec(), session, command.request());
  }

  /// The length of the replies so far.
  long bytes() {
    return bytes;
  }
}
