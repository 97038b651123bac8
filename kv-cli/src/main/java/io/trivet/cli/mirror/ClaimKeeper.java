package io.trivet.cli.mirror;

import io.trivet.server.link.runner.LinkTarget;
import java.io.Closeable;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Renews a runner's claim every second while its thread does other long work, so that no standby
/// runner takes over.
///
/// Threads: the target belongs to this object's thread until [#close].
final class ClaimKeeper implements Closeable {
  private final CountDownLatch stopped = new CountDownLatch(1);
  private final CompletableFuture<@Nullable IOException> result = new CompletableFuture<>();

  ClaimKeeper(LinkTarget target) {
    Thread.ofPlatform()
        .daemon()
        .name("link-claim")
        .start(() -> {
          try {
            while (!stopped.await(1, TimeUnit.SECONDS)) {
              target.update(state -> state);
            }
            result.complete(null);
          } catch (IOException | InterruptedException | RuntimeException e) {
            result.complete(new IOException(e.getMessage(), e));
          }
        });
  }

  /// @throws IOException if the claim was lost
  @Override
  public void close() throws IOException {
    stopped.countDown();
    IOException failure = result.join();
    if (failure != null) {
      throw failure;
    }
  }
}
