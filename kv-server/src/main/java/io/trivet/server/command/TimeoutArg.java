package io.trivet.server.command;

import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.resp.Request;
import io.trivet.storage.value.Bytes;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/// How long a command may wait; 0 is for ever. Reading it by [Call#get(TimeoutArg)] gives
/// milliseconds, rounded up.
public final class TimeoutArg extends WordArgument<TimeoutArg> {

  /// How clients write it.
  enum Unit {
    /// A double.
    SECONDS,
    /// An integer.
    MILLISECONDS
  }

  private final Unit unit;

  TimeoutArg(String name, @Nullable Keyword token, boolean isOptional, Unit unit) {
    super(name, token, isOptional);
    this.unit = unit;
  }

  /// The request of a call that has waited already, and goes on elsewhere. One that waits for ever
  /// stays as it is; no other comes to do so.
  ///
  /// @param leftMs what is left of a timeout of so many milliseconds
  public static Request shortened(Call call, LongUnaryOperator leftMs) {
    Request request = call.remembered() instanceof Request fixed ? fixed : call.request();
    List<Bytes> words = new ArrayList<>(request.words(0, request.count()));
    for (Argument argument : call.spec().scope().members()) {
      if (argument instanceof TimeoutArg timeout && call.has(timeout) && call.get(timeout) > 0) {
        long ms = Math.max(1, leftMs.applyAsLong(call.get(timeout)));
        BigDecimal number = BigDecimal.valueOf(ms, timeout.unit == Unit.SECONDS ? 3 : 0);
        words.set(call.word(timeout), Bytes.utf8(number.toPlainString()));
      }
    }
    return Request.of(words);
  }

  @Override
  TimeoutArg with(@Nullable Keyword token, boolean isOptional) {
    return new TimeoutArg(name(), token, isOptional, unit);
  }

  @Override
  boolean isChecked() {
    return true;
  }

  @Override
  void check(Request request, int word, String commandName) {
    timeoutMs(request, word);
  }

  /// The timeout that a word is.
  ///
  /// @throws CommandError if it is none
  long timeoutMs(Request request, int word) {
    long timeoutMs =
        unit == Unit.SECONDS ? secondsAsMs(request.float64(word)) : integerMs(request, word);
    if (timeoutMs < 0) {
      throw new CommandError(ErrorText.TIMEOUT_NEGATIVE);
    }
    return timeoutMs;
  }

  private static long secondsAsMs(double seconds) {
    if (Double.isNaN(seconds)) {
      throw new CommandError(ErrorText.TIMEOUT_NOT_A_FLOAT);
    }
    double timeoutMs = Math.ceil(seconds * 1000);
    if (timeoutMs >= 0x1p63) {
      throw new CommandError(ErrorText.TIMEOUT_OUT_OF_RANGE);
    }
    return (long) timeoutMs;
  }

  private static long integerMs(Request request, int word) {
    if (!request.isInt64(word)) {
      throw new CommandError(ErrorText.TIMEOUT_NOT_AN_INTEGER);
    }
    return request.int64(word);
  }

  @Override
  ArgumentType type() {
    return unit == Unit.SECONDS ? ArgumentType.DOUBLE : ArgumentType.INTEGER;
  }
}
