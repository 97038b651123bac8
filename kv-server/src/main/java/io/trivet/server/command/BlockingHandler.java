package io.trivet.server.command;

import io.trivet.server.reply.Reply;
import io.trivet.server.view.SessionAccess;
import io.trivet.storage.txn.KeyspaceTxn;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// A command that may have to wait for a key to change. It is attempted at once, and again, under
/// the locks of its slots, whenever one of its keys has changed, until it answers or its time is
/// up.
///
/// Inside MULTI and scripts it does not wait; see [Attempt#executeOnce].
///
/// @param attempt one attempt
/// @param timeoutMs how long to wait: [#FOR_EVER], [#NOT_AT_ALL], or milliseconds
/// @param atTimeout the answer when time is up
public record BlockingHandler(
    Attempt attempt, ToLongFunction<Call> timeoutMs, Function<Call, Reply> atTimeout)
    implements CommandHandler {

  /// Waits without end.
  public static final long FOR_EVER = 0;

  /// The client did not ask to wait (XREAD without BLOCK).
  public static final long NOT_AT_ALL = -1;

  /// What an attempt leaves by [Call#remember] if time alone may let a later one succeed.
  ///
  /// @param atMs when to attempt again, milliseconds since 1970; `Long.MAX_VALUE` for never
  public record RetryAt(long atMs) {}

  /// One attempt of a blocking command.
  @FunctionalInterface
  public interface Attempt {
    /// Answers, or returns null if it would have to wait; then nothing has been changed that
    /// another waiter could be served by, and in a later attempt nothing at all.
    ///
    /// @throws io.trivet.server.reply.CommandError if it cannot be done; that is an answer, too,
    ///   and ends the wait, while a [io.trivet.storage.txn.WrongTypeException] in a later attempt
    ///   means that what is there now is not waited for
    @Nullable Reply execute(Call call, KeyspaceTxn txn);

    /// The same inside MULTI and scripts, where null stands for the reply at the timeout.
    default @Nullable Reply executeOnce(Call call, KeyspaceTxn txn) {
      return execute(call, txn);
    }
  }

  @Override
  public Reply executeAtOnce(Call call, SessionAccess session, KeyspaceTxn txn) {
    return executeAtOnce(call, txn);
  }

  /// The same without a session, which it does not use.
  public Reply executeAtOnce(Call call, KeyspaceTxn txn) {
    Reply reply = attempt.executeOnce(call, txn);
    return reply == null ? atTimeout.apply(call) : reply;
  }
}
