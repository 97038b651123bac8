package io.trivet.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.cli.backup.TransferShard.Branch;
import io.trivet.server.PreparedDrafts;
import io.trivet.server.crossshard.protocol.AttemptId;
import io.trivet.server.crossshard.protocol.LogPosition;
import io.trivet.server.crossshard.protocol.TransactionRecord.Decision;
import io.trivet.server.crossshard.protocol.TransactionRecord.Prepare;
import io.trivet.storage.draft.CommittedDraft;
import io.trivet.storage.effect.EffectDecoder;
import io.trivet.storage.effect.EffectRecord;
import io.trivet.storage.frame.FrameDescriptor;
import io.trivet.storage.repository.BackupManifest;
import io.trivet.storage.repository.FrameMark;
import io.trivet.storage.repository.MemoryStore;
import io.trivet.storage.repository.Moment;
import io.trivet.storage.repository.Repository;
import io.trivet.storage.repository.RestorePlan;
import io.trivet.storage.repository.RestorePlan.Partial;
import io.trivet.storage.repository.ShardCopy;
import io.trivet.storage.snapshot.Snapshot;
import io.trivet.storage.snapshot.StoredValue;
import io.trivet.storage.txn.TransactionRecords;
import io.trivet.storage.value.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Transfers between the accounts of three shards with skewed clocks keep their total in every
/// point-in-time restore (T13).
///
/// The WALs, the backup and the plans are real. The restores fold their frames into a map;
/// `-Dtrivet.restore.unpacked` says how many of those with unfinished transactions are also
/// unpacked into snapshots, as an export does.
@Timeout(600)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class TransferRestoreTest {
  private static final long SEED = Long.getLong("trivet.restore.seed", 1);
  private static final int UNPACKED = Integer.getInteger("trivet.restore.unpacked", 0);
  private static final int RESTORES = 100;
  private static final int SHARDS = 3;
  private static final int ACCOUNTS = 6;
  private static final long BALANCE = 1_000;
  private static final long TOTAL = SHARDS * ACCOUNTS * BALANCE;
  private static final int MOST_SKEW_MS = 60;

  private final Random random = new Random(SEED);
  private final Repository repository = new Repository(new MemoryStore());
  private final List<TransferShard> shards = new ArrayList<>();
  private final Map<String, Long> balances = new HashMap<>();
  private final Set<String> reserved = new HashSet<>();
  private final Map<Bytes, Map.Entry<String, Long>> drafted = new HashMap<>();
  private final List<Deque<Runnable>> running = new ArrayList<>();
  private final List<Moment> moments = new ArrayList<>();

  @BeforeAll
  void transferBackUpAndArchive(@TempDir Path directory) throws IOException {
    for (int number = 1; number <= SHARDS; number++) {
      long nowMs = 1_000_000 + random.nextInt(MOST_SKEW_MS);
      shards.add(new TransferShard(number, directory.resolve("shard-" + number), nowMs));
      for (int i = 0; i < ACCOUNTS; i++) {
        String account = number + ":" + i;
        TransferShard shard = shards.getLast();
        balances.put(account, BALANCE);
        shard.delete(shard.draft(account, BALANCE), new AttemptId(number, 0, 0), List.of());
      }
    }
    run(50);
    long fromMs = backUp();
    run(500);
    long toMs = latestMs();
    for (TransferShard shard : shards) {
      shard.archive(repository, toMs);
      shard.close();
    }
    while (moments.size() < RESTORES) {
      moments.add(new Moment.AtTime(random.nextLong(fromMs, toMs)));
    }
    moments.addAll(List.of(new Moment.OfBackup(), new Moment.Latest()));
  }

  @Test
  void everyRestoreKeepsTheTotal(@TempDir Path scratch) throws IOException {
    int shortened = 0;
    int unfinished = 0;
    for (Moment moment : moments) {
      RestorePlan plan = plan(moment, Partial.OMIT);
      Folded folded = fold(plan);
      assertThat(total(folded.balances)).as("seed %d, %s", SEED, moment).isEqualTo(TOTAL);
      shortened += plan.omissions().isEmpty() ? 0 : 1;
      if (folded.drafts > 0 && unfinished++ < UNPACKED) {
        assertThat(unpack(plan, scratch))
            .as("seed %d, %s", SEED, moment)
            .isEqualTo(folded.balances);
      }
    }
    assertThat(shortened).isPositive();
    assertThat(unfinished).isPositive();
  }

  @Test
  void noShardEndsEarlierThanTheClocksDiffer() throws IOException {
    for (Moment moment : moments) {
      long timeMs = moment instanceof Moment.AtTime(long at) ? at : Long.MAX_VALUE;
      assertThat(plan(moment, Partial.OMIT).omissions())
          .as("seed %d, %s", SEED, moment)
          .allMatch(omitted -> omitted.first().timeMs() > timeMs - MOST_SKEW_MS);
    }
  }

  /// The planted bug: every shard ends by its own clock.
  @Test
  void restoreThatIgnoresDependenciesLosesMoney() throws IOException {
    List<Long> totals = new ArrayList<>();
    for (Moment moment : moments.subList(0, 20)) {
      totals.add(total(fold(plan(moment, Partial.KEEP)).balances));
    }
    assertThat(totals).anyMatch(total -> total != TOTAL);
  }

  /// Runs steps of up to four transfers at a time, in random order.
  private void run(int steps) {
    for (int step = 0; step < steps; step++) {
      if (running.size() < 4) {
        running.add(transfer());
      }
      random(running).remove().run();
      running.removeIf(Deque::isEmpty);
      int elapsedMs = random.nextInt(4);
      shards.forEach(shard -> shard.clock.advanceMs(elapsedMs));
    }
  }

  /// The frames of a transfer from an account of home to one on each writer; one in eight aborts.
  private Deque<Runnable> transfer() {
    List<TransferShard> parts = new ArrayList<>(shards);
    Collections.shuffle(parts, random);
    TransferShard home = parts.getFirst();
    List<TransferShard> writers = parts.subList(1, 2 + random.nextInt(SHARDS - 1));
    AttemptId id = new AttemptId(home.number, random.nextLong(), random.nextLong());
    boolean commits = random.nextInt(8) > 0;
    long amount = 1 + random.nextInt(100);
    List<LogPosition> prepares = new ArrayList<>();
    List<LogPosition> decision = new ArrayList<>();
    List<LogPosition> finishes = new ArrayList<>();
    Deque<Runnable> steps = new ArrayDeque<>();
    if (commits) {
      Change debit = change(home, -amount * writers.size());
      var record = new Decision(id, writers.stream().map(writer -> writer.number).toList());
      steps.add(() -> decision.add(home.store(apply(debit), record, prepares)));
    }
    for (TransferShard writer : writers) {
      Change credit = change(writer, amount);
      var record = new Prepare(id, 0, List.of(), credit.branch.draft().encode());
      drafted.put(record.draft(), Map.entry(credit.account, credit.balance));
      steps.addFirst(() -> prepares.add(writer.store(null, record, List.of())));
      steps.add(() ->
          finishes.add(writer.delete(commits ? apply(credit) : discard(credit), id, decision)));
    }
    if (commits) {
      steps.add(() -> home.delete(null, id, finishes));
    }
    return steps;
  }

  private record Change(String account, long balance, Branch branch) {}

  private Change change(TransferShard shard, long amount) {
    String account;
    do {
      account = shard.number + ":" + random.nextInt(ACCOUNTS);
    } while (!reserved.add(account));
    long balance = balances.get(account) + amount;
    return new Change(account, balance, shard.draft(account, balance));
  }

  private Branch apply(Change change) {
    balances.put(change.account, change.balance);
    reserved.remove(change.account);
    return change.branch;
  }

  private Branch discard(Change change) {
    change.branch.holder().release();
    reserved.remove(change.account);
    return null;
  }

  private long backUp() throws IOException {
    List<BackupManifest.Shard> parts = new ArrayList<>();
    for (TransferShard shard : shards) {
      parts.add(shard.backUp(repository));
    }
    long nowMs = latestMs();
    repository.commit(
        new BackupManifest(Repository.newId(nowMs, random), "", nowMs, "", false, parts));
    return nowMs;
  }

  private long latestMs() {
    return shards.stream().mapToLong(shard -> shard.clock.wallMs()).max().orElseThrow();
  }

  private RestorePlan plan(Moment moment, Partial partial) throws IOException {
    return RestorePlan.choose(repository, moment, null, Set.of(), partial);
  }

  /// @param drafts that were committed, but not yet applied
  private record Folded(Map<String, Long> balances, int drafts) {}

  private Folded fold(RestorePlan plan) throws IOException {
    Map<String, Long> restored = new HashMap<>();
    Map<Integer, List<Bytes>> records = new HashMap<>();
    for (ShardCopy copy : plan.shards()) {
      Map<Bytes, Bytes> stored = new HashMap<>();
      fold(shards.get(copy.number() - 1).wal(copy.image().redoSequence()), restored, stored);
      fold(ByteBuffer.wrap(copy.frames().readAllBytes()), restored, stored);
      records.put(copy.number(), List.copyOf(stored.values()));
    }
    List<CommittedDraft> drafts =
        PreparedDrafts.resolve(records).committed().values().stream()
            .flatMap(List::stream)
            .toList();
    drafts.stream()
        .map(CommittedDraft::encoded)
        .map(drafted::get)
        .forEach(each -> restored.put(each.getKey(), each.getValue()));
    return new Folded(restored, drafts.size());
  }

  private static void fold(ByteBuffer wal, Map<String, Long> accounts, Map<Bytes, Bytes> records) {
    while (wal.hasRemaining()) {
      FrameMark frame = FrameMark.of(wal);
      int bytes = (int) (frame.sequence() - frame.start());
      ByteBuffer payload =
          wal.slice(
              wal.position() + FrameDescriptor.HEADER_BYTES, bytes - FrameDescriptor.HEADER_BYTES);
      for (EffectRecord effect : EffectDecoder.decode(payload)) {
        switch (effect) {
          case EffectRecord.PutString put when put.space() == TransactionRecords.SPACE ->
              records.put(put.key(), put.value());
          case EffectRecord.PutString put ->
              accounts.put(put.key().toString(), Long.valueOf(put.value().toString()));
          case EffectRecord.Delete delete -> records.remove(delete.key());
          default -> {}
        }
      }
      wal.position(wal.position() + bytes);
    }
  }

  private static Map<String, Long> unpack(RestorePlan plan, Path scratch) throws IOException {
    Map<String, Long> restored = new HashMap<>();
    try (SnapshotFolder folder = new SnapshotFolder(scratch)) {
      for (Snapshot snapshot : folder.unpack(plan.shards(), _ -> {})) {
        snapshot.forEach(
            0,
            key -> {
              ByteArrayOutputStream text = new ByteArrayOutputStream();
              ((StoredValue.Text) key.value()).pieces().forEach(text::write);
              restored.put(
                  key.key().toString(), Long.valueOf(text.toString(StandardCharsets.UTF_8)));
            });
      }
    }
    return restored;
  }

  private static long total(Map<String, Long> accounts) {
    return accounts.values().stream().mapToLong(Long::longValue).sum();
  }

  private <T> T random(List<T> items) {
    return items.get(random.nextInt(items.size()));
  }
}
