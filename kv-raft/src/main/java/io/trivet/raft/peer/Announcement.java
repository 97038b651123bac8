package io.trivet.raft.peer;

import io.netty.util.NetUtil;
import io.trivet.raft.NodeAddress;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What a cluster node adds to its `hello` about addresses: words of the form `NAME=VALUE`, each
/// optional. On the wire: never change, never reuse.
///
/// @param mapVersion `map`: of the connector's map; 0 in a standalone group
/// @param dialed `dialed`: the address that the connector used; null if it did not look for one
///   node
/// @param addresses `at`, separated by commas: where the connector may be now
/// @param sourcePort `port`: it may also be at this port of the connection's source; 0 if not
record Announcement(
    long mapVersion, @Nullable NodeAddress dialed, List<NodeAddress> addresses, int sourcePort) {
  /// Of a member of a standalone group.
  static final Announcement NONE = new Announcement(0, null, List.of(), 0);

  static final int MOST_ADDRESSES = 4;

  /// The words, each with a blank before it.
  String text() {
    String at = addresses.stream().map(NodeAddress::toString).collect(Collectors.joining(","));
    return (mapVersion == 0 ? "" : " map=" + mapVersion)
        + (dialed == null ? "" : " dialed=" + dialed)
        + (at.isEmpty() ? "" : " at=" + at)
        + (sourcePort == 0 ? "" : " port=" + sourcePort);
  }

  /// Reads the further words of a `hello`; an address that is none is left out.
  ///
  /// @throws IllegalArgumentException if a number is malformed
  static Announcement parse(Map<String, String> words) {
    return new Announcement(
        Long.parseLong(words.getOrDefault("map", "0")),
        NodeAddress.parse(words.getOrDefault("dialed", "")),
        Stream.of(words.getOrDefault("at", "").split(",", -1))
            .map(NodeAddress::parse)
            .filter(Objects::nonNull)
            .limit(MOST_ADDRESSES)
            .toList(),
        Integer.parseInt(words.getOrDefault("port", "0")));
  }

  /// Where to look for the connector, given where its connection comes from.
  List<NodeAddress> candidates(InetAddress source) {
    NodeAddress there =
        NodeAddress.parse(
            NetUtil.toSocketAddressString(NetUtil.toAddressString(source), sourcePort));
    return Stream.concat(addresses.stream(), Stream.ofNullable(there)).toList();
  }
}
