package io.trivet.storage.store;

import io.trivet.storage.platform.SystemError;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Checkpoint;
import org.rocksdb.FlushOptions;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.MutableDBOptions;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A checkpoint store in RocksDB: one column family, without a write-ahead log of its own.
///
/// With one column family and no log, memtables reach the disk in the order in which they were
/// filled, and a batch lies in one memtable: that is the contract of [CheckpointStore].
///
/// Threads: as the port says. [#close] comes after that of every cursor. It waits for the calls
/// that are under way; later ones are refused, and figures are zero.
final class RocksStore implements CheckpointStore {

  private static final Logger LOG = LoggerFactory.getLogger(RocksStore.class);

  private static final Charset FILE_NAMES =
      Charset.forName(System.getProperty("sun.jnu.encoding", "UTF-8"), StandardCharsets.UTF_8);

  private static final int FILES_OPENED_ANYWAY = 16;

  /// More would delay the start. They stay open, so RocksDB's own bound of a quarter applies too.
  private static final int MOST_FILES_OPENED = 1024;

  /// A pass may rewrite all tables, so it comes after so many flushes and one more for each MiB.
  private static final int FLUSHES_PER_PASS = 16;

  private static final String TABLE_SUFFIX = ".sst";
  private static final String DUE_BYTES = "rocksdb.estimate-pending-compaction-bytes";

  private final Path directory;
  private final RocksSettings settings;
  private final RocksDB database;
  private final TombstoneCompaction tombstones;
  private final ReadOptions reads = new ReadOptions();
  private final WriteOptions writes = new WriteOptions().setDisableWAL(true);
  private final FlushOptions flushes =
      new FlushOptions().setWaitForFlush(true).setAllowWriteStall(true);
  private final ReadWriteLock use = new ReentrantReadWriteLock();
  private boolean isClosed;
  private boolean isReclaiming; // the writer's
  private boolean hasDroppedBlobs; // the writer's
  private long flushesSincePass; // the writer's

  private RocksStore(
      Path directory, RocksSettings settings, RocksDB database, ThreadFactory threads) {
    this.directory = directory;
    this.settings = settings;
    this.database = database;
    this.tombstones =
        new TombstoneCompaction(database, directory.toFile()::getUsableSpace, threads);
  }

  /// Opens a store, or makes an empty one, which must not be there yet.
  static RocksStore open(Path directory, RocksOptions options, boolean isNew)
      throws StoreException {
    requireSpellable(directory);
    RocksDB.loadLibrary();
    RocksSettings settings = new RocksSettings(options, isNew);
    settings.fitFilesTo(directory.resolveSibling("").toFile().getTotalSpace());
    RocksDB database = null;
    try {
      database = openWithAllFiles(directory, settings, options.openFiles());
      database =
          database != null ? database : RocksDB.open(settings.options(), directory.toString());
      RocksStore store = new RocksStore(directory, settings, database, options.threads());
      store.deleteUnfinishedBlobFiles();
      return store;
    } catch (RocksDBException e) {
      throw failure(directory, "open", e);
    } finally {
      if (database == null) {
        settings.close();
      }
    }
  }

  /// Under a limit of open files, RocksDB opens 16 files at the start. Each of the others is opened
  /// by a client's read, which then waits for its whole index and filter. Without a limit it opens
  /// all, and reads only the top of both.
  ///
  /// @return null if there are too few or too many files for that, or one cannot be opened
  private static @Nullable RocksDB openWithAllFiles(
      Path directory, RocksSettings settings, int openFiles) {
    String[] files = directory.toFile().list((_, name) -> name.endsWith(TABLE_SUFFIX));
    if (files == null
        || files.length <= FILES_OPENED_ANYWAY
        || files.length > Math.min(MOST_FILES_OPENED, openFiles / 4)) {
      return null;
    }
    RocksDB database = null;
    try {
      database = RocksDB.open(settings.options().setMaxOpenFiles(-1), directory.toString());
      database.setDBOptions(MutableDBOptions.builder().setMaxOpenFiles(openFiles).build());
      return database;
    } catch (RocksDBException _) {
      if (database != null) {
        database.close();
      }
      settings.options().setMaxOpenFiles(openFiles);
      return null; // the other files may still be readable
    }
  }

