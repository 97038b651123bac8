package io.trivet.it.difference;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// Replaces the arguments that would make a reply depend on the clock, block for long, or confuse a
/// reference.
final class SafeRequests {
  /// Seconds or milliseconds that no test lasts.
  static final String LONG_TIME = "1000000";

  private static final Pattern SHORT_TIME = Pattern.compile("[1-9]\\d{0,5}");
  private static final Pattern TIME_OPTION = Pattern.compile("(?i)EX|PX|CLAIM|IDLE");
  private static final Pattern TIME_SECOND =
      Pattern.compile("(?i)P?SETEX|H?P?EXPIRE|RESTORE(-ASKING)?");
  private static final Pattern TIME_FOURTH = Pattern.compile("(?i)X(AUTO)?CLAIM");
  private static final Pattern DIGEST_OPTION = Pattern.compile("(?i)IFD(EQ|NE)");

  private SafeRequests() {}

  static List<String> of(List<String> request) {
    List<String> words = new ArrayList<>(request);
    for (int i = 2; i < words.size(); i++) {
      String before = words.get(i - 1);
      if (isTime(request, i) && SHORT_TIME.matcher(words.get(i)).matches()) {
        words.set(i, LONG_TIME);
      } else if (before.equalsIgnoreCase("BLOCK") && words.get(i).matches("\\d+")) {
        words.set(i, "1");
      } else if (DIGEST_OPTION.matcher(before).matches() && repliesTwice(request, words.get(i))) {
        words.set(i, Vocabulary.UNKNOWN_DIGEST);
      }
    }
    return List.copyOf(words);
  }

  /// A time to live or an idle time, which would pass on one server before the other.
  private static boolean isTime(List<String> request, int index) {
    return TIME_OPTION.matcher(request.get(index - 1)).matches()
        || (index == 2 && TIME_SECOND.matcher(request.getFirst()).matches())
        || (index == 4 && TIME_FOURTH.matcher(request.getFirst()).matches());
  }

  /// To SET with GET and a digest of the wrong length, Redis sends the old value and an error.
  private static boolean repliesTwice(List<String> request, String digest) {
    return digest.length() != Vocabulary.UNKNOWN_DIGEST.length()
        && request.stream().anyMatch("GET"::equalsIgnoreCase);
  }
}
