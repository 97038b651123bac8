package io.trivet.server.cluster;

import io.trivet.raft.NodeId;
import io.trivet.raft.map.ClusterMap;
import io.trivet.server.acl.User;
import io.trivet.server.acl.Users;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Records which of the cluster's users each node's configuration defines, so that an edit removes
/// only the users that were deleted from that configuration.
///
/// ```
/// v2 USER... NODE=MASK...
///
/// USER  the first eight hexadecimal digits of the MD5 of a name
/// MASK  hexadecimal; bit N is set if the node defines the Nth USER, counted from 0
/// ```
///
/// Other words are ignored. Persistent: never change, never reuse.
final class UserOrigins {
  private static final String SETTING = "configured-user-names";
  private static final int DIGITS = 8;
  private static final Pattern USER = Pattern.compile("[0-9a-f]{8}");
  private static final Pattern NODE = Pattern.compile("(.+)=([0-9a-f]+)");

  private UserOrigins() {}

  /// The next map, which has this node's configured users, and no deleted users or removed nodes;
  /// null if the record is up to date.
  static @Nullable ClusterMap update(ClusterMap map, NodeId self, Users defined, Users configured) {
    Map<String, Set<String>> byNode = parse(map);
    byNode.put(self.text(), ids(configured));
    byNode.keySet().retainAll(map.nodes().stream().map(node -> node.id().text()).toList());
    Set<String> present = ids(defined);
    byNode.values().forEach(ids -> ids.retainAll(present));
    byNode.values().removeIf(Set::isEmpty);
    String text = encode(byNode);
    return text.equals(map.settings().get(SETTING)) ? null : map.nextWith(SETTING, text);
  }

  /// The users that come only from commands or other nodes. Without a record there are none, so
  /// that an edit never leaves a revoked user in force.
  static List<User> notFrom(ClusterMap map, NodeId self, Users defined) {
    Set<String> own = parse(map).getOrDefault(self.text(), Set.of());
    return map.settings().containsKey(SETTING)
        ? defined.all().stream().filter(user -> !own.contains(id(user))).toList()
        : List.of();
  }

  /// The users that are recorded for this node and no other.
  static List<User> onlyFrom(ClusterMap map, NodeId self, Users defined) {
    Map<String, Set<String>> byNode = parse(map);
    Set<String> own = Objects.requireNonNullElseGet(byNode.remove(self.text()), HashSet::new);
    byNode.values().forEach(own::removeAll);
    return defined.all().stream().filter(user -> own.contains(id(user))).toList();
  }

  private static Map<String, Set<String>> parse(ClusterMap map) {
    List<String> words = List.of(map.settings().getOrDefault(SETTING, "").split(" ", -1));
    List<String> users = words.stream().filter(USER.asMatchPredicate()).toList();
    Map<String, Set<String>> byNode = new TreeMap<>();
    for (String word : words) {
      Matcher node = NODE.matcher(word);
      if (node.matches()) {
        BigInteger mask = new BigInteger(node.group(2), 16);
        byNode.put(
            node.group(1),
            IntStream.range(0, users.size())
                .filter(mask::testBit)
                .mapToObj(users::get)
                .collect(Collectors.toCollection(HashSet::new)));
      }
    }
    return byNode;
  }

  private static String encode(Map<String, Set<String>> byNode) {
    List<String> users = byNode.values().stream().flatMap(Set::stream).distinct().sorted().toList();
    StringJoiner text = new StringJoiner(" ").add("v2");
    users.forEach(text::add);
    byNode.forEach((node, ids) -> {
      BigInteger mask = BigInteger.ZERO;
      for (String id : ids) {
        mask = mask.setBit(Collections.binarySearch(users, id));
      }
      text.add(node + "=" + mask.toString(16));
    });
    return text.toString();
  }

  private static Set<String> ids(Users users) {
    return users.all().stream().map(UserOrigins::id).collect(Collectors.toCollection(HashSet::new));
  }

  private static String id(User user) {
    byte[] name = user.name().getBytes(StandardCharsets.UTF_8);
    return UUID.nameUUIDFromBytes(name).toString().substring(0, DIGITS);
  }
}
