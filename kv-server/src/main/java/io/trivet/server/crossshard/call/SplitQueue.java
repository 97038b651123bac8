package io.trivet.server.crossshard.call;

import io.trivet.server.command.Call;
import io.trivet.server.command.CallingScript;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.DeferredHandler;
import io.trivet.server.command.Permissions;
import io.trivet.server.command.ServerHandler;
import io.trivet.server.command.SessionHandler;
import io.trivet.server.execute.ErrorReplies;
import io.trivet.server.execute.ExecutionServices;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import io.trivet.server.session.Session;
import io.trivet.server.session.Transaction;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The queue of an EXEC across shards, in two parts (ADR 0096). Home executes the commands that use
/// data. The others, such as PUBLISH or CLIENT, run in the client's session after the commit.
/// SELECT is in both parts.
///
/// Threads: the client's event loop.
public final class SplitQueue {
  private final ExecutionServices services;
  private final Session session;
  private final List<Transaction.Queued> all;
  private final IdentityHashMap<Transaction.Queued, Reply> denied = new IdentityHashMap<>();

  public SplitQueue(ExecutionServices services, Session session) {
    this.services = services;
    this.session = session;
    this.all = List.copyOf(session.transaction().queued());
  }

  /// Finds the commands that the user may no longer run. Their errors become their replies.
  void checkPermissions() {
    int database = session.databaseIndex();
    for (Transaction.Queued each : all) {
      CommandSpec spec = each.spec();
      CommandError refusal =
          goesHome(spec) ? Permissions.refusalAtExec(spec, each.request(), session) : null;
      if (refusal != null) {
        denied.put(each, refusal.reply());
      } else if (spec.selectsDatabase()) {
        var _ = errorAsReply(each);
      }
    }
    session.select(database);
  }

  /// What home executes.
  public List<Transaction.Queued> forHome() {
    return all.stream().filter(each -> goesHome(each.spec()) && !denied.containsKey(each)).toList();
  }

  private static boolean goesHome(CommandSpec spec) {
    return spec.usesKeyspace() || spec.selectsDatabase();
  }

  /// Whether home's reply is the client's.
  public boolean usesOnlyData() {
    return all.stream().allMatch(each -> each.spec().usesKeyspace());
  }

  /// Whether home replies to every command, after [#checkPermissions].
  boolean isAllForHome() {
    return denied.isEmpty() && all.stream().allMatch(each -> goesHome(each.spec()));
  }

  /// Whether a client that is left in doubt must be closed, since it would not know its database.
  public boolean selectsDatabase() {
    return all.stream().anyMatch(each -> each.spec().selectsDatabase());
  }

  /// Runs the session's part after the commit, and reports all replies in the order of the queue.
  /// The transaction must still be open.
  ///
  /// @param keep takes the next of home's replies
  /// @param skip drops the next of home's replies
  /// @param add takes a reply of the session's part
  public void finish(Consumer<Transaction.Queued> keep, Runnable skip, Consumer<Reply> add) {
    for (Transaction.Queued each : all) {
      Reply refusal = denied.get(each);
      if (refusal != null) {
        add.accept(counted(refusal));
      } else if (each.spec().usesKeyspace()) {
        keep.accept(each);
      } else {
        if (goesHome(each.spec())) {
          skip.run();
        }
        add.accept(execute(each));
      }
    }
  }

  /// The same at home, which also records the commands that it has executed. They have no durations
  /// of their own, because they share their steps.
  ///
  /// @return the client's reply
  Reply finish(Reply ofHome) {
    if (!(ofHome instanceof Reply.Aggregate committed)) {
      return ofHome;
    }
    Iterator<? extends Reply> next = committed.elements().iterator();
    List<Reply> replies = new ArrayList<>(all.size());
    finish(each -> replies.add(recorded(each, next.next(), 0)), next::next, replies::add);
    return Reply.array(replies);
  }

  /// The number of replies.
  public int size() {
    return all.size();
  }

  private Reply execute(Transaction.Queued queued) {
    CommandError refusal = Permissions.refusalAtExec(queued.spec(), queued.request(), session);
    if (refusal != null) {
      return counted(refusal.reply());
    }
    long startedNs = services.clock().monotonicNs();
    Reply reply = errorAsReply(queued);
    return recorded(queued, reply, services.clock().monotonicNs() - startedNs);
  }

  private Reply recorded(Transaction.Queued queued, Reply reply, long durationNs) {
    boolean isFailed = reply instanceof Reply.Failure;
    services.observer().executed(queued.spec(), session, queued.request(), durationNs, isFailed);
    return counted(reply);
  }

  private Reply counted(Reply reply) {
    if (reply instanceof Reply.Failure(String text)) {
      session.countError(text);
    }
    return reply;
  }

  private Reply errorAsReply(Transaction.Queued queued) {
    return executeWithoutData(queued.spec(), queued.request(), session, null);
  }

  /// Executes a command that does not use the keyspace. Its error is its reply.
  ///
  /// @param script that calls it, or null
  static Reply executeWithoutData(
      CommandSpec spec, Request request, Session session, @Nullable CallingScript script) {
    try {
      Call call = spec.parse(request, session.databaseIndex());
      if (script != null) {
        call.script(script);
      }
      return switch (spec.handler()) {
        case SessionHandler handler -> handler.execute(call, session);
        case ServerHandler handler -> handler.execute(call, session.server());
        case DeferredHandler handler -> handler.atOnce().apply(call, session);
        default -> Reply.error(ErrorText.WRONG_ARITY, spec.name());
      };
    } catch (RuntimeException e) {
      return ErrorReplies.reply(e, spec.name());
    }
  }
}
