package io.trivet.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A client that has sent its last byte, as `nc` has at the end of a file.
@Timeout(60)
@Tag("servers")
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

  /// The reply is made when the end of the input has been seen, and the socket does not hold it.
  @Test
  void aLateAndLargeReplyComesWhole(@TempDir Path folder) throws IOException {
    int bytes = 32 << 20;
    String requests = "SETRANGE k %d x\r\nDEBUG SLEEP 0.1\r\nGET k\r\n".formatted(bytes - 1);
    String heads = ":%d\r\n+OK\r\n$%d\r\n".formatted(bytes, bytes);
    try (RunningServer node = RunningServer.start(folder, "enable-debug-command local");
        Socket socket = node.socket()) {
      socket.setReceiveBufferSize(1 << 16);
      socket.getOutputStream().write(requests.getBytes(StandardCharsets.US_ASCII));
      socket.shutdownOutput();
      assertThat(socket.getInputStream().transferTo(OutputStream.nullOutputStream()))
          .isEqualTo(heads.length() + bytes + 2L);
    }
  }
}
