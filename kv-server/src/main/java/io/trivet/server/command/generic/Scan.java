package io.trivet.server.command.generic;

import static io.trivet.server.command.Arguments.bytes;
import static io.trivet.server.command.CommandFlag.READONLY;
import static io.trivet.server.command.CommandGroup.GENERIC;
import static io.trivet.server.command.ShardStrategy.Plain.WHOLE_SHARDS;

import io.trivet.server.bytes.GlobPattern;
import io.trivet.server.command.BytesArg;
import io.trivet.server.command.Call;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.Int64Arg;
import io.trivet.server.command.ParsedArg;
import io.trivet.server.command.Patterns;
import io.trivet.server.command.RequestPolicy;
import io.trivet.server.command.ResponsePolicy;
import io.trivet.server.command.Routing;
import io.trivet.server.command.ScanCursor;
import io.trivet.server.command.ScanOptions;
import io.trivet.server.reply.Reply;
import io.trivet.server.reply.ReplySize;
import io.trivet.storage.key.PlacementRules;
import io.trivet.storage.txn.KeyspaceScan;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.ValueType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// SCAN: a part of the keys of the database, and where to go on.
///
/// The cursor is the place in the order of slots and hashes, so it needs no memory here and stays
/// good on any node that has the data.
public final class Scan {
  private static final ParsedArg<Long> CURSOR = ScanOptions.cursorArg();
  private static final ParsedArg<GlobPattern> MATCH = ScanOptions.matchArg();
  private static final Int64Arg COUNT = ScanOptions.countArg();
  private static final BytesArg TYPE = bytes("type").after("TYPE").optional();

  /// The declaration of SCAN.
  public static final CommandSpec SPEC =
      CommandSpec.named("SCAN")
          .since("2.8.0")
          .group(GENERIC)
          .summary("Lists some keys of the database and says where to go on.")
          .complexity("O(1) a call, O(N) for all calls together, N being the number of keys")
          .history("6.0.0", "TYPE.")
          .hints("nondeterministic_output", "request_policy:special", "response_policy:special")
          .routing(Routing.of(RequestPolicy.ALL_SHARDS, ResponsePolicy.CURSOR).matching(MATCH))
          .flags(READONLY)
          .arguments(CURSOR, MATCH, COUNT, TYPE)
          .acrossShards(WHOLE_SHARDS)
          .scanHandler(Scan::execute);

  private Scan() {}

  /// Replies with the next cursor, 0 at the end, and the keys.
  private static Reply execute(Call call, KeyspaceScan scan) {
    ScanOptions options = ScanOptions.of(call, CURSOR, MATCH, COUNT);
    PlacementRules rules = scan.rules();
    if (ScanCursor.isOutdated(options.cursor(), rules)) {
      return ScanOptions.reply(ScanCursor.restart(rules), List.of());
    }
    Bytes type = call.find(TYPE);
    String typeName = type == null ? null : type.toString();
    List<Bytes> found = new ArrayList<>();
    ReplySize size = new ReplySize();
    long next =
        Patterns.scan(
            scan,
            call.find(MATCH),
            ScanCursor.position(options.cursor()),
            options.count(),
            (key, kind, _) -> {
              if (isOf(typeName, kind.type()) && options.accepts(key.array(), 0, key.length())) {
                size.add(key);
                found.add(key);
              }
            });
    return ScanOptions.reply(ScanCursor.of(next, rules), found);
  }

  /// The name of a type may be in any case; one that no type has matches nothing.
  private static boolean isOf(@Nullable String name, @Nullable ValueType type) {
    return name == null || (type != null && type.wireName().equalsIgnoreCase(name));
  }
}
