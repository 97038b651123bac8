package io.trivet.it.cluster;

import java.util.List;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;
import redis.clients.jedis.Jedis;

/// Uses an image as Testcontainers' Redis modules do. It runs in its own JVM, because
/// Testcontainers finds the engine through the environment.
final class TestcontainersClient {
  private static final int PORT = 6379;

  private TestcontainersClient() {}

  /// Prints the result of an INCR on the image that the argument names.
  static void main(String[] arguments) {
    try (GenericContainer<?> redis = new GenericContainer<>(arguments[0])) {
      redis
          .withExposedPorts(PORT)
          .waitingFor(Wait.forLogMessage(".*Ready to accept connections.*", 1));
      redis.setPortBindings(List.of("127.0.0.1::" + PORT));
      redis.start();
      try (Jedis jedis = new Jedis(redis.getHost(), redis.getMappedPort(PORT))) {
        System.out.println("counter=" + jedis.incr("counter"));
      }
    }
  }
}
