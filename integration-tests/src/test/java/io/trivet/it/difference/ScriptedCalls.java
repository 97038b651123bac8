package io.trivet.it.difference;

import io.trivet.it.wire.WireReply;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Requests that travel in the arguments of a script, which calls them. They are unpacked again, so
/// that their replies are judged as those of any request.
///
/// ```
///  EVAL body 1 k ; SET k v ; GET k      [[reply, what Lua made of it], [reply, ...]]
/// ```
final class ScriptedCalls {
  /// Stands before each request; no [Vocabulary] has it.
  static final String MARK = ";";

  /// What is added to the error of a command that ends a script; Valkey omits its name.
  private static final Pattern PLACE = Pattern.compile(" script: (\\w+, )?on @user_\\w+:\\d+\\.$");

  private ScriptedCalls() {}

  /// The requests in a request; none if it is no such script.
  static List<List<String>> in(List<String> request) {
    List<List<String>> calls = new ArrayList<>();
    for (String word : request) {
      if (word.equals(MARK)) {
        calls.add(new ArrayList<>());
      } else if (!calls.isEmpty()) {
        calls.getLast().add(word);
      }
    }
    return calls;
  }

  /// Whether a reply is that of a script that came to its end.
  static boolean isWhole(WireReply reply, int calls) {
    return reply.children().size() == calls
        && reply.children().stream().allMatch(each -> each.children().size() == 2);
  }

  /// The place in the script that an error names; empty if the reply is no such error.
  static String place(WireReply reply) {
    Matcher place = PLACE.matcher(reply.isError() ? reply.text() : "");
    return place.find() ? place.group() : "";
  }

  /// What the only call of a script answered, whether that ended the script or not.
  static WireReply ofOnlyCall(WireReply reply) {
    if (isWhole(reply, 1)) {
      return reply.children().getFirst().children().getFirst();
    }
    return reply.isError()
        ? new WireReply.Leaf(reply.type(), PLACE.matcher(reply.text()).replaceFirst(""))
        : reply;
  }
}
