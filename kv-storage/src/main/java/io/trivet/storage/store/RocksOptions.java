package io.trivet.storage.store;

/// The settings of RocksDB that depend on the machine.
///
/// @param cache of blocks, which other stores may use too
/// @param writeBufferBytes memory of one memtable
/// @param openFiles bound of the files open at one time
/// @param backgroundJobs threads for flushes (a quarter) and compactions. The stores of a process
///   share them: it has as many as the store that asks for most
public record RocksOptions(
    BlockCache cache, long writeBufferBytes, int openFiles, int backgroundJobs) {

  private static final int MIN_OPEN_FILES = 32;

  public RocksOptions {
    require(writeBufferBytes >= 1 << 16, "writeBufferBytes", writeBufferBytes);
    require(openFiles >= MIN_OPEN_FILES, "openFiles", openFiles);
    require(backgroundJobs >= 1, "backgroundJobs", backgroundJobs);
  }

  /// 64 MiB of cache, memtables of 32 MiB, 512 files, two jobs.
  public static RocksOptions defaults() {
    return new RocksOptions(new BlockCache(64L << 20), 32L << 20, 512, 2);
  }

  public RocksOptions withCache(BlockCache other) {
    return new RocksOptions(other, writeBufferBytes, openFiles, backgroundJobs);
  }

  public RocksOptions withWriteBufferBytes(long bytes) {
    return new RocksOptions(cache, bytes, openFiles, backgroundJobs);
  }

  public RocksOptions withOpenFiles(int files) {
    return new RocksOptions(cache, writeBufferBytes, files, backgroundJobs);
  }

  public RocksOptions withBackgroundJobs(int jobs) {
    return new RocksOptions(cache, writeBufferBytes, openFiles, jobs);
  }

  private static void require(boolean isValid, String name, long value) {
    if (!isValid) {
      throw new IllegalArgumentException(name + " of " + value);
    }
  }
}
