package io.trivet.server.config;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// What must hold between options, checked when the server starts.
final class ConfigRelations {
  /// What a node that forwards says in words of its own.
  private static final List<String> BETWEEN_NODES =
      List.of("MULTI", "EXEC", "UNWATCH", "PUBLISH", "SPUBLISH");

  private ConfigRelations() {}

  /// Notes as a problem each relation that the values break.
  static void check(ConfigValues values, ConfigPlaces places, ConfigProblems problems) {
    checkPorts(values, problems);
    if (!values.get(SecurityOptions.ACLFILE).isEmpty()
        && !values.get(SecurityOptions.USER).isEmpty()) {
      problems.add(
          "aclfile, user",
          "users must be defined in one file: move the user lines into the aclfile");
    }
    BackupOptions.check(values, problems);
    TieringOptions.check(values, problems);
    ClusterOptions.check(values, problems);
    DurabilityOptions.check(values, problems);
    new GroupRelations(values, places, problems).check();
    if (values.get(ClusterOptions.CLUSTER_ENABLED)) {
      checkCluster(values, places, problems);
    }
  }

  private static void checkPorts(ConfigValues values, ConfigProblems problems) {
    boolean hasAddress =
        NetworkOptions.mainPort(values) != 0 && !values.get(NetworkOptions.BIND).isEmpty();
    if (!hasAddress && values.get(NetworkOptions.UNIX_SOCKET).isEmpty()) {
      problems.add("port, bind", "there is no address to serve clients on");
    }
    List<Option<Integer>> ports =
        List.of(NetworkOptions.PORT, TlsOptions.TLS_PORT, ObservabilityOptions.METRICS_PORT);
    Map<Integer, Option<Integer>> taken = new HashMap<>();
    for (Option<Integer> option : ports) {
      int port = values.get(option);
      Option<Integer> other = port <= 0 ? null : taken.put(port, option);
      if (other != null) {
        problems.add(other + ", " + option, "both are " + port + ": they must differ");
      }
    }
  }

  private static void checkCluster(
      ConfigValues values, ConfigPlaces places, ConfigProblems problems) {
    String place = places.last(ClusterOptions.CLUSTER_ENABLED);
    if (values.get(GroupOptions.NODE_ID).isEmpty()) {
      problems.add(place, "cluster-enabled: node-id is missing, the name of this node");
    }
    if (!values.get(GroupOptions.GROUP_MEMBER).isEmpty()) {
      problems.add(
          place,
          "cluster-enabled: the groups of a cluster are made by kv cluster create: take the"
              + " group-member lines out");
    }
    int port = NetworkOptions.mainPort(values);
    if (port == 0) {
      problems.add(place, "cluster-enabled: a node of a cluster needs a port or a tls-port");
    }
    int peerPort = ClusterOptions.peerPort(values.get(ClusterOptions.CLUSTER_PORT), port);
    if (peerPort > ClusterOptions.LAST_PORT
        || peerPort == port
        || peerPort == values.get(TlsOptions.TLS_PORT)) {
      problems.add(
          place, "cluster-port: %d cannot be the port for other nodes".formatted(peerPort));
    }
    for (String name : BETWEEN_NODES) {
      if (values.get(SecurityOptions.RENAME_COMMAND).containsKey(name.toLowerCase(Locale.ROOT))) {
        problems.add(
            place,
            "cluster-enabled: the nodes send %s to each other: take its rename-command line out"
                .formatted(name));
      }
    }
  }

  /// What the operator should know although the server starts.
  static List<String> warnings(ConfigValues values) {
    List<String> warnings = new ArrayList<>();
    boolean isOpen =
        values.get(NetworkOptions.BIND).stream().anyMatch(address -> !isLoopback(address));
    boolean hasDefault =
        values.get(SecurityOptions.USER).stream()
            .anyMatch(user -> user.getFirst().equals("default"));
    boolean hasPassword = !values.get(SecurityOptions.REQUIREPASS).isEmpty();
    if (hasDefault && hasPassword) {
      warnings.add("the line user default overrides requirepass: take one of them out");
    }
    boolean isBare = !hasDefault && !hasPassword && values.get(SecurityOptions.ACLFILE).isEmpty();
    if (isOpen && isBare && !values.get(NetworkOptions.PROTECTED_MODE)) {
      warnings.add(
          "clients from other machines need no password: set requirepass or protected-mode yes");
    }
    for (GroupMember member : values.get(GroupOptions.GROUP_MEMBER)) {
      boolean isSelf = member.id().text().equals(values.get(GroupOptions.NODE_ID));
      if (isSelf && !isOpen && !isLoopback(member.client().host())) {
        warnings.add(
            "clients are told to come to "
                + member.client()
                + ", and bind lets in only this"
                + " machine: add that address to bind");
      }
    }
    return warnings;
  }

  private static boolean isLoopback(String address) {
    String plain = address.startsWith("-") ? address.substring(1) : address;
    return plain.startsWith("127.") || plain.equals("::1") || plain.equals("localhost");
  }
}