  /// RocksDB never deletes a blob file without a footer, as a crash or a failed compaction leaves
  /// it. A file that was listed before a moment without any running job is not being written.
  private void deleteUnfinishedBlobFiles() {
    try {
      List<Path> files = blobFiles();
      if (!files.isEmpty()
          && !tombstones.isCompacting()
          && database.getLongProperty("rocksdb.num-running-compactions") == 0
          && database.getLongProperty("rocksdb.num-running-flushes") == 0) {
        deleteUnfinished(files, Set.copyOf(names(database.getLiveFiles(false))));
      }
    } catch (IOException | RocksDBException e) {
      warnOfUnfinished(e);
    }
  }

  private List<Path> blobFiles() throws IOException {
    try (DirectoryStream<Path> listing =
        Files.newDirectoryStream(directory, "*" + BlobFile.SUFFIX)) {
      List<Path> files = new ArrayList<>();
      listing.forEach(files::add);
      return files;
    } catch (DirectoryIteratorException e) {
      throw new IOException(e);
    }
  }

  private static void deleteUnfinished(List<Path> files, Set<String> live) throws IOException {
    for (Path file : files) {
      if (!live.contains(String.valueOf(file.getFileName())) && !BlobFile.hasFooter(file)) {
        Files.deleteIfExists(file);
      }
    }
  }

  private static void warnOfUnfinished(Exception cause) {
    LOG.warn("unfinished blob files may stay until the next start reason={}", cause.toString());
  }

  /// [#requireSpellable(String, Charset)] in this process.
  static void requireSpellable(Path path) throws StoreException {
    requireSpellable(path.toString(), FILE_NAMES);
  }

  /// Refuses a path that would be another one for RocksDB. That gets it in the modified UTF-8 of
  /// JNI, whatever the encoding of file names is, and so with other bytes for an emoji.
  static void requireSpellable(String path, Charset fileNames) throws StoreException {
    int most = fileNames.equals(StandardCharsets.UTF_8) ? 0xFFFF : 0x7F;
    for (int character : path.codePoints().toArray()) {
      if (character > most) {
        throw new StoreException(
            "checkpoint in %s: RocksDB cannot use a path with the character U+%04X."
                    .formatted(path, character)
                + " Rename the directory, or set dir to a symbolic link to it",
            null);
      }
    }
  }

  @Override
  public byte @Nullable [] get(byte[] key) throws StoreException {
    enter();
    try {
      return database.get(reads, key);
    } catch (RocksDBException e) {
      throw failure(directory, "read", e);
    } finally {
      leave();
    }
  }

  @Override
  public boolean mayHave(byte[] key) {
    use.readLock().lock();
    try {
      return isClosed || database.keyMayExist(reads, key, null);
    } finally {
      leave();
    }
  }

  /// {@inheritDoc}
  ///
  /// RocksDB gives null for a row that is not there and for one that it cannot read. So each of
  /// those is asked for alone, which tells them apart.
  @Override
  public List<byte @Nullable []> getAll(List<byte[]> keys) throws StoreException {
    enter();
    try {
      List<byte @Nullable []> values = new ArrayList<>(database.multiGetAsList(reads, keys));
      for (int i = 0; i < values.size(); i++) {
        if (values.get(i) == null) {
          values.set(i, get(keys.get(i)));
        }
      }
      return values;
    } catch (RocksDBException e) {
      throw failure(directory, "read", e);
    } finally {
      leave();
    }
  }

  @Override
  public StoreCursor cursor(byte[] from, byte[] to) throws StoreException {
    enter();
    try {
      return new RocksCursor(directory, database, from, to);
    } finally {
      leave();
    }
  }

