package io.trivet.server.cluster;

import io.trivet.raft.map.ClusterMap;
import io.trivet.server.acl.User;
import io.trivet.server.acl.Users;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Records which of the cluster's users any node's configuration has defined. An edit of a
/// configuration removes only those, and keeps the users that exist only through ACL SETUSER.
///
/// The map's setting has `v1` and then, separated by spaces, the first eight hexadecimal digits of
/// the MD5 of each such name. Persistent: never change, never reuse.
final class UserOrigins {
  private static final String SETTING = "configured-user-names";
  private static final int DIGITS = 8;

  private UserOrigins() {}

  /// The next map, which has this node's configured users and no deleted ones; null if the record
  /// is up to date.
  static @Nullable ClusterMap update(ClusterMap map, Users defined, Users configured) {
    Set<String> recorded = recorded(map);
    String text =
        defined.all().stream()
            .filter(user -> configured.find(user.name()) != null || recorded.contains(id(user)))
            .map(user -> " " + id(user))
            .sorted()
            .collect(Collectors.joining("", "v1", ""));
    return text.equals(map.settings().get(SETTING)) ? null : map.nextWith(SETTING, text);
  }

  /// The users that no configuration has defined. Without a record there are none, so that an edit
  /// never leaves a revoked user in force.
  static List<User> createdByCommands(ClusterMap map, Users defined) {
    Set<String> recorded = recorded(map);
    return recorded.isEmpty()
        ? List.of()
        : defined.all().stream().filter(user -> !recorded.contains(id(user))).toList();
  }

  private static Set<String> recorded(ClusterMap map) {
    String text = map.settings().get(SETTING);
    return text == null ? Set.of() : Set.copyOf(List.of(text.split(" ", -1)));
  }

  private static String id(User user) {
    byte[] name = user.name().getBytes(StandardCharsets.UTF_8);
    return UUID.nameUUIDFromBytes(name).toString().substring(0, DIGITS);
  }
}
