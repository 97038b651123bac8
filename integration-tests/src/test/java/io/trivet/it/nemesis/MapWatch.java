package io.trivet.it.nemesis;

import io.trivet.it.wire.Wire;
import io.trivet.it.wire.WireReply;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MalformedMapException;
import io.trivet.raft.map.MapText;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// The newest cluster map that any node has shown. It asks the nodes in turn.
///
/// Threads: one of its own; any for [#newest].
final class MapWatch implements AutoCloseable {
  private static final long INTERVAL_MS = 100;
  private static final int PATIENCE_MS = 300;

  private final Ground ground;
  private final String password;
  private final Thread thread = Thread.ofPlatform().name("map").daemon().unstarted(this::poll);
  private volatile @Nullable ClusterMap newest;

  MapWatch(Ground ground, String password) {
    this.ground = ground;
    this.password = password;
  }

  /// Returns when a node has shown a map.
  void start() throws InterruptedException {
    thread.start();
    while (newest == null && thread.isAlive()) {
      Nemesis.last(INTERVAL_MS);
    }
  }

  /// Null before [#start].
  @Nullable ClusterMap newest() {
    return newest;
  }

  private void poll() {
    ground.enterAsClient();
    try {
      for (int number = 1; ; number = number % ground.members() + 1) {
        ClusterMap known = newest;
        ClusterMap shown = ask(number);
        if (shown != null && (known == null || shown.version() > known.version())) {
          newest = shown;
        }
        Nemesis.last(shown == null ? INTERVAL_MS / 10 : INTERVAL_MS);
      }
    } catch (InterruptedException closed) {
      // the thread ends
    }
  }

  private @Nullable ClusterMap ask(int number) {
    try (Wire wire = Wire.connect(ground.client(number), PATIENCE_MS, PATIENCE_MS)) {
      WireReply reply = wire.login(password).call("CLUSTER", "MAP");
      return reply.isError() || reply.isNil() ? null : MapText.decode(reply.text());
    } catch (MalformedMapException e) {
      throw new IllegalStateException("n" + number + " shows a malformed map", e);
    } catch (IOException unreachable) {
      return null;
    }
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
