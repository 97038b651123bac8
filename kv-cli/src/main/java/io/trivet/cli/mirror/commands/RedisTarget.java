package io.trivet.cli.mirror.commands;

import io.trivet.cli.bench.process.InfoFields;
import io.trivet.cli.importing.ExpiryHold;
import io.trivet.cli.ingest.Words;
import io.trivet.cli.resp.RespClient;
import io.trivet.cli.resp.RespValue;
import io.trivet.server.link.BrokenLinkException;
import io.trivet.server.link.LinkDefinition;
import io.trivet.server.link.LinkRole;
import io.trivet.server.link.LinkState;
import io.trivet.server.link.SourcePosition;
import io.trivet.server.link.reader.Change;
import io.trivet.server.link.runner.BatchEdits;
import io.trivet.storage.change.Edit;
import io.trivet.storage.key.KeyScope;
import io.trivet.storage.txn.Libraries;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.StreamId;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// A Redis or Valkey as a target. All deadlines are postponed until it becomes the owner, because a
/// key must not expire while its extension is in flight (M7).
final class RedisTarget extends CommandTarget {
  private static final long DEFAULT_QUERY_BUFFER_BYTES = 1L << 30;
  private static final long MIN_DIVIDED_BYTES = 1 << 20;
  private static final int MEMORY_PER_QUEUED_BYTE = 8;
  private static final int SAVE_ATTEMPTS = 100;
  private static final long SAVE_RETRY_NS = 100_000_000;

  private final BatchEdits edits = new BatchEdits();
  private final RedisCommands redisCommands = new RedisCommands(this::addCommand);
  private final EffectCommands commands = new EffectCommands(ExpiryHold::hold, this::addOperation);
  private final KeyScope definedScope;
  private int highestDatabase;
  private boolean hasScanned;
  private long maxBatchBytes = Long.MAX_VALUE;
  private Change.@Nullable Restart restart;

  /// Whether the target lacked any operation of the current edit.
  private boolean isEditNew;

  RedisTarget(String name, Connector connector, LinkDefinition definition) throws IOException {
    super(name, connector, definition);
    this.definedScope = definition.scope();
  }

  @Override
  public void requireSuitable() throws IOException {
    Map<String, String> info;
    try (RespClient client = connector.connect()) {
      info = InfoFields.ask(client).fields();
    }
    if (info.getOrDefault("redis_version", "").matches("[1-6]\\..*")) {
      throw new BrokenLinkException(name() + " is older than Redis 7.0. Upgrade it");
    }
    if (!info.getOrDefault("maxmemory_policy", "noeviction").equals("noeviction")) {
      throw new BrokenLinkException(
          name() + " may evict keys. Set its maxmemory-policy to noeviction until the failover");
    }
  }

  /// Redis disconnects a client whose queued commands exceed the limit, and counts them towards
  /// `maxmemory`.
  @Override
  public Change.Restart resolve() throws IOException {
    try (RespClient client = connector.connect()) {
      String limit = setting(client, "client-query-buffer-limit");
      maxBatchBytes = (limit.isEmpty() ? DEFAULT_QUERY_BUFFER_BYTES : Long.parseLong(limit)) / 3;
      Map<String, String> info = InfoFields.ask(client).fields();
      long maxMemory = Long.parseLong(info.getOrDefault("maxmemory", "0"));
      if (maxMemory > 0) {
        long freeBytes = maxMemory - Long.parseLong(info.getOrDefault("used_memory", "0"));
        maxBatchBytes =
            Math.min(
                maxBatchBytes, Math.max(MIN_DIVIDED_BYTES, freeBytes / MEMORY_PER_QUEUED_BYTE));
      }
    }
    return super.resolve();
  }

  /// Empty if the server refuses CONFIG, as a managed one may.
  private static String setting(RespClient client, String name) throws IOException {
    return client.call("CONFIG", "GET", name) instanceof RespValue.Array(List<RespValue> found)
            && !found.isEmpty()
        ? found.getLast().text()
        : "";
  }

  @Override
  public boolean hasKeys(KeyScope scope) throws IOException {
    try (RedisKeys keys = new RedisKeys(connector.connect())) {
      return keys.hasAny(scope);
    }
  }

  @Override
  public void clear() throws IOException {
    try (RedisKeys keys = new RedisKeys(connector.connect())) {
      for (int database : keys.databases(scope())) {
        if (mayFlush(database)) {
          add(new Edit.Flush(database));
        } else {
          keys.scan(database, scope(), () -> true, page -> deletePage(database, page));
        }
      }
    }
    if (scope().isAll()) {
      add(Edit.Effect.delete(Edit.LIBRARIES, Libraries.KEY));
    }
    progress.endChange();
  }

  @Override
  public void add(Change change) throws IOException {
    restart = change.restart();
    for (Edit edit : EffectCommands.keepingLists(change.edits())) {
      add(edit);
    }
    redisCommands.finish();
    progress.endChange();
  }

