package io.trivet.storage.digest;

import io.trivet.storage.store.StoreException;
import io.trivet.storage.value.StateDigest;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/// The rest of a digest, read on a thread of its own while the applier continues.
///
/// Threads: the applier's calls all methods.
final class BackgroundDigest {

  private final CompletableFuture<@Nullable StateDigest> result = new CompletableFuture<>();
  private volatile boolean isCancelled;

  private BackgroundDigest() {}

  /// Takes over `begun`, and closes it.
  static BackgroundDigest start(SlotDigester.Begun begun, ThreadFactory threads) {
    BackgroundDigest started = new BackgroundDigest();
    threads.newThread(() -> started.run(begun)).start();
    return started;
  }

  private void run(SlotDigester.Begun begun) {
    try {
      StateDigest digest;
      try (begun) {
        digest = begun.finish(() -> !isCancelled);
      }
      result.complete(digest);
    } catch (StoreException | RuntimeException | Error e) {
      result.completeExceptionally(e);
    }
  }

  /// Waits for the digest.
  ///
  /// @throws StoreException if something cannot be read, or is corrupt
  StateDigest await() throws StoreException {
    try {
      return Objects.requireNonNull(result.join(), "a cancelled digest is awaited");
    } catch (CompletionException e) {
      if (e.getCause() instanceof StoreException failure) {
        throw failure;
      }
      throw e;
    }
  }

  /// Returns when the thread has stopped using the store, which is after at most one more part.
  void cancel() {
    isCancelled = true;
    var _ = result.exceptionally(_ -> null).join();
  }
}
