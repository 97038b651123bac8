package io.trivet.storage.repository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.storage.effect.EffectWriter;
import io.trivet.storage.effect.ShardSplit;
import io.trivet.storage.effect.SlotSpan;
import io.trivet.storage.frame.FrameDescriptor;
import io.trivet.storage.frame.FrameWriter;
import io.trivet.storage.image.ImageManifest;
import io.trivet.storage.log.EpochTable;
import io.trivet.storage.memory.Native;
import io.trivet.storage.object.Chunk;
import io.trivet.storage.time.SettableClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Restores and prunes across splits, and the dependencies between shards (T13). Every frame has
/// 100 bytes and a time of its own. Shard 1 is split into 1 and 2 at sequence 500, and shard 2 into
/// 2 and 3 at sequence 900.
final class SplitRestoreTest {

  private static final int FRAME_BYTES = 100;
  private static final ShardSplit FIRST = new ShardSplit(1, span(0, 8), 2, span(8, 16), 500);
  private static final ShardSplit SECOND = new ShardSplit(2, span(8, 12), 3, span(12, 16), 900);
  private static final long END_MS = 999;

  private final SplittableRandom random = new SplittableRandom(1);
  private final MemoryStore store = new MemoryStore();
  private final Repository repository = new Repository(store);

  // The frame after each split is the shard's KEEP_SLOTS.
  private final byte[] one = frames(new byte[0], 10, 20, 30, 40, 50, 60, 100, 200);
  private final byte[] two = frames(Arrays.copyOf(one, 500), 70, 80, 90, 110, 130, 210);
  private final byte[] three = frames(Arrays.copyOf(two, 900), 120, 140, 220);

  @Test
  void everyTimeHasTheShardsOfThatTimeAcrossTwoSplits() throws IOException {
    backup(25, part(1, one, 200, SlotSpan.ALL));
    archiveAll();

    assertThat(restored(at(55))).containsExactly(shard(1, SlotSpan.ALL, one, 500));
    assertThat(restored(at(65)))
        .as("before the child's own frame")
        .containsExactly(shard(1, span(0, 8), one, 600), shard(2, span(8, 16), two, 500));
    assertThat(restored(at(115)))
        .containsExactly(shard(1, span(0, 8), one, 700), shard(2, span(8, 16), two, 900));
    assertThat(restored(at(125)))
        .as("before the parent's own frame")
        .containsExactly(
            shard(1, span(0, 8), one, 700),
            shard(2, span(8, 12), two, 900),
            shard(3, span(12, 16), three, 1_000));
    assertThat(restored(new Moment.Latest())).isEqualTo(everything());
  }

  @Test
  void laterBackupDoesNotHideTheTimeBeforeASplit() throws IOException {
    backup(25, part(1, one, 200, SlotSpan.ALL));
    backup(105, part(1, one, 700, span(0, 8)), part(2, two, 800, span(8, 16)));
    archiveAll();

    assertThat(restored(at(45))).containsExactly(shard(1, SlotSpan.ALL, one, 400));
    assertThat(plan(new Moment.Latest()).backup().timeMs()).isEqualTo(105);
    assertThat(restored(new Moment.Latest())).isEqualTo(everything());
  }

  @Test
  void childThatHasArchivedNothingIsItsParentAtTheSplitButOnlyAsTheLatestPoint()
      throws IOException {
    backup(25, part(1, one, 200, SlotSpan.ALL));
    archive(1, one, 0, 0, END_MS, noted(FIRST, one));

    assertThat(restored(new Moment.Latest()))
        .containsExactly(shard(1, span(0, 8), one, 800), shard(2, span(8, 16), one, 500));
    assertThatThrownBy(() -> restored(at(100))).hasMessageContaining("Timelines of shard 2");
    assertThatThrownBy(() -> restored(new Moment.AtSequence(700)))
        .hasMessageContaining("name a time");
    assertThat(restored(new Moment.AtSequence(500)))
        .containsExactly(shard(1, SlotSpan.ALL, one, 500));
  }

