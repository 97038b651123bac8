package io.trivet.server.command.string;

import static io.trivet.server.command.Arguments.key;
import static io.trivet.server.command.Arguments.parsed;
import static io.trivet.server.command.CommandFlag.FAST;
import static io.trivet.server.command.CommandFlag.READONLY;
import static io.trivet.server.command.CommandGroup.STRING;
import static io.trivet.server.command.KeyFlag.ACCESS;
import static io.trivet.server.command.KeyFlag.RO;

import io.trivet.server.bytes.Xxh3;
import io.trivet.server.command.ArgumentType;
import io.trivet.server.command.Call;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.KeyArg;
import io.trivet.server.command.ParsedArg;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.Bytes;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/// DIGEST: the XXH3 hash of the string at a key, as 16 hexadecimal digits.
final class Digest {
  private static final int DIGITS = 16;

  private static final KeyArg KEY = key("key", RO, ACCESS);

  static final CommandSpec SPEC =
      CommandSpec.named("DIGEST")
          .since("8.4.0")
          .group(STRING)
          .summary("Returns the XXH3 hash of a string, for use with IFDEQ and IFDNE.")
          .complexity("O(N), N being the length of the string")
          .flags(READONLY, FAST)
          .arguments(KEY)
          .handler(Digest::execute);

  private Digest() {}

  /// Declares a digest that the client supplies. As in Redis, only its length is checked.
  static ParsedArg<Bytes> argument(String name) {
    return parsed(name, ArgumentType.STRING, Digest::requireLength);
  }

  /// Whether a key holds a string with this digest, which may be in either case.
  ///
  /// @throws io.trivet.storage.txn.WrongTypeException if the key holds no string
  static boolean matches(Bytes digest, Bytes key, KeyspaceTxn txn) {
    return digest.toString().equalsIgnoreCase(of(key, txn));
  }

  private static Reply execute(Call call, KeyspaceTxn txn) {
    String digest = of(call.get(KEY), txn);
    return digest == null ? Reply.absent() : Reply.bulk(digest);
  }

  private static @Nullable String of(Bytes key, KeyspaceTxn txn) {
    return txn.findString(key)
        ? HexFormat.of().toHexDigits(Xxh3.of(txn.valueAddress(), txn.valueLength()))
        : null;
  }

  private static Bytes requireLength(Bytes digest) {
    if (digest.length() != DIGITS) {
      throw new CommandError(ErrorText.DIGEST_LENGTH);
    }
    return digest;
  }
}
