package io.trivet.server.cluster;

import io.trivet.raft.PeerVersions;
import io.trivet.raft.map.ClusterMap;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The last changes of the users by clients, as a setting of the map from peer version 3 on: words
/// `VERSION:DIGEST`, the newest first. A node often skips map versions while members move, and
/// reads here whether its proposal was among them.
///
/// Persistent: never change, never reuse.
final class UserChanges {
  private static final String SETTING = "user-changes";
  private static final int KEPT = 32;

  private UserChanges() {}

  /// The next map, with these encoded users.
  static ClusterMap next(ClusterMap map, String users) {
    if (map.peerVersion() < PeerVersions.WITH_ROSTER) {
      return map.nextWith(MapUsers.SETTING, users);
    }
    String words =
        Stream.concat(Stream.of(word(map.version() + 1, users)), words(map).stream())
            .limit(KEPT)
            .collect(Collectors.joining(" "));
    return map.edit().setting(MapUsers.SETTING, users).setting(SETTING, words).build();
  }

  /// Whether a later map shows that a proposal of [#next] was committed.
  static boolean wasCommitted(ClusterMap proposal, ClusterMap later) {
    return words(proposal).stream().limit(1).anyMatch(words(later)::contains);
  }

  /// Whether a later map would show that: it has dropped no change since the proposal's.
  static boolean isCovered(ClusterMap proposal, ClusterMap later) {
    List<String> sent = words(proposal);
    List<String> now = words(later);
    return !sent.isEmpty() && (now.size() < KEPT || sent.contains(now.getLast()));
  }

  private static List<String> words(ClusterMap map) {
    String text = map.settings().get(SETTING);
    return text == null ? List.of() : List.of(text.split(" ", -1));
  }

  private static String word(long version, String users) {
    UUID digest = UUID.nameUUIDFromBytes(users.getBytes(StandardCharsets.UTF_8));
    return version + ":" + Long.toHexString(digest.getLeastSignificantBits());
  }
}
