package io.trivet.storage.disk;

import io.trivet.storage.memory.Native;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// A directory in native memory, which holds the WAL under `persistence none` (ADR 0080). Syncs do
/// nothing, it is never full, and all files are freed when its lock is closed.
///
/// A file takes memory as it is written, in pages. Pages of deleted files are reused, so that a
/// steady stream of writes causes no page faults.
///
/// Threads: any. A file's monitor is taken before the disk's.
public final class MemoryDisk implements Disk {

  static final int PAGE_BYTES = 64 << 10;

  private static final int MAX_SPARE_PAGES = 128;

  private volatile Runnable onAllocation = () -> {};

  // Guarded by this.
  private final Map<String, MemoryFile> named = new TreeMap<>();
  private final Set<MemoryFile> living = new HashSet<>(); // named or open
  private final Deque<Long> sparePages = new ArrayDeque<>();
  private long usedBytes;
  private long lastInode;
  private boolean isClosed;

  /// Runs `action` whenever a file is preallocated; it must not block.
  public void onAllocation(Runnable action) {
    onAllocation = action;
  }

  /// The memory that its files take.
  synchronized long usedBytes() {
    return usedBytes;
  }

  @Override
  public DiskFile create(String name) throws IOException {
    MemoryFile file;
    synchronized (this) {
      if (named.containsKey(name)) {
        throw new FileAlreadyExistsException(describe(name));
      }
      file = new MemoryFile(this, ++lastInode);
      named.put(name, file);
      living.add(file);
    }
    return file.open(name);
  }

  @Override
  public DiskFile open(String name) throws IOException {
    return find(name).open(name);
  }

  @Override
  public synchronized List<String> list() {
    return List.copyOf(named.keySet());
  }

  @Override
  public void rename(String source, String target) throws IOException {
    MemoryFile replaced;
    synchronized (this) {
      MemoryFile file = find(source);
      named.remove(source);
      replaced = named.put(target, file);
    }
    if (replaced != null) {
      replaced.release();
    }
  }

  @Override
  public void delete(String name) throws IOException {
    MemoryFile file;
    synchronized (this) {
      file = find(name);
      named.remove(name);
    }
    file.release();
  }

  @Override
  public void syncDirectory() {}

  @Override
  public FileId id(String name) throws IOException {
    return new FileId(find(name).inode(), 0);
  }

  @Override
  public long usableBytes() {
    return 0;
  }

  @Override
  public long totalBytes() {
    return 0;
  }

  /// {@inheritDoc} Nobody else can reach this directory, so the lock only frees it.
  @Override
  public DirectoryLock lock() {
    return this::free;
  }

  @Override
  public String describe(String name) {
    return name + " (in memory)";
  }

  void allocated() {
    onAllocation.run();
  }

  /// A page of undefined content.
  synchronized long takePage() {
    long page = sparePages.isEmpty() ? Native.allocate(PAGE_BYTES) : sparePages.pop();
    usedBytes += PAGE_BYTES;
    return page;
  }

  /// Takes back a file that has neither a name nor a handle any more.
  synchronized void forget(MemoryFile file, List<Long> pages) {
    living.remove(file);
    for (long page : pages) {
      usedBytes -= PAGE_BYTES;
      if (!isClosed && sparePages.size() < MAX_SPARE_PAGES) {
        sparePages.push(page);
      } else {
        Native.free(page, PAGE_BYTES);
      }
    }
  }

  private synchronized MemoryFile find(String name) throws NoSuchFileException {
    MemoryFile file = named.get(name);
    if (file == null) {
      throw new NoSuchFileException(describe(name));
    }
    return file;
  }

  private void free() {
    List<MemoryFile> files;
    synchronized (this) {
      isClosed = true;
      files = List.copyOf(living);
      named.clear();
      sparePages.forEach(page -> Native.free(page, PAGE_BYTES));
      sparePages.clear();
    }
    files.forEach(MemoryFile::free);
  }
}
