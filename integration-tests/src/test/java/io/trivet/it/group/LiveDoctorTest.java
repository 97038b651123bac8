package io.trivet.it.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.cli.doctor.Doctor;
import io.trivet.it.process.KvCall;
import io.trivet.it.process.KvCommand;
import io.trivet.raft.jraft.TestAuthority;
import io.trivet.raft.peer.FreePort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// `kv doctor` on real processes and certificates: that it finds the names under which they tell.
@ExtendWith(SharedGroup.class)
@Tag("servers")
final class LiveDoctorTest {

  @Test
  void groupIsExaminedThroughAnyMember(LiveGroup group) throws IOException {
    int standby = LiveGroup.other(group.whole());
    KvCommand well = KvCall.run(new Doctor(), group.address(LiveGroup.VOTER));
    assertThat(well.output())
        .startsWith("a group, peer version ")
        .contains("keys in memory", "disk free", "  sync p99", "clock", "no problems")
        .doesNotContain("partly examined", "warning  settings", "warning  clock");
    group.call(
        standby, "CONFIG", "SET", "maxmemory-policy", "allkeys-lru", "maxmemory", "999999gb");
    try {
      KvCommand ill = KvCall.run(new Doctor(), group.address(standby));
      assertThat(ill.output())
          .contains("maxmemory-policy differs", "n" + standby + " has a maxmemory above");
      assertThat(ill.exitCode()).isEqualTo(3);
    } finally {
      group.call(standby, "CONFIG", "SET", "maxmemory-policy", "noeviction", "maxmemory", "0");
    }
  }

  @Test
  void nodeThatDoesNotAnswerIsAProblem() {
    KvCommand doctor = KvCall.run(new Doctor(), "127.0.0.1:" + FreePort.any());
    assertThat(doctor.output())
        .contains("PROBLEM  node: the node cannot be examined", "does not answer");
    assertThat(doctor.exitCode()).isEqualTo(1);
  }

  @Test
  void certificateOfAStoppedNodeIsReadFromItsFile(@TempDir Path folder) throws IOException {
    TestAuthority authority = TestAuthority.named("doctor");
    Path file = folder.resolve("kv.conf");
    Files.write(
        file,
        List.of(
            "dir " + folder,
            "tls-port 6380",
            "tls-auth-clients no",
            "tls-cert-file " + folder.resolve("n1.crt"),
            "tls-key-file " + folder.resolve("n1.key")));
    authority.issue("n1").write(folder, "n1");
    assertThat(KvCall.run(new Doctor(), file.toString()).output())
        .contains("certificate\n", "no problems");
    authority.issueExpired("n1").write(folder, "n1");
    assertThat(KvCall.run(new Doctor(), file.toString()).output())
        .contains("PROBLEM  certificate: the node has one that expired");
  }
}
