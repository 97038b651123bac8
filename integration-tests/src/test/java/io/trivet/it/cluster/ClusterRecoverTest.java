package io.trivet.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.it.group.Patience;
import io.trivet.it.process.Folder;
import io.trivet.it.process.KvCommand;
import io.trivet.it.wire.WireReply;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `kv cluster recover` with real nodes. The keys b, c and a are in the shards 1, 2 and 3, whose
/// copies are on the nodes 1 and 2, 2 and 3, and 3 and 1.
@Tag("servers")
final class ClusterRecoverTest {
  @TempDir Path folder;
  private ProcessCluster nodes;

  @BeforeEach
  void createCluster() {
    nodes = new ProcessCluster(folder);
    nodes.create();
    nodes.served(1, "MSET", "a", "old", "b", "old", "c", "old");
  }

  @AfterEach
  void stopCluster() {
    nodes.close();
  }

  @Test
  void shardThatWaitsForItsLastCopyContinuesWithTheOther() {
    KvCommand needless = nodes.kv("recover @1 --yes");
    assertThat(needless.output()).contains("No recovery is needed");
    assertThat(needless.exitCode()).isOne();

    nodes.kill(1);
    nodes.served(2, "SET", "b", "late");
    nodes.kill(2);
    nodes.start(1);
    Patience.until(
        () -> nodes.kv("status @1").output(),
        () ->
            nodes
                .kv("status @1")
                .output()
                .contains("shard 1: no copy serves: the in-sync copy on n2"));
    assertThat(nodes.kv("status @1").output()).contains("kv cluster recover");
    assertThat(nodes.log(1)).contains("reason=missing-copy nodes=[n2]");

    KvCommand recover = nodes.kv("recover @1 --yes");
    assertThat(recover.output()).contains("promote the copy on n1", "may be lost", "Recovered");
    assertThat(recover.exitCode()).as(recover.output()).isZero();
    assertThat(values(1)).containsExactly("old", "old", "old");

    nodes.start(2);
    nodes.awaitWhole();
    assertThat(values(2)).containsExactly("old", "old", "old");
  }

  @Test
  void lostQuorumsAreRebuiltAndAnOldDiskThatReturnsFollows() throws IOException {
    nodes.kill(2, 3);
    Path oldDisk = Files.move(nodes.directory(2), folder.resolve("old-disk"));
    Folder.remove(nodes.directory(3));
    KvCommand early = nodes.kv("recover @1 --yes --wait=2");
    assertThat(early.output()).contains("start n2 and n3", "Nothing has changed");
    assertThat(early.exitCode()).isOne();

    nodes.start(2, 3);
    KvCommand dryRun = nodes.kv("recover @1 --dry-run");
    assertThat(dryRun.output())
        .contains("the map: rebuild", "shard 1: rebuild", "ALL ITS KEYS ARE LOST", "dry run");
    assertThat(nodes.directory(2).resolve("map")).doesNotExist();

    KvCommand recover = nodes.kv("recover @1 --yes --wait=60");
    assertThat(recover.exitCode()).as(recover.output() + nodes.logs()).isZero();
    nodes.awaitWhole();
    assertThat(nodes.served(3, "EXISTS", "c").text()).isEqualTo("0");
    nodes.served(3, "MSET", "b", "new", "c", "new");
    nodes.served(2, "ACL", "SETUSER", "app", "on", "nopass");
    assertThat(nodes.kv("recover @1 --yes").output()).contains("No recovery is needed");

    nodes.kill(2);
    Folder.remove(nodes.directory(2));
    Files.move(oldDisk, nodes.directory(2));
    nodes.start(2);
    assertThat(values(2)).containsExactly("old", "new", "new");
    nodes.awaitWhole();
    nodes.kill(1);
    assertThat(values(2)).containsExactly("old", "new", "new");
  }

  private List<String> values(int node) {
    return nodes.served(node, "MGET", "a", "b", "c").children().stream()
        .map(WireReply::text)
        .toList();
  }
}
