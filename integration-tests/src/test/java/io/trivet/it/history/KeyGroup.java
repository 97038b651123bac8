package io.trivet.it.history;

import java.util.List;

/// Keys that the multi-key workloads use together, and that no request combines with other keys.
///
/// Strict serializability can therefore be checked for each group alone.
///
/// @param name the key of its calls in a history; if it has a hash tag, all its keys share a slot
public record KeyGroup(String name) {
  /// The letters that name its keys in a call.
  public static final List<String> MEMBERS = List.of("a", "b", "c", "d");

  /// The group with that number.
  public static KeyGroup of(Workload workload, long number, boolean isTagged) {
    return new KeyGroup(isTagged ? workload.prefix() + "{" + number + "}" : workload.key(number));
  }

  /// The server's key for the member that the first letter of the text names.
  public String key(String text) {
    return name + ":" + text.charAt(0);
  }

  /// The server's keys, in the order of [#MEMBERS].
  public List<String> keys() {
    return MEMBERS.stream().map(this::key).toList();
  }
}
