package io.trivet.raft.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class PortLeaseTest {
  @Test
  void blocksShareNoClientMetricsOrPeerPort() {
    try (PortLease one = PortLease.block();
        PortLease two = PortLease.block()) {
      assertThat(
              Stream.of(0, PortLease.METRICS_OFFSET, PortLease.PEER_OFFSET)
                  .flatMap(offset -> Stream.of(one.first() + offset, two.first() + offset))
                  .map(port -> port / PortLease.BLOCK_PORTS))
          .doesNotHaveDuplicates();
    }
  }

  /// Every process searches from the same port upwards.
  @Test
  void processesGetNoPortThatIsLeasedOrInUse() throws IOException {
    Process holder = startHolder();
    int held = portOf(holder);
    try (ServerSocket _ = new ServerSocket(held, 1, InetAddress.getLoopbackAddress())) {
      holder.destroyForcibly().onExit().join();
      Process one = startHolder();
      Process two = startHolder();
      try {
        assertThat(Stream.of(held, portOf(one), portOf(two))).doesNotHaveDuplicates();
      } finally {
        one.destroyForcibly();
        two.destroyForcibly();
      }
    }
  }

  private static Process startHolder() throws IOException {
    return new ProcessBuilder(
            System.getProperty("java.home") + "/bin/java",
            "-cp",
            System.getProperty("java.class.path"),
            Holder.class.getName())
        .start();
  }

  private static int portOf(Process holder) throws IOException {
    return Integer.parseInt(holder.inputReader().readLine());
  }

  /// Prints a port, and holds its lease until the input ends.
  static final class Holder {
    static void main() throws IOException {
      System.out.println(FreePort.any());
      System.in.readAllBytes();
    }
  }
}
