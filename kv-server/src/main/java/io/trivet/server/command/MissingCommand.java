package io.trivet.server.command;

import io.trivet.server.reply.ErrorText;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The commands of Redis that are not here and have a refusal of their own, because clients misread
/// "unknown command". In all else they are unknown: COMMAND does not list them, and they break a
/// transaction.
enum MissingCommand {
  /// Redisson takes "unknown command" for a lack of EVALSHA_RO, and sends EVALSHA again for ever.
  EVALSHA(ErrorText.NO_SCRIPTS);

  private final ErrorText refusal;

  MissingCommand(ErrorText refusal) {
    this.refusal = refusal;
  }

  /// The one with a name, in any case; null if there is none.
  static @Nullable MissingCommand named(String name) {
    return Arrays.stream(values())
        .filter(command -> command.name().equalsIgnoreCase(name))
        .findFirst()
        .orElse(null);
  }

  /// What its caller is told.
  ErrorText refusal() {
    return refusal;
  }
}