  @ParameterizedTest
  @ValueSource(ints = {400, 500})
  void childIsFoundWhenItsParentArchivedNothingAfterTheSplit(int parentEnd) throws IOException {
    backup(25, part(1, one, 200, SlotSpan.ALL));
    archive(1, Arrays.copyOf(one, parentEnd), 0, 0, 55);
    archive(2, Arrays.copyOf(two, 800), 300, 75, END_MS, noted(FIRST, two));

    assertThat(restored(new Moment.Latest()))
        .containsExactly(shard(1, span(0, 8), one, 500), shard(2, span(8, 16), two, 800));
  }

  @Test
  void clusterThatWasRestoredToBeforeASplitDoesNotGetItsFormerChild() throws IOException {
    backup(25, part(1, one, 200, SlotSpan.ALL));
    backup(105, part(1, one, 700, span(0, 8)), part(2, two, 800, span(8, 16)));
    archiveAll();
    archive(1, Arrays.copyOf(one, 500), 0, 2_000, 3_000);

    assertThat(restored(new Moment.Latest())).containsExactly(shard(1, SlotSpan.ALL, one, 500));
    assertThat(restored(at(2_500))).containsExactly(shard(1, SlotSpan.ALL, one, 500));
  }

  @Test
  void childOfAnotherParentFrameIsRefused() throws IOException {
    backup(25, part(1, one, 200, SlotSpan.ALL));
    archive(1, one, 0, 0, END_MS, noted(FIRST, one));
    byte[] other = frames(Arrays.copyOf(one, 400), 50, 70, 80);
    archive(2, other, 400, 75, END_MS, noted(FIRST, other));

    assertThatThrownBy(() -> restored(new Moment.Latest())).hasMessageContaining("a gap");
  }

  @Test
  void pruneKeepsTheTimelinesOfDescendantsWhileABackupPrecedesThem() throws IOException {
    backup(25, part(1, one, 200, SlotSpan.ALL));
    backup(
        230,
        part(1, one, 800, span(0, 8)),
        part(2, two, 1_100, span(8, 12)),
        part(3, three, 1_200, span(12, 16)));
    archiveAll();
    List<String> before = restored(at(145));

    assertThat(prune(2).logBytes()).isEqualTo(100);
    assertThat(restored(at(145))).isEqualTo(before);
    assertThat(prune(1).logBytes()).isEqualTo(600 + 600 + 300);
    assertThat(restored(new Moment.Latest())).isEqualTo(everything());
  }

  @Test
  void mapIsTheNewestUpToTheRecoveryPoint() throws IOException {
    backup(25, part(1, one, 200, SlotSpan.ALL));
    String id = archiveAll().id();
    for (long timeMs : List.of(20L, 90L, 150L)) {
      repository.archive().putMap(id, new ArchivedMap(timeMs, "map of " + timeMs));
    }

    assertThat(plan(at(89)).map()).isEqualTo(new ArchivedMap(25, "map"));
    assertThat(plan(at(90)).map().text()).isEqualTo("map of 90");
    assertThat(plan(new Moment.Latest()).map().text()).isEqualTo("map of 150");
    prune(1);
    assertThat(store.list("maps/" + id)).containsExactlyInAnyOrder("90", "150");
  }

  @Test
  void timelineWithSplitsKeepsItsText() throws IOException {
    FrameMark frame = new FrameMark(500, 600, 2, 10, 60);
    List<ArchivedSplit> splits =
        List.of(
            new ArchivedSplit(FIRST, frame, new FrameMark(400, 500, 1, 11, 50)),
            new ArchivedSplit(SECOND, frame, null));
    History history = new History("2-x", 0, 1, frame, splits);

    assertThat(new String(history.encode(), StandardCharsets.UTF_8))
        .contains(
            """
            split 1 0-8191 2 8192-16383 500 500:600:2:a:60 400:500:1:b:50
            split 2 8192-12287 3 12288-16383 900 500:600:2:a:60
            """);
    assertThat(History.decode("2-x", "key", history.encode())).isEqualTo(history);
  }

