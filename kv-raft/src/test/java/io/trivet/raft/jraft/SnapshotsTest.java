package io.trivet.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.core.ReplicatorGroupImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.SnapshotCopierOptions;
import com.alipay.sofa.jraft.rpc.impl.core.DefaultRaftClientService;
import com.alipay.sofa.jraft.util.Endpoint;
import com.alipay.sofa.jraft.util.Utils;
import io.trivet.raft.NodeAddress;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Where a member fetches the snapshot that its leader offers.
final class SnapshotsTest {

  @TempDir private Path folder;

  @Test
  void leaderIsAskedAtEveryKindOfAddress() {
    for (String host : List.of("10.0.0.1", "db-1.example", "::1", "fd00:7::1")) {
      PeerAddress leader = new PeerAddress(host, 7001, 0, 100);
      assertThat(asked("remote://" + leader.endpoint() + "/42")).containsExactly(leader.node());
    }
  }

  @Test
  void corruptFileIsRewrittenFromMemory() throws IOException {
    Path file = Files.createDirectory(folder.resolve("snapshot_7")).resolve(SnapshotFiles.STATE);
    var known =
        new SnapshotFiles(7, Map.of(SnapshotFiles.STATE, StandardCharsets.UTF_8.encode("state")));
    known.repair(folder);
    for (FileFault fault : FileFault.values()) {
      fault.inject(file, new Random(44));
      known.repair(folder);
      assertThat(file).as("%s", fault).hasContent("state");
    }
  }

  /// To whom a connection is wanted; none is made.
  private List<NodeAddress> asked(String offer) {
    List<NodeAddress> asked = new ArrayList<>();
    NodeOptions node = new NodeOptions();
    node.setSnapshotUri(folder.toString());
    SnapshotCopierOptions options = new SnapshotCopierOptions();
    options.setNodeOptions(node);
    options.setRaftClientService(
        new DefaultRaftClientService(
            new ReplicatorGroupImpl(), Utils.getDefaultAppendEntriesExecutor()) {
          @Override
          public boolean connect(Endpoint endpoint) {
            asked.add(PeerAddress.node(new PeerId(endpoint, 0)));
            return false;
          }
        });
    var _ = new Snapshots(node, SnapshotFiles.NONE).startToCopyFrom(offer, options);
    return asked;
  }
}
