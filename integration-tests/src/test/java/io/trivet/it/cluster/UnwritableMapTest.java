package io.trivet.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.it.group.Patience;
import io.trivet.it.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node that cannot store the cluster map, or its vote on it, exits like one that cannot write
/// its WAL.
@Tag("servers")
final class UnwritableMapTest {
  private static final int EXIT_IO_ERROR = 74;

  @TempDir Path folder;

  @Test
  void failedWriteOfTheMapOrOfAVoteExitsWithTheCodeForDiskErrors() throws IOException {
    try (ProcessCluster nodes = new ProcessCluster(folder)) {
      nodes.create();

      Path copy = nodes.directory(2).resolve("map.copy");
      for (int attempt = 0; !copy.toFile().mkdir(); attempt++) {
        assertThat(attempt).isLessThan(10);
        Files.delete(copy); // the node may store a newer map at any time
      }
      nodes.served(1, "ACL", "SETUSER", "app", "on", "nopass");
      assertThat(nodes.awaitExit(2)).as(nodes.log(2)).isEqualTo(EXIT_IO_ERROR);
      Files.delete(copy);

      Path votes = nodes.directory(1).resolve("keeper");
      Files.move(votes, folder.resolve("votes"));
      Files.createFile(votes);
      nodes.kill(2, 3);
      // A leader whose followers return within the election timeout would store no vote.
      Patience.until(() -> nodes.log(1), () -> !isRaftLeader(nodes.process(1)));
      nodes.start(2, 3);
      assertThat(nodes.awaitExit(1)).as(nodes.log(1)).isEqualTo(EXIT_IO_ERROR);
    }
  }

  private static boolean isRaftLeader(ServerProcess node) {
    return node.endedWith().isEmpty()
        && count(node, "elected Raft leader") > count(node, "no longer Raft leader");
  }

  private static long count(ServerProcess node, String message) {
    return node.log().lines().filter(line -> line.contains(message)).count();
  }
}
