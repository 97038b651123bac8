package io.trivet.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A client that has sent its last byte, as `nc` has at the end of a file.
@Timeout(60)
final class LastInputTest {
  @Test
  void eachOfItsRequestsHasItsOwnTime(@TempDir Path folder) throws IOException {
    try (RunningServer node = RunningServer.start(folder, "enable-debug-command local");
        Socket socket = node.socket()) {
      socket
          .getOutputStream()
          .write("DEBUG SLEEP 0.9\r\n".repeat(6).getBytes(StandardCharsets.US_ASCII));
      socket.shutdownOutput();
      assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII))
          .isEqualTo("+OK\r\n".repeat(6));
    }
  }
}
