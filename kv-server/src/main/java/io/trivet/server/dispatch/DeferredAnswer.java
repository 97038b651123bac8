package io.trivet.server.dispatch;

import io.trivet.server.command.Answer;
import io.trivet.server.execute.Client;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The one answer to a command that answers later, for a client that is parked meanwhile.
///
/// An answer given during the call that defers comes in the loop's next task, when the client is
/// parked.
///
/// Threads: any. Whoever comes first answers; the rest is dropped, and so is an answer to a client
/// that is gone.
final class DeferredAnswer implements Answer {
  private final Client client;
  private final Consumer<Reply> told;
  private final AtomicBoolean isGiven = new AtomicBoolean();
  private volatile @Nullable Future<?> timeout;

  /// @param told hears of the answer, on the loop
  DeferredAnswer(Client client, Consumer<Reply> told) {
    this.client = client;
    this.told = told;
  }

  @Override
  public void give(Reply reply) {
    if (isGiven.compareAndSet(false, true)) {
      client.onLoop(() -> answer(reply));
    }
  }

  @Override
  public void giveAfter(long delayMs, Supplier<Reply> reply) {
    timeout =
        client
            .loop()
            .schedule(
                () -> {
                  if (isGiven.compareAndSet(false, true)) {
                    answer(reply.get());
                  }
                },
                delayMs,
                TimeUnit.MILLISECONDS);
  }

  @Override
  public void endedBy(Supplier<Reply> reply) {
    client
        .session()
        .waiting(isError -> {
          if (!isGiven.compareAndSet(false, true)) {
            return false;
          }
          client.onLoop(() -> answer(ended(isError, reply)));
          return true;
        });
  }

  private static Reply ended(boolean isError, Supplier<Reply> reply) {
    return isError ? Reply.error(ErrorText.UNBLOCKED) : reply.get();
  }

  private void answer(Reply reply) {
    Future<?> task = timeout;
    if (task != null) {
      task.cancel(false); // else the loop keeps it until its time
    }
    told.accept(reply);
    client.session().waiting(null);
    client.session().reply(reply, 0);
    client.resume();
  }
}
