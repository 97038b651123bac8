package io.trivet.cli.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.cli.node.LocalNode;
import io.trivet.cli.node.LocalPorts;
import io.trivet.cli.node.Login;
import io.trivet.cli.node.LoginOptions;
import io.trivet.cli.resp.ServerAddress;
import io.trivet.raft.peer.FreePort;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class GroupFilesTest {
  @TempDir Path folder;

  @Test
  void directivesGoIntoNewFilesAndAreNotIgnoredForExistingOnes() throws IOException {
    List<String> lines = List.of("persistence none");
    LocalGroup.openOrMake(folder, FreePort.row(3), lines, new LoginOptions());
    assertThat(Files.readAllLines(folder.resolve("n3.conf"))).containsAll(lines);

    LocalGroup.openOrMake(folder, 1, lines, new LoginOptions());
    assertThatThrownBy(
            () -> LocalGroup.openOrMake(folder, 1, List.of("maxmemory 1gb"), new LoginOptions()))
        .hasMessageContaining("has a group already");
  }

  @Test
  void filesNameTheSameMembersAndEachItsOwnNode() throws IOException {
    int port = FreePort.row(3);
    List<GroupMember> members = GroupFiles.write(folder, port, List.of());
    assertThat(members).hasSize(3);
    assertThat(members.getFirst().client()).isEqualTo(new ServerAddress("127.0.0.1", port));
    assertThat(members).extracting(GroupMember::kind).containsExactly("data", "data", "voter");
    assertThat(GroupFiles.read(folder)).isEqualTo(members);
    for (int i = 0; i < 3; i++) {
      String id = "n" + (i + 1);
      assertThat(Files.readAllLines(LocalNode.configFile(folder, id)))
          .contains("port " + (port + i), "node-id " + id)
          .contains("dir \"" + folder.resolve(id).resolve("data") + "\"")
          .containsAll(members.stream().map(GroupMember::line).toList());
    }
  }

  @Test
  void writtenFilesAreNotWrittenAgain() throws IOException {
    LocalGroup made = LocalGroup.openOrMake(folder, FreePort.row(3), List.of(), new LoginOptions());
    LocalGroup opened = LocalGroup.openOrMake(folder, 1, List.of(), new LoginOptions());
    assertThat(opened.members()).isEqualTo(made.members());
  }

  @Test
  void filesThatAreLeftOfAGroupAreNotWrittenOver() throws IOException {
    Path file = Files.writeString(LocalNode.configFile(folder, "n2"), "requirepass secret");
    assertThatThrownBy(() -> GroupFiles.write(folder, FreePort.row(3), List.of()))
        .hasMessageStartingWith(file + " already exists");
    assertThat(file).hasContent("requirepass secret");
  }

  @Test
  void folderOfAClusterIsToldHowAShardIsNamed() throws IOException {
    Files.writeString(LocalNode.configFile(folder, "n1"), "cluster-enabled yes\n");
    assertThatThrownBy(() -> GroupFiles.read(folder)).hasMessageContaining("use kv cluster");
  }

  @Test
  void portInUseIsToldBeforeAnythingIsWritten() throws IOException {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      int port = taken.getLocalPort();
      assertThatThrownBy(() -> GroupFiles.write(folder.resolve("g"), port, List.of()))
          .hasMessageStartingWith("port " + port + " is in use");
      assertThat(folder.resolve("g")).doesNotExist();
    }
  }

  @Test
  void portThatIsNoneIsNotCalledInUse() {
    for (int port : new int[] {0, 65_534, 70_000}) {
      assertThatThrownBy(() -> GroupFiles.write(folder.resolve("g"), port, List.of()))
          .hasMessage("--base-port is from 1 to 65533, not " + port);
    }
  }

  @Test
  void peerPortsThatWouldBeTooHighAreOthers() throws IOException {
    int port = 56_000;
    while (LocalPorts.freeRow(port, 3) != port) {
      port += 3;
    }
    List<GroupMember> members = GroupFiles.write(folder, port, List.of());
    assertThat(members).allSatisfy(member -> assertThat(member.peer().port()).isLessThan(56_000));
  }

  /// As CONFIG REWRITE leaves them: each member's file has its own.
  @Test
  void passwordsAreThoseOfTheMembersFiles() throws IOException {
    Login sesame = new Login(Bytes.utf8("open sesame"));
    List<GroupMember> members = GroupFiles.write(folder, FreePort.row(3), List.of());
    add("n1", "requirepass \"open sesame\"");
    Path secret = folder.resolve("secret");
    Files.writeString(secret, "open sesame\nand no more\n");
    add("n2", "requirepass-file " + secret);
    assertThat(LocalGroup.open(folder, new LoginOptions()).members())
        .startsWith(members.get(0).withLogin(sesame), members.get(1).withLogin(sesame));
  }

  @Test
  void folderWithoutAGroupSaysHowToMakeOne() {
    assertThatThrownBy(() -> LocalGroup.open(folder, new LoginOptions()))
        .hasMessageContaining("kv group start --dir");
  }

  private void add(String id, String line) throws IOException {
    Files.writeString(LocalNode.configFile(folder, id), line + "\n", StandardOpenOption.APPEND);
  }
}