  @Test
  void parentReachesTheSplitAlthoughItsClockIsAheadOfTheChilds() throws IOException {
    byte[] ahead = frames(new byte[0], 10, 20, 30, 80, 90, 100);
    byte[] child = frames(Arrays.copyOf(ahead, 500), 60);
    backup(25, part(1, ahead, 200, SlotSpan.ALL));
    archive(1, ahead, 0, 0, END_MS, noted(FIRST, ahead));
    archive(2, child, 400, 65, END_MS, noted(FIRST, child));

    assertThat(restored(at(70)))
        .containsExactly(shard(1, span(0, 8), ahead, 500), shard(2, span(8, 16), child, 600));
  }

  @Test
  void missingDependencyEndsItsShardAndThoseThatDependOnIt() throws IOException {
    depend(two, 1_100, 3, 0, 1_200);
    depend(one, 800, 2, 0, 1_100);
    depend(one, 700, 2, 0, 700);
    backup(25, part(1, one, 200, SlotSpan.ALL));
    archiveAll();

    assertThat(restored(at(220))).isEqualTo(everything());
    assertThat(plan(at(220)).omissions()).isEmpty();
    assertThat(restored(at(215)))
        .containsExactly(
            shard(1, span(0, 8), one, 700),
            shard(2, span(8, 12), two, 1_000),
            shard(3, span(12, 16), three, 1_100));
    assertThat(plan(at(215)).ends()).containsExactly(700L, 1_000L, 1_100L);
    assertThat(plan(at(215)).omissions())
        .containsExactly(
            new Omission(1, endingAt(one, 800), 100, 2, List.of()),
            new Omission(2, endingAt(two, 1_100), 100, 3, List.of()));
    assertThat(
            RestorePlan.choose(repository, at(215), null, Set.of(), RestorePlan.Partial.KEEP)
                .ends())
        .containsExactly(800L, 1_100L, 1_100L);
  }

  @Test
  void shardThatEndsBeforeItsSplitKeepsItsSlots() throws IOException {
    depend(two, 800, 1, 0, 800);
    depend(one, 700, 3, 0, 1_100);
    backup(25, part(1, one, 200, SlotSpan.ALL));
    archiveAll();

    assertThat(restored(at(150)))
        .containsExactly(shard(1, span(0, 8), one, 600), shard(2, span(8, 16), two, 700));
    assertThat(plan(at(150)).omissions().getLast())
        .isEqualTo(new Omission(2, endingAt(two, 800), 300, 1, List.of(3)));
  }

  @Test
  void frameThatOnlyNeedsAShardToExistIsOmittedBeforeItsSplit() throws IOException {
    depend(one, 700, 3, 0, 0);
    backup(25, part(1, one, 200, SlotSpan.ALL));
    archiveAll();

    assertThat(plan(at(115)).ends()).containsExactly(600L, 900L);
    assertThat(plan(at(120)).ends()).containsExactly(700L, 900L, 1_000L);
  }

  /// Shard 3 continues in epoch 2 at sequence 1,100, without the later frames of epoch 0.
  @Test
  void dependencyThatAForcedFailoverHasLostHoldsNothingBack() throws IOException {
    depend(one, 800, 3, 0, 5_000);
    ByteBuffer.wrap(three)
        .order(ByteOrder.LITTLE_ENDIAN)
        .putInt(1_100 + FrameDescriptor.EPOCH_AT, 2);
    backup(25, part(1, one, 200, SlotSpan.ALL));
    archiveAll();

    assertThat(restored(new Moment.Latest())).isEqualTo(everything());
    assertThat(plan(at(215)).ends()).as("before the failover").startsWith(700L);
  }

