package io.trivet.cli.export;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.cli.backup.SnapshotFolder;
import io.trivet.cli.backup.TransferShard;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.jraft.MapFile;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.FirstMap;
import io.trivet.raft.map.MapNode;
import io.trivet.raft.map.PlacementException;
import io.trivet.server.crossshard.protocol.AttemptId;
import io.trivet.server.crossshard.protocol.TransactionRecord.Decision;
import io.trivet.server.crossshard.protocol.TransactionRecord.Prepare;
import io.trivet.storage.member.SimStorage;
import io.trivet.storage.member.Storage;
import io.trivet.storage.member.StorageListener;
import io.trivet.storage.snapshot.Snapshot;
import io.trivet.storage.time.SystemClock;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Exports from a node that stopped during a split, before either half had trimmed its data (E11),
/// or during transactions across shards.
final class StoppedFoldersTest {

  private final List<String> warnings = new ArrayList<>();
  @TempDir private Path folder;
  private Path node;

  @BeforeEach
  void createNode() throws IOException {
    node = Files.createDirectory(folder.resolve("n1"));
  }

  @Test
  void eachKeyComesFromItsOwnerOnceTheMapShowsTheSplit() throws Exception {
    writeBothHalves();
    writeMap(2);

    assertThat(keysByShard()).containsExactly(List.of("b"), List.of("a"));
  }

  @Test
  void childThatTheMapLacksIsRefused() throws Exception {
    writeBothHalves();
    writeMap(1);

    assertThatThrownBy(this::keysByShard).hasMessageContaining("slot 0 is in two shards");
  }

  @Test
  void preparedTransactionIsExportedExactlyIfItsHomeHasDecidedIt() throws Exception {
    writeMap(2);
    try (TransferShard home = new TransferShard(1, node.resolve("shard-1"), 1);
        TransferShard writer = new TransferShard(2, node.resolve("shard-2"), 1)) {
      home.store(home.draft("b", 1), new Decision(new AttemptId(1, 0, 1), List.of(2)), List.of());
      prepare(writer, new AttemptId(1, 0, 1), "a");
      prepare(writer, new AttemptId(1, 0, 2), "{a}undecided");
      prepare(writer, new AttemptId(3, 0, 1), "{a}of an absent home");
    }

    assertThat(keysByShard()).containsExactly(List.of("b"), List.of("a"));
    assertThat(warnings).filteredOn(each -> each.contains("shards [3] that decide")).hasSize(1);
  }

  private static void prepare(TransferShard writer, AttemptId id, String key) {
    Bytes draft = writer.draft(key, 1).draft().encode();
    writer.store(null, new Prepare(id, 0, List.of(), draft), List.of());
  }

  private void writeBothHalves() throws IOException {
    writeData(node.resolve("shard-1"));
    writeData(node.resolve("shard-2"));
  }

  private List<List<String>> keysByShard() throws IOException {
    List<List<String>> shards = new ArrayList<>();
    try (SnapshotFolder scratch = new SnapshotFolder(folder)) {
      for (Snapshot shard :
          StoppedFolders.snapshots(List.of(node), true, scratch, _ -> {}, warnings::add)) {
        List<String> keys = new ArrayList<>();
        shard.forEach(0, key -> keys.add(key.key().toString()));
        assertThat(shard.keys()).isEqualTo(keys.size());
        shards.add(keys);
      }
    }
    return shards;
  }

  private void writeMap(int shards) throws IOException, PlacementException {
    List<MapNode> nodes =
        IntStream.rangeClosed(1, 3)
            .mapToObj(i -> new MapNode(new NodeId("n" + i), "", at(i, 7000), at(i, 17_000)))
            .toList();
    var settings = new TreeMap<>(Map.of(ClusterMap.PEER_VERSION, "3"));
    ClusterMap map = new FirstMap("c".repeat(40), nodes, settings).empty(shards, 2);
    new MapFile(node.resolve("map")).write(map);
  }

  private static NodeAddress at(int node, int port) {
    return new NodeAddress("n" + node, port);
  }

  /// The keys b and a, of slots 3300 and 15495.
  private static void writeData(Path member) throws IOException {
    try (Storage storage =
        Storage.open(
            member,
            SimStorage.SMALL_LOG,
            new SystemClock(),
            new SplittableRandom(1),
            new StorageListener() {})) {
      storage.beginEpoch(storage.nextEpoch());
      storage.start(() -> 0, () -> true, Thread.ofPlatform().daemon().factory());
      try (OwnedTxn txn = storage.transaction()) {
        txn.begin(0, 1);
        txn.lockAll();
        txn.putString(Bytes.utf8("b"), Bytes.utf8("1"), KeyspaceTxn.NEVER);
        txn.putString(Bytes.utf8("a"), Bytes.utf8("1"), KeyspaceTxn.NEVER);
        txn.commit();
        txn.unlock();
      }
      storage.log().flush();
    }
  }
}
