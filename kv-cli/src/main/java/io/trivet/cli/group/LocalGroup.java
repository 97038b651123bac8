package io.trivet.cli.group;

import io.trivet.cli.node.LocalNode;
import io.trivet.cli.node.LocalNodes;
import io.trivet.cli.node.Login;
import io.trivet.cli.node.LoginOptions;
import io.trivet.raft.SlotRange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// A group of this machine: n1 and n2 keep data, n3 votes.
///
/// @param members where each is reached
/// @param nodes their processes
public record LocalGroup(List<GroupMember> members, LocalNodes nodes) {
  /// A voter holds a few objects and a Raft log of some entries.
  private static final List<String> VOTER_JVM =
      List.of(
          "-Xms16m",
          "-Xmx32m",
          "-XX:+UseSerialGC",
          "-XX:TieredStopAtLevel=1",
          "-XX:ReservedCodeCacheSize=24m",
          "-XX:MaxMetaspaceSize=96m");

  public LocalGroup {
    members = List.copyOf(members);
  }

  /// The group of a folder.
  ///
  /// @param login with what its members are asked, if that was given; else with the passwords of
  ///   their files
  /// @throws IOException if there is none
  public static LocalGroup open(Path folder, LoginOptions login) throws IOException {
    Path full = LocalNodes.full(folder);
    if (!GroupFiles.exist(full)) {
      throw new IOException(
          "no group in "
              + full
              + ": kv group start --dir "
              + folder
              + " --base-port PORT creates one");
    }
    return of(full, GroupFiles.read(full), login.login());
  }

  /// All slots, and the members with data.
  public Shard shard() {
    return new Shard(
        "",
        List.of(new SlotRange(0, SlotRange.SLOTS - 1)),
        members.stream().filter(member -> !member.isVoter()).toList());
  }

  /// The group of a folder, made if there is none.
  ///
  /// @param lines that its files are to have
  static LocalGroup openOrMake(Path folder, int basePort, List<String> lines, LoginOptions login)
      throws IOException {
    Path full = LocalNodes.full(folder);
    if (!GroupFiles.exist(full)) {
      return of(full, GroupFiles.write(full, basePort, lines), login.login());
    }
    Path first = LocalNode.configFile(full, LocalNodes.id(0));
    if (!lines.isEmpty() && !Files.readAllLines(first).containsAll(lines)) {
      throw new IOException(
          "%s has a group already: its directives are in %s and the other members' files"
              .formatted(full, first));
    }
    return open(folder, login);
  }

  private static LocalGroup of(Path folder, List<GroupMember> members, Login given) {
    List<String> memory = LocalNodes.memoryShare(members.size());
    List<LocalNode> nodes =
        members.stream()
            .map(each -> new LocalNode(folder, each.id(), each.isVoter() ? VOTER_JVM : memory))
            .toList();
    return new LocalGroup(
        members.stream()
            .map(each -> each.withLogin(nodes.get(members.indexOf(each)).login(given)))
            .toList(),
        new LocalNodes(nodes));
  }
}
