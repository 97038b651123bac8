package io.trivet.server.crossshard.call;

import io.trivet.server.execute.Client;
import io.trivet.server.session.Session;
import io.trivet.server.session.Transaction.Queued;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Consecutive requests of one client that run as one transaction across shards (ADR 0099).
///
/// The first request has left the client's input. The others stay there until they are answered, so
/// that they can run alone if the batch has no effect.
///
/// Threads: the client's event loop.
public final class PipelineBatch {

  /// A single command, or a transaction.
  ///
  /// @param multi null for a single command, and for a transaction that was already queued
  /// @param exec null for a single command
  /// @param inputBytes the length of this entry and those before it, without the first
  record Entry(
      @Nullable Queued multi, List<Queued> commands, @Nullable Queued exec, int inputBytes) {}

  /// Writes the replies of a batch, one per call.
  public interface Replies {
    /// The reply to MULTI.
    void opened(Queued multi);

    /// The reply to a command within MULTI.
    void queued(Queued command);

    /// The next of home's replies.
    void command(Queued command);

    /// As many of home's replies as there are commands, as an array.
    void transaction(List<Queued> commands, Queued exec);
  }

  private final Client client;
  private final PipelineBatcher batcher;
  private final List<Entry> entries;
  private final List<Queued> commands;

  PipelineBatch(Client client, PipelineBatcher batcher, List<Entry> entries) {
    this.client = client;
    this.batcher = batcher;
    this.entries = List.copyOf(entries);
    this.commands = entries.stream().flatMap(entry -> entry.commands().stream()).toList();
  }

  /// What home executes, in order. The user may run all of them.
  public List<Queued> commands() {
    return commands;
  }

  /// The batch has committed or is in doubt: reports every reply, and removes the requests from the
  /// input.
  public void answer(Replies replies) {
    Session session = client.session();
    session.transaction().close();
    for (Entry entry : entries) {
      Queued multi = entry.multi();
      Queued exec = entry.exec();
      if (multi != null) {
        replies.opened(multi);
        entry.commands().forEach(replies::queued);
      }
      if (exec == null) {
        replies.command(entry.commands().getFirst());
      } else {
        replies.transaction(entry.commands(), exec);
      }
    }
    client.skipRequests(entries.getLast().inputBytes());
  }

  /// Adapts the size of the client's next batch to the replies that [#answer] has reported.
  public void answered(long replyBytes) {
    batcher.answered(commands.size(), replyBytes);
  }

  /// The batch has had no effect. The caller routes the first request again, and each runs alone.
  public void refused() {
    batcher.refused(entries.size());
  }
}
