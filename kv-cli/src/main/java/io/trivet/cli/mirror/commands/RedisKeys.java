package io.trivet.cli.mirror.commands;

import io.trivet.cli.bench.process.InfoFields;
import io.trivet.cli.importing.ExpiryHold;
import io.trivet.cli.ingest.TargetWriter;
import io.trivet.cli.ingest.Words;
import io.trivet.cli.resp.RespClient;
import io.trivet.cli.resp.RespValue;
import io.trivet.storage.key.KeyScope;
import io.trivet.storage.snapshot.Visitor;
import io.trivet.storage.value.Bytes;
import java.io.Closeable;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/// Walks the keys of a Redis, on a connection of its own.
record RedisKeys(RespClient client) implements Closeable {
  private static final int PAGE_KEYS = 500;
  private static final Bytes END = Bytes.utf8("0");

  /// Gives keys and fields the deadlines that [ExpiryHold] has postponed. Redis 7.2 has none for
  /// fields. It stops after about 10,000 fields, and returns the number of finished keys and the
  /// cursor in the next one.
  private static final String RESTORE_DEADLINES =
      """
      local shift, span, cursor, fields = tonumber(ARGV[1]), tonumber(ARGV[2]), ARGV[3], 0
      local function real(ms)
        return ms > shift and ms < shift + span and string.format('%.0f', ms - shift)
      end
      for n, key in ipairs(KEYS) do
        if redis.call('TYPE', key).ok == 'hash' and not redis.pcall('HPEXPIRETIME', key, 'FIELDS', 1, '').err then
          repeat
            if fields >= 10000 then return {tostring(n - 1), cursor} end
            local page = redis.call('HSCAN', key, cursor, 'COUNT', 500)
            cursor, fields = page[1], fields + #page[2] / 2
            for i = 1, #page[2], 2 do
              local ms = real(redis.call('HPEXPIRETIME', key, 'FIELDS', 1, page[2][i])[1])
              if ms then redis.call('HPEXPIREAT', key, ms, 'FIELDS', 1, page[2][i]) end
            end
          until cursor == '0'
        end
        cursor = '0'
        local ms = real(redis.call('PEXPIRETIME', key))
        if ms then redis.call('PEXPIREAT', key, ms) end
      end
      return {tostring(#KEYS), '0'}
      """;

  /// The databases of a scope that have any keys.
  List<Integer> databases(KeyScope scope) throws IOException {
    return InfoFields.parse(TargetWriter.expectSuccess(client.call("INFO", "keyspace")).text())
        .fields()
        .keySet()
        .stream()
        .filter(field -> field.matches("db\\d+"))
        .map(field -> Integer.valueOf(field.substring(2)))
        .filter(scope::touches)
        .sorted()
        .toList();
  }

  /// Emits the keys of a database in pages, without bookmarks, while a condition holds.
  void scan(int database, KeyScope scope, BooleanSupplier continues, Visitor<List<Bytes>> pages)
      throws IOException {
    TargetWriter.expectSuccess(client.call(Words.of("SELECT", database)));
    Bytes cursor = END;
    do {
      RespValue page = client.call(Words.of("SCAN", cursor, "COUNT", PAGE_KEYS));
      cursor = Words.strings(page).getFirst();
      pages.visit(
          Words.strings(Words.items(page).getLast()).stream()
              .filter(key -> scope.contains(database, key) && !LinkBookmark.isKey(key))
              .toList());
    } while (!cursor.equals(END) && continues.getAsBoolean());
  }

  /// The keys of all links' bookmarks.
  Set<Bytes> bookmarks() throws IOException {
    TargetWriter.expectSuccess(client.call(Words.of("SELECT", 0)));
    Set<Bytes> found = new HashSet<>();
    Bytes cursor = END;
    do {
      RespValue page =
          client.call(
              Words.of(
                  "SCAN", cursor, "MATCH", "*" + LinkBookmark.SUFFIX, "COUNT", 10 * PAGE_KEYS));
      cursor = Words.strings(page).getFirst();
      found.addAll(Words.strings(Words.items(page).getLast()));
    } while (!cursor.equals(END));
    return found;
  }

  /// Whether the server has any key or library of a scope.
  boolean hasAny(KeyScope scope) throws IOException {
    boolean[] isFound = {scope.isAll() && !Words.items(client.call("FUNCTION", "LIST")).isEmpty()};
    for (int database : databases(scope)) {
      scan(database, scope, () -> !isFound[0], keys -> isFound[0] |= !keys.isEmpty());
    }
    return isFound[0];
  }

  /// Ends the hold on a scope's deadlines. It may be repeated.
  void restoreDeadlines(KeyScope scope) throws IOException {
    for (int database : databases(scope)) {
      scan(database, scope, () -> true, this::restorePage);
    }
  }

  private void restorePage(List<Bytes> keys) throws IOException {
    Bytes cursor = END;
    for (int done = 0; done < keys.size(); ) {
      List<Bytes> left = keys.subList(done, keys.size());
      List<Bytes> progress =
          Words.strings(
              client.call(
                  Words.of(
                      "EVAL",
                      RESTORE_DEADLINES,
                      left.size(),
                      left,
                      ExpiryHold.SHIFT_MS,
                      ExpiryHold.HELD_BELOW_MS,
                      cursor)));
      done += Integer.parseInt(progress.getFirst().toString());
      cursor = progress.getLast();
    }
  }

  @Override
  public void close() throws IOException {
    client.close();
  }
}
