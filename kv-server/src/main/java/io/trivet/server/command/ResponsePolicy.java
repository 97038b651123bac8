package io.trivet.server.command;

/// How the replies of several shards become one. It follows from the command's hints, which tell
/// proxies the same.
public enum ResponsePolicy {
  /// The sum of numbers.
  SUM,
  /// The least number; of several in each reply, the least of each.
  LEAST,
  /// The reply that all give, such as OK.
  SAME,
  /// Any reply that is not an error.
  ANY,
  /// The elements of all, in any order.
  ELEMENTS,
  /// The elements of all, in the order of the keys.
  ELEMENTS_BY_KEY;

  /// The policy of a command.
  public static ResponsePolicy of(CommandSpec spec) {
    if (spec.hints().contains("response_policy:agg_sum")) {
      return SUM;
    }
    if (spec.hints().contains("response_policy:agg_min")
        || spec.hints().contains("response_policy:agg_logical_and")) {
      return LEAST;
    }
    if (spec.hints().contains("response_policy:one_succeeded")) {
      return ANY;
    }
    boolean isForProxies =
        spec.hints().stream().anyMatch(hint -> hint.startsWith("request_policy"));
    if (!isForProxies || spec.hints().contains("response_policy:all_succeeded")) {
      return SAME;
    }
    return spec.hasKeys() ? ELEMENTS_BY_KEY : ELEMENTS;
  }
}