  @Test
  void dependencyThatWasLostAfterItsShardStoppedArchivingIsNotMet() throws IOException {
    archiveAcrossARestore(true);

    assertThat(plan(new Moment.Latest()).ends()).containsExactly(300L, 200L);
  }

  @Test
  void timelineThatContinuesAcrossARestoreEndsThereBesideAnAbandonedOne() throws IOException {
    String abandoned = archiveAcrossARestore(false).id();
    archive(2, frames(new byte[200], 510), 200, 505, END_MS);

    assertThat(RestorePlan.choose(repository, new Moment.Latest(), null, Set.of(abandoned)).ends())
        .containsExactly(200L, 300L);
  }

  @Test
  void backupAfterARestoreDoesNotLeadIntoTheAbandonedWal() throws IOException {
    BackupManifest.Shard idle = part(1, one, 200, SlotSpan.ALL);
    var image = new ImageManifest(0, 0, 0, 0, EpochTable.empty().with(2, 200), List.of());
    backup(
        2_000,
        new BackupManifest.Shard(1, image, List.of(), idle.log(), 200, idle.last(), idle.slots()));
    archive(1, one, 0, 0, END_MS);

    assertThat(restored(new Moment.Latest())).containsExactly(shard(1, SlotSpan.ALL, one, 200));
  }

  /// As earlier releases did: shard 1 goes on in epoch 2. Returns the timeline of shard 2.
  private History archiveAcrossARestore(boolean hasLostDependency) throws IOException {
    byte[] first = frames(new byte[0], 10, 20, 500);
    byte[] second = frames(new byte[0], 10, 20, 30);
    ByteBuffer.wrap(first).order(ByteOrder.LITTLE_ENDIAN).putInt(200 + FrameDescriptor.EPOCH_AT, 2);
    depend(second, 300, 1, 0, hasLostDependency ? 300 : 200);
    backup(15, part(1, first, 100, span(0, 8)), part(2, second, 100, span(8, 16)));
    archive(1, first, 0, 0, END_MS);
    return archive(2, second, 0, 0, 40);
  }

  @Test
  void longArchiveIsShortenedStepByStep() throws IOException {
    long[] times = LongStream.range(0, 50_000).toArray();
    byte[] first = frames(new byte[0], times);
    byte[] second = frames(new byte[0], times);
    depend(first, 4_900_000, 2, 0, 5_000_000);
    depend(second, 4_800_000, 1, 0, 4_900_000);
    depend(first, 300_000, 2, 0, 4_800_000);
    depend(first, 200_000, 2, 0, 4_700_000);
    backup(0, part(1, first, 100, span(0, 8)), part(2, second, 100, span(8, 16)));
    for (int shard = 1; shard <= 2; shard++) {
      byte[] log = shard == 1 ? first : second;
      String id = History.newId(shard, 0, random);
      repository.archive().append(id, 0, log);
      repository
          .archive()
          .publish(new History(id, 0, 50_000, endingAt(log, log.length), List.of()));
    }

    assertThat(plan(at(49_998)).ends()).containsExactly(299_900L, 4_799_900L);
  }

  /// Makes the frame that ends at `sequence` depend on a frame of another shard.
  private static void depend(byte[] log, int sequence, int shard, int epoch, long needed) {
    try (FrameWriter frame = new FrameWriter()) {
      frame.begin(0);
      new EffectWriter(frame).dependsOn(shard, epoch, needed);
      int at = sequence - FRAME_BYTES + FrameDescriptor.HEADER_BYTES;
      Native.copyOut(frame.address() + FrameDescriptor.HEADER_BYTES, log, at, frame.payloadBytes());
    }
  }

  private List<String> everything() {
    return List.of(
        shard(1, span(0, 8), one, 800),
        shard(2, span(8, 12), two, 1_100),
        shard(3, span(12, 16), three, 1_200));
  }

