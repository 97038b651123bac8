package io.trivet.cli.backup;

import io.trivet.server.crossshard.protocol.AttemptId;
import io.trivet.server.crossshard.protocol.LogPosition;
import io.trivet.server.crossshard.protocol.RecordCodec;
import io.trivet.server.crossshard.protocol.TransactionRecord;
import io.trivet.storage.draft.Draft;
import io.trivet.storage.draft.DraftBatches;
import io.trivet.storage.frame.FrameDescriptor;
import io.trivet.storage.image.ImageFile;
import io.trivet.storage.image.ImageSource;
import io.trivet.storage.log.LogReader;
import io.trivet.storage.member.SimStorage;
import io.trivet.storage.member.Storage;
import io.trivet.storage.member.StorageListener;
import io.trivet.storage.memory.Native;
import io.trivet.storage.object.Chunk;
import io.trivet.storage.repository.BackupManifest;
import io.trivet.storage.repository.FrameMark;
import io.trivet.storage.repository.History;
import io.trivet.storage.repository.Repository;
import io.trivet.storage.reservation.Claims;
import io.trivet.storage.reservation.DatabaseKey;
import io.trivet.storage.reservation.LockMode;
import io.trivet.storage.reservation.Reservation;
import io.trivet.storage.time.SettableClock;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.txn.TransactionRecords;
import io.trivet.storage.value.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/// A real storage with a clock of its own, to which a test appends the commit protocol's frames.
public final class TransferShard implements AutoCloseable {
  private static final int EPOCH = 1;

  /// A change of one account that is computed and reserved, but not applied.
  public record Branch(Draft draft, Reservation holder) {}

  final int number;
  final SettableClock clock;
  private final Storage storage;
  private final OwnedTxn txn;
  private final LogReader reader;
  private final ByteArrayOutputStream wal = new ByteArrayOutputStream();

  public TransferShard(int number, Path directory, long nowMs) throws IOException {
    this.number = number;
    this.clock = new SettableClock(nowMs);
    this.storage =
        Storage.open(
            directory,
            SimStorage.SMALL_LOG.withLog(SimStorage.SMALL_LOG.log().withRetainedBytes(1 << 30)),
            clock,
            new SplittableRandom(number),
            new StorageListener() {});
    storage.beginEpoch(EPOCH);
    storage.start(
        storage.log()::writtenSequence, () -> false, Thread.ofPlatform().daemon().factory());
    this.txn = storage.transaction();
    this.reader = storage.log().reader(0, 1 << 16);
  }

  /// Reserves an account and drafts its new balance.
  public Branch draft(String account, long balance) {
    Bytes key = Bytes.utf8(account);
    Claims claims = Claims.of(new DatabaseKey(0, key), LockMode.EXCLUSIVE);
    Branch branch =
        new Branch(new Draft(1 << 20), storage.keyspace().reservations().tryReserve(claims));
    txn.begin(0, clock.wallMs());
    branch.draft.step(
        txn,
        branch.holder,
        claims,
        () -> {
          txn.putString(key, Bytes.utf8(Long.toString(balance)));
          return null;
        });
    txn.commit();
    txn.unlock();
    return branch;
  }

  /// Appends a frame that stores a record.
  ///
  /// @param applied null for a prepare
  public LogPosition store(
      Branch applied, TransactionRecord record, List<LogPosition> dependencies) {
    return append(
        applied,
        records -> records.put(RecordCodec.key(record.attempt()), RecordCodec.encode(record)),
        dependencies);
  }

  /// Appends a frame that deletes a record, if it exists.
  ///
  /// @param applied null unless it finishes a commit
  LogPosition delete(Branch applied, AttemptId attempt, List<LogPosition> dependencies) {
    return append(applied, records -> records.remove(RecordCodec.key(attempt)), dependencies);
  }

  private LogPosition append(
      Branch applied, Consumer<TransactionRecords> change, List<LogPosition> dependencies) {
    txn.begin(0, clock.wallMs());
    if (applied == null) {
      txn.lock(TransactionRecords.SLOT);
    } else {
      applied.draft.batches(applied.holder).applyNext(txn, DraftBatches.UNLIMITED);
    }
    change.accept(new TransactionRecords(txn));
    dependencies.forEach(each -> txn.dependOn(each.shard(), each.epoch(), each.sequence()));
    long sequence = txn.commit();
    txn.unlock();
    if (applied != null) {
      applied.holder.release();
    }
    return new LogPosition(number, EPOCH, sequence);
  }

  /// Its part of a backup at the present end of its WAL.
  BackupManifest.Shard backUp(Repository repository) throws IOException {
    FrameMark last = readWal();
    storage.checkpointNow(60_000);
    try (ImageSource image = ImageSource.make(storage, new SplittableRandom(1), Long.MAX_VALUE)) {
      List<List<Chunk>> files = new ArrayList<>();
      for (ImageFile file : image.manifest().files()) {
        byte[] bytes =
            Files.readAllBytes(storage.imageDirectory(image.manifest().id()).resolve(file.name()));
        repository.put(Chunk.of(bytes), bytes);
        files.add(List.of(Chunk.of(bytes)));
      }
      return new BackupManifest.Shard(
          number, image.manifest(), files, List.of(), last.sequence(), last, null);
    }
  }

  /// Archives its whole WAL as one timeline.
  void archive(Repository repository, long reachMs) throws IOException {
    FrameMark last = readWal();
    String id = History.newId(number, 0, new SplittableRandom(number));
    repository.archive().append(id, 0, wal.toByteArray());
    repository.archive().publish(new History(id, 0, reachMs, last, List.of()));
  }

  /// The WAL up to a sequence, as far as it was backed up or archived.
  ByteBuffer wal(long sequence) {
    return ByteBuffer.wrap(wal.toByteArray(), 0, (int) sequence);
  }

  /// Returns the last frame; there must be a new one.
  private FrameMark readWal() throws IOException {
    long end = storage.log().flush();
    FrameMark last = null;
    for (int bytes; (bytes = reader.read(end)) > 0; ) {
      byte[] frames = new byte[bytes];
      Native.copyOut(reader.address(), frames, 0, bytes);
      wal.writeBytes(frames);
      for (int at = 0; at < bytes; at += FrameDescriptor.length(reader.address() + at)) {
        last = FrameMark.of(ByteBuffer.wrap(frames).position(at));
      }
    }
    return last;
  }

  @Override
  public void close() throws IOException {
    reader.close();
    txn.close();
    storage.close();
  }
}
