package io.trivet.server.config;

import io.trivet.storage.event.KeyEventClass;
import java.util.Arrays;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The classes of keyspace events that are published, as the letters of `notify-keyspace-events`:
/// `K`, `E` and the subkey letters `STIV` choose the channels, the others the events.
///
/// @param letters distinct letters in Redis's order, `A` standing for all of `g$lshzxetd`
public record KeyspaceEvents(String letters) {
  private static final String IN_ALL = "g$lshzxetd";
  private static final String OTHERS = "anocKEmSTIV";
  private static final String SUBKEY_CHANNELS = "STIV";

  /// Whether events go to the channels of their keys.
  public boolean isByKey() {
    return letters.indexOf('K') >= 0;
  }

  /// Whether keys go to the channels of their events.
  public boolean isByEvent() {
    return letters.indexOf('E') >= 0;
  }

  /// Whether hash events go to the subkey channel with this letter: `S`, `T`, `I` or `V`.
  public boolean isBySubkey(char letter) {
    return letters.indexOf(letter) >= 0;
  }

  /// The classes whose events go anywhere: without `K` or `E`, only those that have subkeys do.
  public Set<KeyEventClass> classes() {
    String named = letters.replace("A", IN_ALL);
    boolean hasSubkeys =
        named.contains("h") && SUBKEY_CHANNELS.chars().anyMatch(c -> named.indexOf(c) >= 0);
    String all = (isByKey() || isByEvent() ? named : "") + (hasSubkeys ? "hS" : "");
    return Arrays.stream(KeyEventClass.values())
        .filter(each -> all.indexOf(each.letter()) >= 0)
        .collect(Collectors.toUnmodifiableSet());
  }

  /// The classes that a text of letters in any order names, or null if one is unknown.
  static @Nullable KeyspaceEvents of(String text) {
    String known = "A" + IN_ALL + OTHERS;
    if (!text.chars().allMatch(c -> known.indexOf(c) >= 0)) {
      return null;
    }
    boolean hasAll = text.indexOf('A') >= 0 || IN_ALL.chars().allMatch(c -> text.indexOf(c) >= 0);
    StringBuilder letters = new StringBuilder(hasAll ? "A" : "");
    for (char c : ((hasAll ? "" : IN_ALL) + OTHERS).toCharArray()) {
      if (text.indexOf(c) >= 0 && !(hasAll && c == 'a')) {
        letters.append(c);
      }
    }
    return new KeyspaceEvents(letters.toString());
  }
}
