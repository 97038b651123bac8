package io.trivet.storage.keyspace;

import io.trivet.storage.page.PageMeter;
import io.trivet.storage.value.PagedForm;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/// Owns the native pages of a keyspace's collections, from when an entry adopts one until no entry
/// has it any more. They count as the keyspace's memory until they are freed.
///
/// Threads: any; a collection is passed under its slot's lock.
public final class NativePages implements PageMeter {
  /// Freeing this much takes some tens of microseconds.
  private static final long AT_ONCE_BYTES = 1 << 20;

  private final Keyspace keyspace;
  private final Queue<PagedForm> deferred = new ConcurrentLinkedQueue<>();
  private final AtomicLong deferredBytes = new AtomicLong();

  NativePages(Keyspace keyspace) {
    this.keyspace = keyspace;
  }

  @Override
  public void addHeap(long bytes) {
    keyspace.addHeapBytes(bytes);
  }

  @Override
  public void addNative(long bytes) {
    keyspace.databases().addNativeBytes(bytes);
  }

  /// An entry refers to this collection from now on.
  public void hold(PagedForm form) {
    form.pages().useNativeMemory(this);
  }

  /// Frees a collection that no entry has. A large one is left to [#freeDeferred], or it would keep
  /// the slot locked for long.
  public void freeSoon(PagedForm form) {
    if (form.pages().nativeBytes() > AT_ONCE_BYTES) {
      deferredBytes.addAndGet(form.pages().meteredBytes());
      deferred.add(form);
    } else {
      form.pages().free();
    }
  }

  /// What [#freeDeferred] will free: nothing else needs to be evicted for it.
  public long deferredBytes() {
    return deferredBytes.get();
  }

  /// Frees the large collections that were deleted; not on an event loop.
  public void freeDeferred() {
    for (PagedForm form = deferred.poll(); form != null; form = deferred.poll()) {
      long bytes = form.pages().meteredBytes();
      form.pages().free();
      deferredBytes.addAndGet(-bytes);
    }
  }
}
