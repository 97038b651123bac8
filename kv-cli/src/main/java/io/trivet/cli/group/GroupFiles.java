package io.trivet.cli.group;

import io.trivet.cli.node.LocalNode;
import io.trivet.cli.node.LocalNodes;
import io.trivet.cli.node.LocalPorts;
import io.trivet.cli.resp.ServerAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// The configuration files of a group of this machine, one for each member, `n1.conf` to `n3.conf`
/// in one folder: made once, and from then on the operator's.
final class GroupFiles {
  private static final int MEMBERS = 3;
  private static final String HOST = "127.0.0.1";

  /// How far the peer ports are above the client ports where those are free.
  private static final int PEER_DISTANCE = 10_000;

  private GroupFiles() {}

  /// Whether the folder has a group.
  static boolean exist(Path folder) {
    return LocalNodes.areIn(folder);
  }

  /// The members, from the first one's file.
  ///
  /// @throws IOException if it cannot be read or names none
  static List<GroupMember> read(Path folder) throws IOException {
    List<String> words = new ArrayList<>();
    for (String line : Files.readAllLines(LocalNode.configFile(folder, LocalNodes.id(0)))) {
      List<String> parts = List.of(line.strip().split("\\s+"));
      if (parts.getFirst().equals(GroupMember.DIRECTIVE)) {
        words.addAll(parts.subList(1, parts.size()));
      }
    }
    List<GroupMember> members = GroupMember.parse(words);
    if (members.isEmpty()) {
      throw new IOException(
          "no group-member in "
              + LocalNode.configFile(folder, LocalNodes.id(0))
              + ": for a cluster, use kv cluster");
    }
    return members;
  }

  /// Writes the files of a new group.
  ///
  /// @param basePort the first of three client ports
  /// @param directives further lines for all of them; they may hold passwords
  /// @throws IOException if a port is in use or a file is there or cannot be written
  static List<GroupMember> write(Path folder, int basePort, List<String> directives)
      throws IOException {
    if (basePort < 1 || basePort > LocalPorts.LAST - MEMBERS + 1) {
      throw new IOException(
          "--base-port is from 1 to %d, not %d".formatted(LocalPorts.LAST - MEMBERS + 1, basePort));
    }
    LocalNodes.requireNoFiles(folder, MEMBERS);
    for (int i = 0; i < MEMBERS; i++) {
      LocalPorts.requireFree(basePort + i);
    }
    int peerPort = LocalPorts.freeRow(basePort + PEER_DISTANCE, MEMBERS);
    List<GroupMember> members = new ArrayList<>();
    for (int i = 0; i < MEMBERS; i++) {
      members.add(
          new GroupMember(
              LocalNodes.id(i),
              i == MEMBERS - 1,
              new ServerAddress(HOST, basePort + i),
              new ServerAddress(HOST, peerPort + i)));
    }
    Files.createDirectories(folder);
    for (GroupMember member : members.reversed()) {
      Path file = LocalNode.configFile(folder, member.id());
      if (!directives.isEmpty()) {
        Files.createFile(file, LocalNodes.OWNER_ONLY);
      }
      Files.writeString(file, text(folder, member, members, directives));
    }
    return members;
  }

  private static String text(
      Path folder, GroupMember self, List<GroupMember> members, List<String> directives) {
    List<String> lines = new ArrayList<>();
    lines.add("# A member of a group of this machine, made by kv group start.");
    lines.add("port " + self.client().port());
    lines.add("bind " + self.client().host());
    lines.add(LocalNodes.dirLine(folder.resolve(self.id()).resolve("data")));
    lines.add("node-id " + self.id());
    members.forEach(member -> lines.add(member.line()));
    lines.addAll(directives);
    return String.join("\n", lines) + "\n";
  }
}