  private void add(Edit edit) throws IOException {
    isEditNew = false;
    if (edit instanceof Edit.Copy copy) {
      requireDatabase(copy.database());
    }
    if (edit instanceof Edit.Swap swap) {
      swap(swap);
    } else if (edit instanceof Edit.Flush flush
        && !(flush.isWhole() && mayFlush(flush.database()))) {
      deleteKeys(flush);
    } else if (!(edit instanceof Edit.OfKey each && each.key().equals(batches.key()))) {
      commands.translate(edit);
    }
    if (isEditNew) {
      edits.add(edit);
    }
  }

  private void addOperation(KeyOperation operation) throws IOException {
    if (beginOperation()) {
      redisCommands.add(operation);
    }
  }

  /// Returns false if the target has the operation already.
  private boolean beginOperation() throws IOException {
    if (!progress.next()) {
      return false;
    }
    isEditNew = true;
    divideIfTooLarge();
    return true;
  }

  private boolean isTooLarge() {
    return restart != null && batches.bytes() >= maxBatchBytes;
  }

  private boolean divideIfTooLarge() throws IOException {
    Change.Restart change = restart;
    if (change == null || !isTooLarge()) {
      return false;
    }
    redisCommands.finish();
    progress.divide(change);
    commit(change.position());
    return true;
  }

  /// All bookmarks stay in database 0.
  private void swap(Edit.Swap swap) throws IOException {
    if (!beginOperation()) {
      return;
    }
    int higher = Math.max(swap.one(), swap.other());
    requireDatabase(higher);
    redisCommands.add(new KeyOperation(swap.one(), Bytes.EMPTY, "swapdb", Words.of(swap.other())));
    if (Math.min(swap.one(), swap.other()) == 0 && higher > 0) {
      try (RedisKeys redis = new RedisKeys(connector.connect())) {
        for (Bytes bookmark : scope().isAll() ? Set.of(batches.key()) : redis.bookmarks()) {
          addCommand(higher, Words.of("MOVE", bookmark, 0));
        }
      }
    }
  }

  /// Database 0 may have the bookmarks of links with other scopes.
  private boolean mayFlush(int database) {
    return database == 0 ? scope().isAll() : scope().containsAllOf(database);
  }

  /// A seed needs no atomic flush, and one transaction could exceed the query buffer.
  private void deletePage(int database, List<Bytes> keys) throws IOException {
    if (!keys.isEmpty()) {
      addCommand(database, Words.of("UNLINK", keys));
    }
    commit(batches.latest().link().inbound().position());
  }

  private void deleteKeys(Edit.Flush flush) throws IOException {
    if (beginOperation()) {
      redisCommands.finish();
      do {
        deleteKeysThatFit(flush);
      } while (divideIfTooLarge());
    }
  }

  private void deleteKeysThatFit(Edit.Flush flush) throws IOException {
    batches.await();
    hasScanned = true;
    try (RedisKeys redis = new RedisKeys(connector.connect())) {
      BatchEdits.KeyLister stored =
          (database, sink) -> {
            if (redis.databases(KeyScope.ALL).contains(database)) {
              redis.scan(
                  database,
                  KeyScope.ALL,
                  () -> !isTooLarge(),
                  page -> {
                    for (Bytes key : page) {
                      sink.visit(key);
                    }
                  });
            }
          };
      edits.flushedKeys(
          flush, scope(), stored, key -> addCommand(flush.database(), Words.of("UNLINK", key)));
    }
  }

  private void addCommand(int database, List<Bytes> command) throws IOException {
    requireDatabase(database);
    batches.add(database, command);
  }

  /// After a failed SELECT, the rest of the transaction would change another database.
  private void requireDatabase(int database) throws IOException {
    if (database > highestDatabase) {
      try (RespClient client = connector.connect()) {
        if (client.call(Words.of("SELECT", database)) instanceof RespValue.Failure(String error)) {
          throw new BrokenLinkException(
              "%s refuses database %d: %s".formatted(name(), database, error));
        }
      }
      highestDatabase = database;
    }
  }

  @Override
  public boolean isFull() {
    return hasScanned || super.isFull();
  }

  @Override
  public void commit(SourcePosition position) throws IOException {
    batches.commit(
        new LinkBookmark(batches.latest().nextBatch(position), StreamId.MIN, progress.toStore(0)));
    edits.clear();
    hasScanned = false;
  }

  @Override
  public long rollbackWindowMs() {
    return REDIS_ROLLBACK_WINDOW_MS;
  }

  @Override
  public void prepareForWrites() throws IOException {
    try (RedisKeys keys = new RedisKeys(connector.connect())) {
      keys.restoreDeadlines(scope());
    }
  }

  @Override
  public void update(UnaryOperator<LinkState> change) throws IOException {
    super.update(change);
    if (known().all(LinkRole.OWNER, LinkRole.NONE)) {
      requestSnapshot();
    }
  }

  /// An earlier snapshot lacks the last writes, and has the postponed deadlines.
  private void requestSnapshot() throws IOException {
    try (RespClient client = connector.connect()) {
      if (!setting(client, "save").isEmpty()) {
        for (int left = SAVE_ATTEMPTS;
            left > 0
                && client.call("BGSAVE", "SCHEDULE") instanceof RespValue.Failure(String error)
                && error.contains("in progress");
            left--) {
          LockSupport.parkNanos(SAVE_RETRY_NS);
        }
      }
    }
  }

  private KeyScope scope() {
    return known().exists() ? known().state().scope() : definedScope;
  }
}
