package io.trivet.server.command.generic;

import static io.trivet.server.command.Arguments.block;
import static io.trivet.server.command.Arguments.bytes;
import static io.trivet.server.command.Arguments.int64;
import static io.trivet.server.command.Arguments.key;
import static io.trivet.server.command.Arguments.keys;
import static io.trivet.server.command.Arguments.token;
import static io.trivet.server.command.CommandFlag.WRITE;
import static io.trivet.server.command.CommandGroup.GENERIC;
import static io.trivet.server.command.KeyFlag.ACCESS;
import static io.trivet.server.command.KeyFlag.DELETE;
import static io.trivet.server.command.KeyFlag.INCOMPLETE;
import static io.trivet.server.command.KeyFlag.RW;
import static io.trivet.server.command.ShardStrategy.Plain.UNSUPPORTED;

import io.trivet.server.bytes.Int64Text;
import io.trivet.server.command.AclCategory;
import io.trivet.server.command.Block;
import io.trivet.server.command.BytesArg;
import io.trivet.server.command.Call;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.Int64Arg;
import io.trivet.server.command.KeyArg;
import io.trivet.server.command.Repeated;
import io.trivet.server.command.Token;
import io.trivet.server.command.generic.Migration.Departure;
import io.trivet.server.dump.ValueWriter;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.ReplySize;
import io.trivet.server.resp.Request;
import io.trivet.server.view.ServerAccess;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;

/// MIGRATE: takes keys to another server, by RESTORE there.
final class Migrate {
  private static final long DEFAULT_TIMEOUT_MS = 1000;
  private static final int FIRST_OPTION = 6;
  private static final byte[] AUTH_WORD = Bytes.utf8("AUTH").array();
  private static final byte[] AUTH2_WORD = Bytes.utf8("AUTH2").array();

  private static final BytesArg HOST = bytes("host");
  private static final Int64Arg PORT = int64("port");
  private static final Repeated KEYS =
      keys("keys", RW, ACCESS, DELETE, INCOMPLETE).after("KEYS").optional();
  private static final KeyArg KEY = key("key", RW, ACCESS, DELETE).unless(KEYS);
  private static final Int64Arg DATABASE = int64("destination-db");
  private static final Int64Arg TIMEOUT = int64("timeout");
  private static final Token COPY = token("COPY");
  private static final Token REPLACE = token("REPLACE");
  private static final BytesArg AUTH = bytes("auth").shownAs("password").after("AUTH").optional();
  private static final BytesArg USERNAME = bytes("username");
  private static final BytesArg PASSWORD = bytes("password");
  private static final Block AUTH2 = block("auth2", USERNAME, PASSWORD).after("AUTH2").optional();

  static final CommandSpec SPEC =
      CommandSpec.named("MIGRATE")
          .since("2.6.0")
          .group(GENERIC)
          .summary("Moves or copies keys to another server; with KEYS the key is the empty string.")
          .complexity("O(N), N being the size of the values")
          .hints("nondeterministic_output")
          .flags(WRITE)
          .categories(AclCategory.DANGEROUS)
          .arguments(HOST, PORT, KEY, DATABASE, TIMEOUT, COPY, REPLACE, AUTH, AUTH2, KEYS)
          .secrets(Migrate::isSecret)
          .acrossShards(UNSUPPORTED)
          .remoteCallHandler(Migrate::begin);

  private Migrate() {}

  private static boolean isSecret(Request request, int word) {
    return word > FIRST_OPTION
        && (request.isWord(word - 1, AUTH_WORD)
            || request.isWord(word - 1, AUTH2_WORD)
            || request.isWord(word - 2, AUTH2_WORD));
  }

  private static Migration begin(Call call, ServerAccess server, KeyspaceTxn txn) {
    if (call.has(KEYS) && !call.get(KEY).isEmpty()) {
      throw new CommandError(ErrorText.MIGRATE_KEY_NOT_EMPTY);
    }
    Bytes command = Bytes.utf8(server.cluster() == null ? "RESTORE" : "RESTORE-ASKING");
    List<Departure> departures = new ArrayList<>();
    ReplySize size = new ReplySize();
    for (Bytes key :
        new LinkedHashSet<>(call.has(KEYS) ? call.all(KEYS) : List.of(call.get(KEY)))) {
      Bytes payload = ValueWriter.dumpLoaded(key, txn);
      if (payload != null) {
        long expiresAtMs = txn.expiresAtMs(key);
        long ttlMs = expiresAtMs == KeyspaceTxn.NEVER ? 0 : Math.max(1, expiresAtMs - txn.nowMs());
        List<Bytes> request =
            new ArrayList<>(List.of(command, key, Int64Text.format(ttlMs), payload));
        if (call.has(REPLACE)) {
          request.add(Bytes.utf8("REPLACE"));
        }
        departures.add(new Departure(key, txn.version(key), expiresAtMs, request));
        size.add(departures.getLast().heapBytes());
      }
    }
    return new Migration(target(call), departures, txn.space(), call.has(COPY));
  }

  private static Migration.Target target(Call call) {
    List<List<Bytes>> greetings = new ArrayList<>();
    if (call.has(AUTH2)) {
      greetings.add(List.of(Bytes.of(AUTH_WORD), call.get(USERNAME), call.get(PASSWORD)));
    } else if (call.has(AUTH)) {
      greetings.add(List.of(Bytes.of(AUTH_WORD), call.get(AUTH)));
    }
    greetings.add(List.of(Bytes.utf8("SELECT"), Int64Text.format(call.get(DATABASE))));
    long timeoutMs = call.get(TIMEOUT) > 0 ? call.get(TIMEOUT) : DEFAULT_TIMEOUT_MS;
    return new Migration.Target(call.get(HOST).toString(), call.get(PORT), timeoutMs, greetings);
  }
}
