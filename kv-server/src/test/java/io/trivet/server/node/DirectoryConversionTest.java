package io.trivet.server.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.NodeId;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.ConvertedFrom;
import io.trivet.raft.map.FirstMap;
import io.trivet.raft.map.PlacementException;
import io.trivet.server.cluster.Maps;
import io.trivet.storage.disk.SimCrash;
import io.trivet.storage.disk.SimDisk;
import io.trivet.storage.disk.SimFault;
import io.trivet.storage.frame.MetadataFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// A conversion is cut short at every call of the disk, and then at every call of its repetition. A
/// file stands for each directory.
final class DirectoryConversionTest {
  private static final String SHARD = "shard-1/";
  private static final List<String> MOVED = List.of("checkpoint", "group", "raft", "wal");
  private static final List<String> KEPT = List.of("peers", "users.acl");

  private final SplittableRandom random = new SplittableRandom(73);
  private final ClusterMap map = firstMap();

  DirectoryConversionTest() throws PlacementException {}

  static ClusterMap firstMap() throws PlacementException {
    NodeId source = new NodeId("n1");
    Map<String, String> settings =
        Map.of(ClusterMap.PEER_VERSION, "3", ConvertedFrom.SETTING, ConvertedFrom.node(source));
    return new FirstMap(Maps.CLUSTER, Maps.of(3, 1).nodes(), new TreeMap<>(settings))
        .fromNode(source, 2);
  }

  @Test
  void aCrashAndAPowerCutAtAnyStepsLoseNothing() throws IOException {
    SimDisk prepared = standalone();
    conversion(prepared).prepare(map);
    int interruptions = 0;
    for (int first = 0; ; first++) {
      SimDisk crashed = prepared.copy(random);
      if (startsDespite(crashed, first, first % 3 == 0 ? SimFault.EIO : SimFault.CRASH)) {
        break;
      }
      crashed.crashProcess();
      for (int second = 0; ; second++) {
        SimDisk disk = crashed.copy(random);
        boolean isDone = startsDespite(disk, second, SimFault.CRASH);
        disk.losePower(random);
        assertOnlyOneKindOfNodeStarts(disk);
        start(disk);
        disk.losePower();
        assertConverted(disk);
        interruptions++;
        if (isDone) {
          break;
        }
      }
    }
    assertThat(interruptions).isGreaterThan(100);
  }

  @Test
  void anInterruptedPreparationIsWholeOrAbsent() throws IOException {
    for (int call = 0; ; call++) {
      SimDisk disk = standalone();
      disk.failAt(disk.calls() + call, SimFault.CRASH);
      try {
        conversion(disk).prepare(map);
        disk.losePower();
        assertThat(conversion(disk).pending()).isEqualTo(map);
        return;
      } catch (SimCrash _) {
        disk.losePower(random);
        assertThat(conversion(disk).pending()).isIn(null, map);
        assertThat(disk.list()).containsAll(MOVED);
      }
    }
  }

  @Test
  void aCancellationOutlastsAPowerCut() throws IOException {
    SimDisk disk = standalone();
    List<String> before = disk.list();
    conversion(disk).prepare(map);
    conversion(disk).cancel();
    disk.losePower();
    start(disk);
    assertThat(disk.list()).isEqualTo(before);
  }

  @Test
  void aMarkerThatIsDeletedHalfWayStopsNothing() throws IOException {
    SimDisk disk = standalone();
    new SimLayout(disk, map).writeMap(map);
    disk.rename("checkpoint", SHARD + "checkpoint");
    start(disk);
    assertConverted(disk);
  }

  @Test
  void aCorruptMarkerConvertsNothing() throws IOException {
    SimDisk disk = standalone();
    conversion(disk).prepare(map);
    disk.rot(DirectoryConversion.MARKER, 20, 1);
    start(disk);
    assertThat(disk.list()).containsAll(MOVED).doesNotContain("map");
  }

  private SimDisk standalone() {
    SimDisk disk = new SimDisk(random);
    for (List<String> names : List.of(MOVED, KEPT, List.of("last-backup", "backup-repository"))) {
      names.forEach(name -> disk.put(name, name.getBytes(UTF_8)));
    }
    return disk;
  }

  private boolean startsDespite(SimDisk disk, int call, SimFault fault) {
    disk.failAt(disk.calls() + call, fault);
    try {
      start(disk);
      return true;
    } catch (SimCrash | IOException _) {
      return false;
    }
  }

  private void start(SimDisk disk) throws IOException {
    DirectoryConversion conversion = conversion(disk);
    ClusterMap pending = conversion.pending();
    if (pending != null) {
      conversion.finish(pending);
    }
  }

  private DirectoryConversion conversion(SimDisk disk) {
    return new DirectoryConversion(disk, new SimLayout(disk, map));
  }

  /// Without a map a standalone node would start, so all its data must be where it was.
  private static void assertOnlyOneKindOfNodeStarts(SimDisk disk) throws IOException {
    if (!disk.list().contains("map")) {
      assertThat(disk.list()).containsAll(MOVED).contains(DirectoryConversion.MARKER);
    }
  }

  private static void assertConverted(SimDisk disk) throws IOException {
    List<String> expected = new ArrayList<>(KEPT);
    expected.add("map");
    for (String name : MOVED) {
      expected.add(SHARD + name);
      assertThat(new String(disk.bytes(SHARD + name), UTF_8)).isEqualTo(name);
    }
    assertThat(disk.list()).containsExactlyInAnyOrderElementsOf(expected);
  }

  /// @param map what the file `map` stands for
  private record SimLayout(SimDisk disk, ClusterMap map) implements DirectoryConversion.Layout {
    @Override
    public List<String> names() throws IOException {
      return disk.list().stream().filter(name -> !name.startsWith(SHARD)).toList();
    }

    @Override
    public void moveIntoShard(String name) throws IOException {
      disk.rename(name, SHARD + name);
    }

    /// The fake disk has one directory, whose sync makes a rename durable.
    @Override
    public void syncShard() {}

    @Override
    public @Nullable ClusterMap readMap() throws IOException {
      return file().read() == null ? null : map;
    }

    @Override
    public void writeMap(ClusterMap written) throws IOException {
      assertThat(written).isEqualTo(map);
      file().replace(ByteBuffer.allocate(1));
    }

    private MetadataFile file() {
      return new MetadataFile(disk, "map", 0);
    }
  }
}
