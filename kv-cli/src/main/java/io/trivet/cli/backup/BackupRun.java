package io.trivet.cli.backup;

import io.trivet.cli.node.AtExit;
import io.trivet.cli.node.ClientPort;
import io.trivet.cli.node.SideBySide;
import io.trivet.storage.disk.FileFailure;
import io.trivet.storage.image.ImageFile;
import io.trivet.storage.object.Chunk;
import io.trivet.storage.object.ObjectStore;
import io.trivet.storage.object.RepositoryException;
import io.trivet.storage.pack.PackInfo;
import io.trivet.storage.repository.BackupManifest;
import io.trivet.storage.repository.LiveShard;
import io.trivet.storage.repository.Repository;
import io.trivet.storage.repository.RepositoryLock;
import io.trivet.storage.time.Clock;
import io.trivet.storage.time.SystemClock;
import java.io.IOException;
import java.io.InputStream;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// Puts a [Cut] into a repository: the chunks that are not there yet, and then the manifest.
///
/// An attempt that fails, as at a failover, is followed by another with a cut of its own; the
/// chunks that were stored serve that one too.
public final class BackupRun {
  /// Each holds a chunk in memory.
  private static final int SHARDS_AT_ONCE = 4;

  private static final long PROGRESS_NS = TimeUnit.SECONDS.toNanos(2);

  /// How a backup is taken.
  ///
  /// @param bytesPerSecond of all shards together; 0: no limit
  /// @param withDigests whether the primaries record digests for `kv backup verify`
  /// @param isFull whether chunks that the repository has are stored again
  public record Options(long bytesPerSecond, boolean withDigests, boolean isFull) {
    public static final Options DEFAULT = new Options(Pace.USUAL_BYTES_A_SECOND, true, false);
  }

  /// A backup that is whole.
  ///
  /// @param newBytes that had to be stored for it
  public record Result(BackupManifest backup, long newBytes) {
    /// One line for people.
    public String summary() {
      return "backup %s of %s as of %s: %s, of which %s are new"
          .formatted(
              backup.id(),
              Words.source(backup),
              Instant.ofEpochMilli(backup.timeMs()),
              Words.size(backup.bytes()),
              Words.size(newBytes));
    }
  }

  private final Clock clock = new SystemClock();
  private final RandomGenerator random = new SecureRandom();
  private final Repository repository;
  private final Options options;
  private final Consumer<String> progress;
  private final Pace pace;
  private final Map<Chunk, Long> stored = new ConcurrentHashMap<>();
  private final Semaphore turns = new Semaphore(SHARDS_AT_ONCE);
  private final AtomicLong newBytes = new AtomicLong();
  private long totalBytes;
  private long doneBytes;
  private long toldNs = clock.monotonicNs();

  private BackupRun(Repository repository, Options options, Consumer<String> progress) {
    this.repository = repository;
    this.options = options;
    this.progress = progress;
    this.pace = new Pace(options.bytesPerSecond, clock);
  }

  /// Backs up all that a port belongs to, with the default options, and returns when it is whole.
  ///
  /// @param progress hears lines for people, on any thread
  public static Result take(ClientPort port, ObjectStore store, Consumer<String> progress)
      throws IOException {
    return take(port, store, Options.DEFAULT, progress);
  }

  /// The same with options.
  public static Result take(
      ClientPort port, ObjectStore store, Options options, Consumer<String> progress)
      throws IOException {
    Origin origin = Origin.at(port, progress);
    store.make();
    Result result = new BackupRun(new Repository(store), options, progress).run(origin);
    origin.announce(result.backup().timeMs());
    return result;
  }

  private Result run(Origin origin) throws IOException {
    try (RepositoryLock lock =
            RepositoryLock.take(repository.store(), RepositoryLock.Purpose.BACKUP, clock, random);
        AtExit _ = AtExit.briefly(lock)) {
      warnOfOthers(origin.name());
      if (!options.isFull) {
        stored.putAll(repository.chunks());
      }
      Cut.Digested digested = howFar -> goOn(lock, howFar);
      try {
        return origin.read(
            pace,
            options.withDigests ? digested : null,
            cut -> new Result(store(cut, origin.name(), lock), newBytes.get()));
      } catch (IOException e) {
        throw new IOException("no backup was made: " + FileFailure.text(e), e);
      }
    }
  }

  private void warnOfOthers(String origin) throws IOException {
    try {
      BackupManifest last = repository.newest();
      if (last != null && !last.mayBeOf(origin)) {
        progress.accept(
            "warning: the last backup there, %s, is of another origin, %s: give each node, group or cluster its own repository"
                .formatted(last.id(), last.origin()));
      }
    } catch (RepositoryException e) {
      progress.accept("warning: " + e.getMessage()); // which is no reason to make no new one
    }
  }