  @Override
  public void write(StoreBatch batch) throws StoreException {
    enter();
    try (WriteBatch encoded = new WriteBatch(batch.encoded())) {
      database.write(writes, encoded);
      adjustPace();
    } catch (RocksDBException e) {
      deleteUnfinishedBlobFiles(); // they may hold the last free space
      throw failure(directory, "write", e);
    } finally {
      leave();
    }
  }

  @Override
  public void flush() throws StoreException {
    enter();
    try {
      deleteUnfinishedBlobFiles();
      if (isReclaiming) {
        compactLevel0At(RocksSettings.LEVEL_0_FILES);
        isReclaiming = false;
      }
      database.flush(flushes);
      adjustPace();
      reclaimBlobsIfDue();
    } catch (RocksDBException e) {
      throw failure(directory, "flush", e);
    } finally {
      leave();
    }
  }

  /// RocksDB schedules compactions by the size of tables, in which a blob is only a reference.
  private void reclaimBlobsIfDue() throws RocksDBException {
    BlobTotals blobs = BlobTotals.of(database);
    boolean isPassDue = ++flushesSincePass >= FLUSHES_PER_PASS + (blobs.tableBytes() >> 20);
    if (hasDroppedBlobs || (isPassDue && blobs.isLargeShare())) {
      startPass(hasDroppedBlobs);
    } else if (blobs.isWasteful() && blobs.wastedBytes() >= RocksSettings.FILE_BYTES) {
      tombstones.requestCollection();
    }
  }

  /// {@inheritDoc}
  ///
  /// Tables that refer to blobs are left to a compaction, because RocksDB would never count the
  /// blobs of a deleted table as garbage.
  @Override
  public void dropRange(byte[] from, byte[] to) throws StoreException {
    enter();
    try {
      BlobCatalog blobs = BlobCatalog.of(database);
      hasDroppedBlobs |= !blobs.files().isEmpty();
      List<byte[]> ranges = blobs.rangesWithoutBlobs(from, to);
      if (!ranges.isEmpty()) {
        database.deleteFilesInRanges(database.getDefaultColumnFamily(), ranges, false);
      }
      database.deleteRange(writes, from, to);
    } catch (RocksDBException e) {
      throw failure(directory, "drop of a range", e);
    } finally {
      leave();
    }
  }

  /// {@inheritDoc}
  ///
  /// The deletion of a range waits in level 0 until that has enough files. Until the next flush,
  /// one is enough. [TombstoneCompaction] continues from there.
  @Override
  public void reclaim() throws StoreException {
    flush();
    enter();
    try {
      startPass(true);
    } catch (RocksDBException e) {
      throw failure(directory, "start of compaction", e);
    } finally {
      leave();
    }
  }

  private void startPass(boolean isEager) throws RocksDBException {
    isReclaiming = true;
    hasDroppedBlobs = false;
    flushesSincePass = 0;
    compactLevel0At(1);
    tombstones.request(isEager);
  }

  /// Whether no space is being freed in the background.
  boolean hasReclaimed() {
    return tombstones.isIdle();
  }

  private void compactLevel0At(int files) throws RocksDBException {
    database.setOptions(
        MutableColumnFamilyOptions.builder().setLevel0FileNumCompactionTrigger(files).build());
  }

  @Override
  public void compact() throws StoreException {
    enter();
    try {
      database.enableAutoCompaction(List.of(database.getDefaultColumnFamily()));
      tombstones.enable(true);
      adjustPace();
    } catch (RocksDBException e) {
      throw failure(directory, "start of compaction", e);
    } finally {
      leave();
    }
  }

  @Override
  public Future<Boolean> compactRange(byte[] from, byte[] to) throws StoreException {
    enter();
    try {
      Future<Boolean> done = tombstones.requestRange(from, to);
      adjustPace();
      return done;
    } catch (RocksDBException e) {
      throw failure(directory, "start of compaction", e);
    } finally {
      leave();
    }
  }

