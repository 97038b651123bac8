package io.trivet.it.matrix;

import io.trivet.it.difference.Canonical;
import io.trivet.it.difference.Exchange;
import io.trivet.it.matrix.Scenario.Data;
import io.trivet.it.matrix.Scenario.Event;
import io.trivet.it.matrix.Scenario.Server;
import io.trivet.it.process.Reference;
import io.trivet.it.wire.Wire;
import io.trivet.it.wire.WireReply;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

/// Decides which replies are right.
final class Replies {
  private static final int SHOWN_CHARS = 240;

  /// Commands that choose at random or describe the representation of a value.
  private static final Pattern SAME_FORM =
      Pattern.compile("spop|.rand(member|field)|randomkey|object");

  private static final Pattern OVER_LIMIT =
      Pattern.compile("\\bOOM |too large|too much data|needs more memory than");
  private static final Pattern INTERRUPTED =
      Pattern.compile("was rolled back: it (ran|read from disk) too long");
  private static final Duration SCRIPT_GRACE = Duration.ofSeconds(1);
  private static final Pattern UNAVAILABLE = Pattern.compile("SHARDDOWN|CLUSTERDOWN|LOADING");

  private Replies() {}

  /// Sends a request that must succeed.
  static WireReply require(Wire wire, String... request) throws IOException {
    return checked(List.of(request), wire.call(request));
  }

  /// Pipelines requests that must succeed.
  static void requireAll(Wire wire, List<List<String>> requests) throws IOException {
    for (List<String> request : requests) {
      wire.send(request);
    }
    for (List<String> request : requests) {
      checked(request, wire.read());
    }
  }

  private static WireReply checked(List<String> request, WireReply reply) {
    if (reply.isError()) {
      throw new AssertionError(shown(request) + ": " + reply);
    }
    return reply;
  }

  /// Errors are compared by their code, because Trivet words them as Redis does.
  static boolean agree(Reference reference, Call call, WireReply expected, WireReply actual) {
    if (expected.isError() || actual.isError()) {
      return expected.isError() && actual.isError() && code(expected).equals(code(actual));
    }
    String name = call.arguments().getFirst();
    if (SAME_FORM.matcher(name).matches()) {
      return Canonical.isSameForm(expected, actual);
    }
    if (name.startsWith("sort")) {
      return expected.equals(actual); // generated requests have a defined order
    }
    return (expected.isNil() && actual.isNil())
        || Canonical.isSame(new Exchange(reference, call.arguments(), expected, actual, List.of()));
  }

  /// Whether the scenario excuses this refusal. The call must then have had no effect.
  ///
  /// @param elapsed from sending the calls to their last reply
  static boolean isExcused(
      Scenario scenario, DataCommand command, WireReply reply, Duration elapsed) {
    if (!reply.isError()) {
      return false;
    }
    if (reply.equals(Context.WATCH_FAILED)) {
      return scenario.event() != Event.NONE || scenario.data() == Data.MOSTLY_EXPIRED;
    }
    if (reply.text().contains("MISCONF")) {
      // Valkey, too, refuses a function that may write before it starts.
      return scenario.server() == Server.DISK_FULL
          && (!command.needsNoDisk() || scenario.context() == Context.FUNCTION);
    }
    if (isOverLimit(reply)) {
      // The table of LCS grows with the product of both lengths.
      return scenario.exceedsMemory()
          || (command.name().equals("lcs") && scenario.data() != Data.SMALL);
    }
    if (INTERRUPTED.matcher(reply.text()).find()) {
      // Each event ends an epoch or stops a node. A script may delay that, but a branch may not.
      return scenario.event() != Event.NONE
          && scenario.data().isHeavy()
          && (reply.text().contains("read from disk") || elapsed.compareTo(SCRIPT_GRACE) > 0);
    }
    return scenario.event().stopsNode() && UNAVAILABLE.matcher(reply.text()).find();
  }

  /// Whether a size limit or a lack of memory has refused the call.
  static boolean isOverLimit(WireReply reply) {
    return reply.isError() && OVER_LIMIT.matcher(reply.text()).find();
  }

  /// Whether the server does not know if the call took effect.
  static boolean isInDoubt(WireReply reply) {
    return reply.isError() && code(reply).equals("INDOUBT");
  }

  /// The start of something that can be megabytes long.
  static String shown(Object value) {
    String text = value.toString().replaceAll("0{30,}", "0");
    return text.length() > SHOWN_CHARS ? text.substring(0, SHOWN_CHARS) + "..." : text;
  }

  private static String code(WireReply error) {
    return error.text().split(" ", 2)[0];
  }
}