  /// Returns the timeline of shard 1.
  private History archiveAll() throws IOException {
    archive(2, two, 400, 75, END_MS, noted(FIRST, two), noted(SECOND, two));
    archive(3, three, 800, 135, END_MS, noted(SECOND, three));
    return archive(1, one, 0, 0, END_MS, noted(FIRST, one));
  }

  private History archive(
      int shard, byte[] log, int from, long begunMs, long reachMs, ArchivedSplit... splits)
      throws IOException {
    String id = History.newId(shard, begunMs, random);
    for (int at = from; at < log.length; at += FRAME_BYTES) {
      repository.archive().append(id, at, Arrays.copyOfRange(log, at, at + FRAME_BYTES));
    }
    History history = new History(id, begunMs, reachMs, endingAt(log, log.length), List.of(splits));
    repository.archive().publish(history);
    return history;
  }

  private static ArchivedSplit noted(ShardSplit split, byte[] log) {
    int sequence = (int) split.sequence();
    return new ArchivedSplit(split, endingAt(log, sequence + FRAME_BYTES), endingAt(log, sequence));
  }

  private void backup(long timeMs, BackupManifest.Shard... shards) throws IOException {
    repository.commit(
        new BackupManifest(Repository.newId(0, random), "", timeMs, "map", false, List.of(shards)));
  }

  private BackupManifest.Shard part(int number, byte[] log, int sequence, SlotSpan slots)
      throws IOException {
    byte[] bytes = Arrays.copyOf(log, sequence);
    repository.put(Chunk.of(bytes), bytes);
    ImageManifest image = new ImageManifest(0, 0, 0, 0, EpochTable.empty(), List.of());
    return new BackupManifest.Shard(
        number,
        image,
        List.of(),
        List.of(Chunk.of(bytes)),
        sequence,
        endingAt(log, sequence),
        slots);
  }

  private Pruning prune(int keep) throws IOException {
    try (RepositoryLock lock =
        RepositoryLock.take(store, RepositoryLock.Purpose.PRUNE, new SettableClock(), random)) {
      return Pruning.run(repository, lock, keep, Long.MAX_VALUE, Set.of());
    }
  }

  private RestorePlan plan(Moment moment) throws IOException {
    return RestorePlan.choose(repository, moment, null, Set.of());
  }

  private List<String> restored(Moment moment) throws IOException {
    List<String> shards = new ArrayList<>();
    for (ShardCopy copy : plan(moment).shards()) {
      byte[] log = copy.frames().readAllBytes();
      shards.add(shard(copy.number(), copy.slots(), log, log.length));
    }
    return shards;
  }

  private static String shard(int number, SlotSpan slots, byte[] log, int sequence) {
    return "shard %d, slots %s, sequence %d, frames %x"
        .formatted(number, slots, sequence, Arrays.hashCode(Arrays.copyOf(log, sequence)));
  }

  private byte[] frames(byte[] before, long... timesMs) {
    ByteBuffer all =
        ByteBuffer.allocate(before.length + timesMs.length * FRAME_BYTES)
            .order(ByteOrder.LITTLE_ENDIAN);
    all.put(before);
    for (int i = 0; i < timesMs.length; i++) {
      int at = before.length + i * FRAME_BYTES;
      all.putLong(at, timesMs[i] << 16);
      all.putInt(at + FrameDescriptor.LENGTH_AT, FRAME_BYTES);
      all.putLong(at + FrameDescriptor.START_AT, at);
      all.putInt(at + FrameDescriptor.CRC_AT, random.nextInt());
    }
    return all.array();
  }

  private static FrameMark endingAt(byte[] log, int sequence) {
    return FrameMark.of(ByteBuffer.wrap(log).position(sequence - FRAME_BYTES));
  }

  private static Moment at(long timeMs) {
    return new Moment.AtTime(timeMs);
  }

  private static SlotSpan span(int fromSixteenths, int toSixteenths) {
    return new SlotSpan(fromSixteenths * 1024, toSixteenths * 1024);
  }
}