  @Override
  public long usedBytes() throws StoreException {
    enter();
    try {
      BlobTotals blobs = BlobTotals.of(database);
      return blobs.tableBytes() + blobs.bytes() - blobs.garbageBytes();
    } catch (RocksDBException e) {
      throw failure(directory, "read", e);
    } finally {
      leave();
    }
  }

  @Override
  public void stopCompacting() throws StoreException {
    tombstones.enable(false);
    enter();
    try {
      database.setOptions(
          MutableColumnFamilyOptions.builder().setDisableAutoCompactions(true).build());
    } catch (RocksDBException e) {
      throw failure(directory, "stop of compaction", e);
    } finally {
      leave();
    }
  }

  @Override
  public void resize(long writeBufferBytes, int openFiles) throws StoreException {
    enter();
    try {
      database.setOptions(
          MutableColumnFamilyOptions.builder().setWriteBufferSize(writeBufferBytes).build());
      database.setDBOptions(MutableDBOptions.builder().setMaxOpenFiles(openFiles).build());
    } catch (RocksDBException e) {
      throw failure(directory, "resize", e);
    } finally {
      leave();
    }
  }

  private void adjustPace() throws RocksDBException {
    long level0Files = Long.parseLong(database.getProperty("rocksdb.num-files-at-level0"));
    pace()
        .adjust(
            database.getLongProperty(DUE_BYTES),
            tombstones.hasRange() ? Long.MAX_VALUE : level0Files);
  }

  CompactionPace pace() {
    return settings.pace();
  }

  @Override
  public void copyTo(Path target) throws StoreException {
    enter();
    try (Checkpoint copies = Checkpoint.create(database)) {
      copies.createCheckpoint(target.toString());
    } catch (RocksDBException e) {
      throw failure(directory, "copy", e);
    } finally {
      leave();
    }
  }

  @Override
  public List<String> files() throws StoreException {
    return names(liveFiles());
  }

  @Override
  public long check(String file) throws StoreException {
    Path path = directory.resolve(file);
    try {
      if (StoreFile.holdsRows(file)) {
        StoreFile.check(path, CorruptStoreException.WAY_OUT);
        return Files.size(path);
      }
      RocksDB.LiveFiles live = liveFiles();
      long bytes = names(live).contains(file) ? live.manifestFileSize : 0;
      RocksManifest.checkStart(path, bytes, CorruptStoreException.WAY_OUT);
      return bytes;
    } catch (IOException e) {
      if (!files().contains(file)) {
        return 0;
      }
      if (e instanceof StoreException known) {
        throw known;
      }
      throw e instanceof NoSuchFileException || SystemError.IO_ERROR.isIn(e)
          ? new CorruptStoreException(path.toString(), "the file is missing or unreadable", e)
          : new StoreException("cannot read " + path + ": " + e.getMessage(), e);
    }
  }

  private RocksDB.LiveFiles liveFiles() throws StoreException {
    enter();
    try {
      return database.getLiveFiles(false);
    } catch (RocksDBException e) {
      throw failure(directory, "list of files", e);
    } finally {
      leave();
    }
  }

  private static List<String> names(RocksDB.LiveFiles live) {
    return live.files.stream()
        .map(name -> name.substring(name.lastIndexOf('/') + 1))
        .filter(name -> StoreFile.holdsRows(name) || name.startsWith("MANIFEST-"))
        .toList();
  }

  @Override
  public StoreFigures figures() {
    use.readLock().lock();
    try {
      return isClosed ? new StoreFigures(0, 0, 0, 0, 0, 0, 0, false) : readFigures();
    } finally {
      leave();
    }
  }

