package io.trivet.cli.mirror.commands;

import io.trivet.cli.ingest.Words;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Turns [KeyOperation]s into commands for Redis 7.0 and later. Scripts do what has no command.
public final class RedisCommands {
  private static final String INSERT_AT =
      """
      local old = redis.call('LINDEX', KEYS[1], ARGV[1])
      if not old then return redis.call('RPUSH', KEYS[1], ARGV[2]) end
      redis.call('LSET', KEYS[1], ARGV[1], ARGV[3])
      redis.call('LINSERT', KEYS[1], 'AFTER', ARGV[3], old)
      return redis.call('LSET', KEYS[1], ARGV[1], ARGV[2])
      """;

  /// Searches from the nearer end of the list.
  private static final String REMOVE_MARKED =
      """
      local sign = 2 * ARGV[1] > redis.call('LLEN', KEYS[1]) and '-' or ''
      return redis.call('LREM', KEYS[1], sign .. ARGV[2], ARGV[3])
      """;

  private static final String PUT_GROUP =
      """
      redis.pcall('XGROUP', 'CREATE', KEYS[1], ARGV[1], '0', 'MKSTREAM')
      return redis.call('XGROUP', 'SETID', KEYS[1], unpack(ARGV))
      """;

  /// Without XNACK, the entry goes to a consumer without a name, and is idle at once.
  private static final String RELEASE =
      """
      if type(redis.pcall('XNACK', KEYS[1], unpack(ARGV))) == 'number' then return 1 end
      return redis.call('XCLAIM', KEYS[1], ARGV[1], '', 0, ARGV[5], 'TIME', 0,
        'RETRYCOUNT', ARGV[7], 'FORCE', 'JUSTID')
      """;

  private static final String IF_SUPPORTED = "redis.pcall(ARGV[1], KEYS[1], unpack(ARGV, 2))";

  /// Takes a command for a database.
  @FunctionalInterface
  public interface Sink {
    void add(int database, List<Bytes> command) throws IOException;
  }

  /// Equals no list element and no group's name.
  private final String marker = UUID.randomUUID().toString();

  private final Sink sink;

  /// The last of a run of removals with descending indexes, which share one pass over their list.
  private @Nullable KeyOperation lastRemoval;

  private long removals;

  public RedisCommands(Sink sink) {
    this.sink = sink;
  }

  /// Emits the commands of an operation. A `flushdb` must cover the whole database.
  public void add(KeyOperation operation) throws IOException {
    List<Bytes> arguments = operation.arguments();
    Bytes key = operation.key();
    if (!continuesRemovals(operation)) {
      finish();
    }
    switch (operation.name()) {
      case "hexpired" -> {} // those fields have deadlines of their own
      case "flushdb" -> emit(operation, "FLUSHDB", "ASYNC");
      case "swapdb" -> emit(operation, "SWAPDB", operation.database(), arguments);
      case "function-flush" -> emit(operation, "FUNCTION", "FLUSH");
      case "function-load" -> emit(operation, "FUNCTION", "LOAD", arguments);
      case "renamefrom" -> emit(operation, "RENAME", arguments, key);
      case "copyfrom" ->
          sink.add(
              Integer.parseInt(arguments.getLast().toString()),
              Words.of("COPY", arguments.getFirst(), key, "DB", operation.database(), "REPLACE"));
      case "linsertat" -> emit(operation, "EVAL", INSERT_AT, 1, key, arguments, marker);
      case "lremat" -> {
        emit(operation, "LSET", key, arguments, marker);
        lastRemoval = operation;
        removals++;
      }
      case "xsetid" -> {
        emit(operation, "XGROUP", "CREATE", key, marker, 0, "MKSTREAM");
        emit(operation, "XGROUP", "DESTROY", key, marker);
        emit(operation, "XSETID", key, arguments);
      }
      case "xgroup-setid" -> emit(operation, "EVAL", PUT_GROUP, 1, key, arguments);
      case "xgroup-destroy", "xgroup-createconsumer", "xgroup-delconsumer" ->
          emit(operation, List.of(operation.name().split("-", -1)), key, arguments);
      case "xnack" -> emit(operation, "EVAL", RELEASE, 1, key, arguments);
      case "xcfgset", "xidmprecord" ->
          emit(operation, "EVAL", IF_SUPPORTED, 1, key, operation.name(), arguments);
      default -> emit(operation, operation.name(), key, arguments);
    }
  }

  private boolean continuesRemovals(KeyOperation next) {
    return lastRemoval != null
        && next.name().equals("lremat")
        && next.database() == lastRemoval.database()
        && next.key().equals(lastRemoval.key())
        && indexOf(next) < indexOf(lastRemoval);
  }

  private static long indexOf(KeyOperation removal) {
    return Long.parseLong(removal.arguments().getFirst().toString());
  }

  /// Emits what [#add] has held back.
  public void finish() throws IOException {
    KeyOperation last = lastRemoval;
    if (last != null) {
      emit(last, "EVAL", REMOVE_MARKED, 1, last.key(), last.arguments(), removals, marker);
      lastRemoval = null;
      removals = 0;
    }
  }

  private void emit(KeyOperation operation, Object... words) throws IOException {
    sink.add(operation.database(), Words.of(words));
  }
}
