package io.trivet.server.command.hash;

import io.trivet.server.command.Call;
import io.trivet.server.command.CallWords;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.resp.Request;
import io.trivet.storage.value.Bytes;
import java.util.List;
import java.util.function.Predicate;

/// The fields after `FIELDS numfields` in a request whose options may come before or after them.
/// Fields and values stay in the request until they are used.
///
/// @param first the index of the first field in the request
/// @param step 1 for fields, 2 for fields with values
record FieldSpan(Request request, int first, int count, int step) {

  /// The commands differ in what follows a field, and in Redis's errors.
  enum Form {
    EXPIRE(1, ErrorText.NUMFIELDS_NOT_ABOVE_ZERO),
    GET(1, ErrorText.NUMFIELDS_INVALID),
    SET(2, ErrorText.NUMFIELDS_INVALID);

    private final int step;
    private final ErrorText badCount;

    Form(int step, ErrorText badCount) {
      this.step = step;
      this.badCount = badCount;
    }
  }

  /// Reads all remaining arguments.
  ///
  /// @param option takes the option at the next argument; false if there is none
  /// @throws CommandError if an argument is unknown, or the fields are missing or miscounted
  static FieldSpan read(Call call, CallWords words, Form form, Predicate<CallWords> option) {
    FieldSpan span = null;
    while (words.left() > 0) {
      if (words.take("FIELDS")) {
        if (span != null) {
          throw new CommandError(ErrorText.FIELDS_REPEATED);
        }
        span = take(call, words, form);
      } else if (!option.test(words)) {
        throw new CommandError(ErrorText.FIELDS_UNKNOWN_ARGUMENT, words.peek());
      }
    }
    if (span == null) {
      throw new CommandError(ErrorText.FIELDS_ABSENT);
    }
    return span;
  }

  private static FieldSpan take(Call call, CallWords words, Form form) {
    if (form == Form.EXPIRE && words.left() < 2) {
      throw new CommandError(ErrorText.FIELDS_CUT_SHORT);
    }
    if (words.left() == 0) {
      throw new CommandError(ErrorText.WRONG_ARITY, call.spec().name());
    }
    long count = words.isInt64() ? words.takeInt64() : 0;
    if (count < 1 || count > Integer.MAX_VALUE) {
      throw new CommandError(form.badCount);
    }
    int step = form.step;
    if (count > words.left() / step) {
      throw new CommandError(ErrorText.FIELDS_TOO_FEW);
    }
    int first = call.request().count() - words.left();
    words.skip((int) count * step);
    return new FieldSpan(call.request(), first, (int) count, step);
  }

  Bytes field(int index) {
    return request.word(first + index * step);
  }

  /// The value after a field, if the step is 2.
  Bytes value(int index) {
    return request.word(first + index * step + 1);
  }

  /// The length of a field and its value together, if the step is 2.
  int pairBytes(int index) {
    int word = first + index * step;
    return Math.clamp((long) request.length(word) + request.length(word + 1), 0, Integer.MAX_VALUE);
  }

  /// Copies of all fields, if the step is 1.
  List<Bytes> fields() {
    return request.words(first, first + count);
  }
}