  private StoreFigures readFigures() {
    return new StoreFigures(
        settings.cacheUsage(),
        property("rocksdb.cur-size-all-mem-tables"),
        property("rocksdb.estimate-table-readers-mem"),
        property("rocksdb.total-sst-files-size") + property("rocksdb.total-blob-file-size"),
        property("rocksdb.estimate-live-data-size"),
        property(DUE_BYTES),
        property("rocksdb.num-running-compactions"),
        property("rocksdb.is-write-stopped") != 0);
  }

  @Override
  public String describe() {
    return directory.toString();
  }

  @Override
  public void close() throws StoreException {
    use.writeLock().lock();
    try {
      isClosed = true;
    } finally {
      use.writeLock().unlock();
    }
    tombstones.close();
    try {
      if (database.isOwningHandle()) {
        closeDatabase();
      }
    } catch (RocksDBException e) {
      StoreException failure = failure(directory, "close", e);
      // RocksDB repeats the error that stopped its writes; the log has what it could not write.
      if (!(failure instanceof StoreFullException || failure instanceof CorruptStoreException)) {
        throw failure;
      }
    } finally {
      flushes.close();
      writes.close();
      reads.close();
      settings.close();
    }
  }

  /// Closing takes queued compactions off the threads that all stores share, whereas
  /// `cancelAllBackgroundWork` would wait for their turn.
  private void closeDatabase() throws RocksDBException {
    Set<String> live;
    try {
      live = Set.copyOf(names(database.getLiveFiles(false)));
    } finally {
      database.closeE();
    }
    try {
      deleteUnfinished(
          blobFiles(), live); // the directory may become an image, whose files are checked
    } catch (IOException e) {
      warnOfUnfinished(e);
    }
  }

  /// Keeps the store open until [#leave]: RocksDB itself would go on in memory that is freed.
  private void enter() throws StoreException {
    use.readLock().lock();
    if (isClosed) {
      leave();
      throw new StoreException("checkpoint in %s is closed".formatted(directory), null);
    }
  }

  private void leave() {
    use.readLock().unlock();
  }

  /// What RocksDB said, with the directory and a way out.
  static StoreException failure(Path directory, String operation, RocksDBException e) {
    Status status = e.getStatus();
    Status.Code code = status == null ? Status.Code.Undefined : status.getCode();
    if (code == Status.Code.Corruption || isFileMissing(e) || isUnreadable(e)) {
      return new CorruptStoreException(directory.toString(), String.valueOf(e.getMessage()), e);
    }
    String what = "checkpoint in %s: %s failed: %s".formatted(directory, operation, e.getMessage());
    if ((status != null && status.getSubCode() == Status.SubCode.NoSpace)
        || lacksSpaceForOptions(e)) {
      return new StoreFullException(what + ". The disk is full: make space", false, e);
    }
    return SystemError.QUOTA_EXCEEDED.isIn(e) // RocksDB does not recover from it while it is open
        ? new StoreFullException(what + ". The disk quota is used up: make space", true, e)
        : new StoreException(what, e);
  }

  /// RocksDB reports a file of its own that is gone as an error of the file system, or asks to
  /// create the whole.
  private static boolean isFileMissing(RocksDBException e) {
    return SystemError.NO_SUCH_FILE.isIn(e)
        || String.valueOf(e.getMessage()).contains("does not exist (create_if_missing is false)");
  }

  /// A change of options writes a file, and RocksDB keeps only the text of that write's error.
  private static boolean lacksSpaceForOptions(RocksDBException e) {
    return SystemError.NO_SPACE.isIn(e)
        && String.valueOf(e.getMessage()).contains("to persist options");
  }

  /// A bad sector. RocksDB names the call that failed.
  private static boolean isUnreadable(RocksDBException e) {
    return SystemError.IO_ERROR.isIn(e) && String.valueOf(e.getMessage()).contains("While pread");
  }

  private long property(String name) {
    try {
      return database.getLongProperty(name);
    } catch (RocksDBException e) {
      return 0; // not known in this version: a figure less
    }
  }
}