  private BackupManifest store(Cut cut, String origin, RepositoryLock lock) throws IOException {
    expect(cut);
    List<BackupManifest.Shard> shards =
        SideBySide.require(cut.shards(), shard -> storeInTurn(shard, lock));
    String id = Repository.newId(cut.timeMs(), random);
    BackupManifest backup =
        new BackupManifest(
            id, origin, cut.timeMs(), cut.map(), options.withDigests && !cut.isTiered(), shards);
    lock.holding(() -> repository.commit(backup));
    for (LiveShard shard : cut.shards()) {
      try {
        shard.done();
      } catch (IOException e) {
        progress.accept(
            "the backup is complete, but a primary could not be notified: " + e.getMessage());
      }
    }
    return backup;
  }

  /// The log first: the primary keeps all that is written until then.
  private BackupManifest.Shard storeInTurn(LiveShard shard, RepositoryLock lock)
      throws IOException {
    turns.acquireUninterruptibly();
    try {
      List<Chunk> log = new ArrayList<>();
      InputStream frames = shard.frames();
      for (long at = shard.image().redoSequence(); at < shard.sequence(); at += Chunk.BYTES) {
        byte[] bytes = frames.readNBytes(Chunk.BYTES);
        log.add(Chunk.of(bytes));
        put(log.getLast(), bytes);
        advance(bytes.length, lock);
      }
      List<List<Chunk>> files = new ArrayList<>();
      for (int file = 0; file < shard.image().files().size(); file++) {
        files.add(storeFile(shard, file, lock));
      }
      return new BackupManifest.Shard(
          shard.number(),
          shard.image(),
          files,
          log,
          shard.sequence(),
          shard.last(),
          shard.slots(),
          storePacks(shard, lock));
    } catch (IOException e) {
      throw new IOException(FileFailure.text(e), e);
    } finally {
      turns.release();
    }
  }

  /// A backup must restore without the tier's store (O8).
  private List<PackInfo> storePacks(LiveShard shard, RepositoryLock lock) throws IOException {
    List<PackInfo> packs = shard.packs();
    synchronized (this) {
      totalBytes += packs.stream().mapToLong(PackInfo::bytes).sum();
    }
    for (PackInfo pack : packs) {
      if (!isStored(pack.chunk(), pack.bytes())) {
        put(pack.chunk(), shard.read(pack));
      }
      advance(pack.bytes(), lock);
    }
    return packs;
  }

  private List<Chunk> storeFile(LiveShard shard, int file, RepositoryLock lock) throws IOException {
    ImageFile named = shard.image().files().get(file);
    List<Chunk> chunks = new ArrayList<>();
    for (long from = 0; from < named.bytes(); from += Chunk.BYTES) {
      long to = Math.min(from + Chunk.BYTES, named.bytes());
      long startNs = pace.nowNs();
      Chunk chunk = shard.sum(file, chunks.size());
      pace.restSince(startNs + shard.roundTripNs());
      if (!isStored(chunk, to - from)) {
        byte[] bytes = new byte[(int) (to - from)];
        shard.file(file, from, to).readNBytes(bytes, 0, bytes.length);
        if (!Chunk.of(bytes).equals(chunk)) {
          throw new IOException(named.name() + " has changed on its way from the primary's disk");
        }
        put(chunk, bytes);
      }
      chunks.add(chunk);
      advance(to - from, lock);
    }
    return chunks;
  }

  private void put(Chunk chunk, byte[] bytes) throws IOException {
    if (!isStored(chunk, bytes.length)) {
      repository.put(chunk, bytes);
      Long before = stored.put(chunk, (long) bytes.length);
      if (before != null && before != bytes.length) {
        progress.accept(
            "chunk %s was corrupt in the repository and has been repaired"
                .formatted(chunk.sha256()));
      }
      newBytes.addAndGet(bytes.length);
    }
  }

  /// A place that was copied or ran full may have a chunk in part.
  private boolean isStored(Chunk chunk, long bytes) {
    return stored.getOrDefault(chunk, -1L) == bytes;
  }

  private synchronized void expect(Cut cut) {
    doneBytes = 0;
    totalBytes = 0;
    for (LiveShard shard : cut.shards()) {
      totalBytes += shard.bytes();
    }
  }

  private synchronized void advance(long bytes, RepositoryLock lock) throws IOException {
    doneBytes += bytes;
    goOn(lock, Words.size(doneBytes) + " of " + Words.size(totalBytes));
  }

  /// Tells the repository, and now and then the user, that the work goes on.
  private synchronized void goOn(RepositoryLock lock, String howFar) throws IOException {
    lock.renew();
    if (clock.monotonicNs() - toldNs > PROGRESS_NS) {
      toldNs = clock.monotonicNs();
      progress.accept(howFar);
    }
  }
}
