package io.trivet.server.web;

import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// Identifies the requests with which the console watches a node. They stay out of the slow log,
/// where they would displace the entries that the operator is looking for.
public final class ConsolePolling {

  /// The client name of the console's connections.
  public static final String CLIENT_NAME = "trivet-console";

  /// No poll is larger, so a larger request need not be examined.
  public static final int MAX_BYTES = 1024;

  /// The arguments after the name of each command. Any client can take the console's name, so none
  /// of these may read a value, change data, or cost more than the console's own request.
  private static final Map<String, Pattern> ARGUMENTS =
      Map.of(
          "hello", Pattern.compile("(?s)2 .*"),
          "info", Pattern.compile("(commandstats)?"),
          "cluster|map", Pattern.compile("MAP"),
          "cluster|progress", Pattern.compile("PROGRESS"),
          "cluster|self", Pattern.compile("SELF"),
          "config|get", Pattern.compile("GET group-member"),
          "slowlog|get", Pattern.compile("GET \\d\\d"),
          "memory|census", Pattern.compile("CENSUS \\S+"),
          "select", Pattern.compile("\\d+"));

  private ConsolePolling() {}

  /// Whether the console polls with this request.
  ///
  /// @param command as for [#uses]
  /// @param arguments all but the first word of the request
  public static boolean isPoll(String command, List<String> arguments) {
    Pattern expected = ARGUMENTS.get(command);
    return expected != null && expected.matcher(String.join(" ", arguments)).matches();
  }

  /// Whether the console polls with a command.
  ///
  /// @param command in lower case, a subcommand as `config|get`
  public static boolean uses(String command) {
    return ARGUMENTS.containsKey(command);
  }
}
