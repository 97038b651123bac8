package io.trivet.storage.store;

import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;

/// The settings of RocksDB that depend on the machine.
///
/// @param cache of blocks, which other stores may use too
/// @param writeBufferBytes memory of one memtable
/// @param openFiles bound of the files open at one time
/// @param backgroundJobs threads for flushes (a quarter) and compactions. The stores of a process
///   share them: it has as many as the store that asks for most
/// @param threads for [TombstoneCompaction]
public record RocksOptions(
    BlockCache cache,
    long writeBufferBytes,
    int openFiles,
    int backgroundJobs,
    ThreadFactory threads) {

  private static final int MIN_OPEN_FILES = 32;
  private static final ThreadFactory DEFAULT_THREADS = Executors.defaultThreadFactory();

  public RocksOptions {
    require(writeBufferBytes >= 1 << 16, "writeBufferBytes", writeBufferBytes);
    require(openFiles >= MIN_OPEN_FILES, "openFiles", openFiles);
    require(backgroundJobs >= 1, "backgroundJobs", backgroundJobs);
  }

  /// For a store that no node serves from.
  public RocksOptions(BlockCache cache, long writeBufferBytes, int openFiles, int backgroundJobs) {
    this(cache, writeBufferBytes, openFiles, backgroundJobs, DEFAULT_THREADS);
  }

  /// 64 MiB of cache, memtables of 32 MiB, 512 files, two jobs.
  public static RocksOptions defaults() {
    return new RocksOptions(new BlockCache(64L << 20), 32L << 20, 512, 2);
  }

  public RocksOptions withCache(BlockCache other) {
    return new RocksOptions(other, writeBufferBytes, openFiles, backgroundJobs, threads);
  }

  public RocksOptions withWriteBufferBytes(long bytes) {
    return new RocksOptions(cache, bytes, openFiles, backgroundJobs, threads);
  }

  public RocksOptions withOpenFiles(int files) {
    return new RocksOptions(cache, writeBufferBytes, files, backgroundJobs, threads);
  }

  public RocksOptions withBackgroundJobs(int jobs) {
    return new RocksOptions(cache, writeBufferBytes, openFiles, jobs, threads);
  }

  public RocksOptions withThreads(ThreadFactory factory) {
    return new RocksOptions(cache, writeBufferBytes, openFiles, backgroundJobs, factory);
  }

  private static void require(boolean isValid, String name, long value) {
    if (!isValid) {
      throw new IllegalArgumentException(name + " of " + value);
    }
  }
}
