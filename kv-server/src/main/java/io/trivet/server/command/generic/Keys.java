package io.trivet.server.command.generic;

import static io.trivet.server.command.Arguments.pattern;
import static io.trivet.server.command.CommandFlag.READONLY;
import static io.trivet.server.command.CommandGroup.GENERIC;
import static io.trivet.server.command.ShardStrategy.Plain.WHOLE_SHARDS;

import io.trivet.server.bytes.GlobPattern;
import io.trivet.server.command.AclCategory;
import io.trivet.server.command.BytesArg;
import io.trivet.server.command.Call;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.Patterns;
import io.trivet.server.command.RequestPolicy;
import io.trivet.server.command.ResponsePolicy;
import io.trivet.server.command.Routing;
import io.trivet.server.reply.Reply;
import io.trivet.server.reply.ReplySize;
import io.trivet.storage.txn.KeyVisitor;
import io.trivet.storage.txn.KeyspaceScan;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.List;

/// KEYS: all keys that match a pattern.
public final class Keys {
  private static final BytesArg PATTERN = pattern("pattern");

  /// The declaration of KEYS.
  public static final CommandSpec SPEC =
      CommandSpec.named("KEYS")
          .since("1.0.0")
          .group(GENERIC)
          .summary("Lists the keys of the database that match a pattern.")
          .complexity("O(N), N being the number of keys in the database")
          .hints("request_policy:all_shards", "nondeterministic_output_order")
          .routing(Routing.of(RequestPolicy.ALL_SHARDS, ResponsePolicy.ELEMENTS).matching(PATTERN))
          .flags(READONLY)
          .categories(AclCategory.DANGEROUS)
          .arguments(PATTERN)
          .acrossShards(WHOLE_SHARDS)
          .scanHandler(Keys::execute);

  private Keys() {}

  private static Reply execute(Call call, KeyspaceScan scan) {
    GlobPattern wanted = Patterns.of(call.get(PATTERN));
    List<Bytes> found = new ArrayList<>();
    ReplySize size = new ReplySize();
    KeyVisitor visitor =
        (key, _, _) -> {
          if (wanted.isAll() || wanted.matches(key)) {
            size.add(key);
            found.add(key);
          }
        };
    if (wanted.isLiteral()) {
      scan.find(wanted.literalPrefix(), visitor);
    } else {
      Patterns.scan(scan, wanted, 0, Long.MAX_VALUE, visitor);
    }
    return Reply.bulks(found);
  }
}
