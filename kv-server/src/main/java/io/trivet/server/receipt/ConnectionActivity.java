package io.trivet.server.receipt;

import io.netty.channel.Channel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/// Tracks whether a request of a forwarding connection can still have an effect: while its socket
/// is open, and until each of its sessions has ended (ADR 0144).
///
/// Threads: the connection's event loop; any may call [#stop].
final class ConnectionActivity {
  private final CompletableFuture<@Nullable Void> stopped = new CompletableFuture<>();
  private volatile @Nullable Channel socket;
  private int references;

  void attach(Channel channel) {
    socket = channel;
    retain();
    channel
        .closeFuture()
        .addListener(_ -> {
          socket = null;
          release();
        });
  }

  /// Adds a session.
  void retain() {
    references++;
  }

  /// A session has ended.
  void release() {
    if (--references == 0) {
      stopped.complete(null);
    }
  }

  /// Closes the socket. The result completes when the receipts are final.
  CompletionStage<@Nullable Void> stop() {
    Channel open = socket;
    if (open != null) {
      var _ = open.close();
    }
    return stopped;
  }
}
