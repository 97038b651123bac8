package io.trivet.storage.tier;

import io.trivet.storage.pack.PackId;
import io.trivet.storage.pack.PackInfo;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;

/// Overlaps the transfers of packs, and completes them in the order of their start.
///
/// A transfer runs in the background only with one of the node's [permits][Tier#transferPermits].
/// Without one, the caller waits for its oldest transfer.
///
/// Threads: the copy's tiering thread, which also runs the completions.
final class PackPipeline implements AutoCloseable {
  private static final int MAX_TRANSFERS = 4;

  private final Transfers transfers;
  private final Tier tier;
  private final Completion completion;
  private final Deque<Transfer> running = new ArrayDeque<>();
  private int permits;
  private long pacedNs;

  /// Gets the pack of a finished transfer.
  @FunctionalInterface
  interface Completion {
    /// The content is null if a download found it missing or corrupt.
    void accept(PackId pack, @Nullable Content content) throws IOException;
  }

  /// A pack's bytes with their SHA-256, which the transfer's thread computes.
  record Content(PackInfo info, Bytes bytes) {}

  private record Transfer(PackId pack, int uploadBytes, Future<Optional<Content>> content) {}

  PackPipeline(Transfers transfers, Completion completion) {
    this.transfers = transfers;
    this.tier = transfers.tier();
    this.completion = completion;
    this.pacedNs = tier.clock().monotonicNs();
  }

  void upload(PackId pack, byte[] content) throws IOException {
    start(
        pack,
        content.length,
        () -> {
          tier.client().put(pack.key(), content);
          return Optional.of(content);
        });
  }

  void download(PackId pack) throws IOException {
    start(pack, 0, () -> Optional.ofNullable(tier.client().get(pack.key())).filter(pack::matches));
  }

  private void start(PackId pack, int uploadBytes, Callable<Optional<byte[]>> request)
      throws IOException {
    FutureTask<Optional<Content>> task =
        new FutureTask<>(() ->
            request.call().map(bytes -> new Content(PackInfo.of(pack, bytes), Bytes.of(bytes))));
    tier.threads().newThread(task).start();
    running.add(new Transfer(pack, uploadBytes, task));
    if (running.size() < MAX_TRANSFERS && tier.transferPermits().tryAcquire()) {
      permits++;
    } else {
      completeOldest();
    }
  }

  /// Of the uploads that have not completed.
  long uploadingBytes() {
    return running.stream().mapToLong(Transfer::uploadBytes).sum();
  }

  /// Completes all transfers.
  void drain() throws IOException {
    while (!running.isEmpty()) {
      completeOldest();
    }
    releasePermits();
  }

  private void completeOldest() throws IOException {
    Content content = TierLoop.await(running.getFirst().content).orElse(null);
    completion.accept(running.removeFirst().pack, content);
    transfers.pace(content == null ? 0 : content.bytes.length(), pacedNs);
    pacedNs = tier.clock().monotonicNs();
  }

  private void releasePermits() {
    tier.transferPermits().release(permits);
    permits = 0;
  }

  /// Cancels the remaining transfers. An upload that still arrives is garbage.
  @Override
  public void close() {
    running.forEach(transfer -> transfer.content.cancel(true));
    running.clear();
    releasePermits();
  }
}
