package io.trivet.it.cluster;

import io.trivet.it.process.Folder;
import io.trivet.it.wire.Wire;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.parallel.ResourceLock;

/// Gives all its subclasses in a JVM the same healthy cluster, which is empty before each test.
/// Tests must inject no faults, and restore the settings that they change.
///
/// The tags `{b}`, `{c}` and `{a}` are in shards 1, 2 and 3. Node 1 has no primary, so its requests
/// across shards have a remote home. The others have the primaries with their numbers.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(SharedCluster.Provider.class)
@ResourceLock("SharedCluster")
abstract class SharedCluster {
  ProcessCluster nodes;

  @BeforeEach
  void flush() {
    nodes.served(1, "FLUSHALL");
  }

  Wire connect(int node) throws IOException {
    return nodes.connect(node);
  }

  /// Starts the cluster for the first class. JUnit closes it after the last test of the run.
  static final class Provider implements BeforeAllCallback {
    @Override
    public void beforeAll(ExtensionContext context) {
      Running running =
          context
              .getRoot()
              .getStore(ExtensionContext.Namespace.GLOBAL)
              .computeIfAbsent(Running.class);
      running.nodes.awaitWhole();
      ((SharedCluster) context.getRequiredTestInstance()).nodes = running.nodes;
    }
  }

  private static final class Running implements AutoCloseable {
    private final Path root = Files.createTempDirectory("shared-cluster");
    private final ProcessCluster nodes = new ProcessCluster(root);

    Running() throws IOException {
      try {
        nodes.create();
        nodes.failOver(1);
      } catch (RuntimeException | AssertionError e) {
        close();
        throw e;
      }
    }

    @Override
    public void close() {
      nodes.close();
      Folder.remove(root);
    }
  }
}
