package io.trivet.cli.ingest;

import io.trivet.cli.resp.RespClient;
import io.trivet.cli.resp.RespValue;
import io.trivet.storage.value.Bytes;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The way to the primary of one shard, which is opened anew after any trouble. Database 0 is
/// selected between calls.
///
/// Threads: one.
final class Connection implements Closeable {
  /// Something that may fail for a while.
  @FunctionalInterface
  interface Attempt<T> {
    T run() throws IOException;
  }

  private final Shards shards;
  private final int shard;
  private final Patience patience;
  private @Nullable RespClient client;

  Connection(Shards shards, int shard, Patience patience) {
    this.shards = shards;
    this.shard = shard;
    this.patience = patience;
  }

  /// The same client until [#close].
  RespClient open() throws IOException {
    if (client == null) {
      client = shards.connect(shard);
    }
    return client;
  }

  /// Whether this is what [#open] would return.
  boolean is(@Nullable RespClient other) {
    return client != null && client == other;
  }

  /// Repeats it on a new client until it succeeds, patience is over, or a [TargetException] says
  /// that it is of no use.
  <T> T patiently(Attempt<T> attempt) throws IOException {
    while (true) {
      try {
        T result = attempt.run();
        patience.reset();
        return result;
      } catch (TargetException e) {
        throw e;
      } catch (IOException e) {
        close();
        patience.await(String.valueOf(e.getMessage()));
      }
    }
  }

  /// The replies to commands.
  ///
  /// @throws IOException if they are worth another attempt, unless it is a [TargetException]
  List<RespValue> exchange(int database, List<List<Bytes>> commands) throws IOException {
    List<RespValue> replies = talk(database, commands);
    for (int i = 0; i < replies.size(); i++) {
      if (!isTooLargeToDump(commands.get(i), replies.get(i))) {
        sound(replies.subList(i, i + 1));
      }
    }
    return replies;
  }

  /// This `OOM` does not pass, unlike that of a write.
  private static boolean isTooLargeToDump(List<Bytes> command, RespValue reply) {
    return reply instanceof RespValue.Failure error
        && error.code().equals("OOM")
        && command.getFirst().toString().equals("DUMP");
  }

  /// The same for a write that concerns all shards. No transaction can hold that, so no WATCH keeps
  /// it from coming late: it is worth another attempt only if it was answered.
  RespValue order(int database, List<Bytes> command) throws IOException {
    exchange(0, List.of(Words.of("PING"))); // the client may have been closed long ago
    List<RespValue> replies;
    try {
      replies = talk(database, List.of(command));
    } catch (IOException e) {
      throw new TargetException(
          ("the target has not answered %s (%s). A node that hangs would still execute it: restart"
                  + " that node before you repeat the command")
              .formatted(command.getFirst(), e.getMessage()));
    }
    return sound(replies).getFirst();
  }

  private List<RespValue> talk(int database, List<List<Bytes>> commands) throws IOException {
    RespClient open = open();
    List<List<Bytes>> all = new ArrayList<>(commands);
    if (database != 0) {
      all.addFirst(Words.of("SELECT", database));
      all.addLast(Words.of("SELECT", 0));
    }
    all.forEach(open::send);
    open.flush();
    List<RespValue> replies = new ArrayList<>(all.size());
    while (replies.size() < all.size()) {
      replies.add(open.read());
    }
    if (database == 0) {
      return replies;
    }
    sound(List.of(replies.getFirst(), replies.getLast()));
    return replies.subList(1, replies.size() - 1);
  }

  private static List<RespValue> sound(List<RespValue> replies) throws IOException {
    for (RespValue reply : replies) {
      if (reply instanceof RespValue.Failure error && Patience.mayPass(error)) {
        throw new IOException(error.message());
      }
      if (reply instanceof RespValue.Failure error && error.code().equals("NOPERM")) {
        throw new TargetException("the target refuses: " + error.message());
      }
    }
    return replies;
  }

  @Override
  public void close() throws IOException {
    RespClient open = client;
    client = null;
    if (open != null) {
      open.close();
    }
  }
}
