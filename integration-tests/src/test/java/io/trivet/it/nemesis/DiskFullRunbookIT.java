package io.trivet.it.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.it.group.Patience;
import io.trivet.it.manual.CodeBlock;
import io.trivet.it.manual.Terminal;
import io.trivet.it.process.NodeProcess;
import io.trivet.it.process.ServerProcess;
import io.trivet.it.wire.Wire;
import io.trivet.raft.peer.FreePort;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the commands of docs/runbooks/disk-full.md against a node whose volume is really full.
@Tag("nemesis")
final class DiskFullRunbookIT {
  private static final int HEAP_MB = 256;
  private static final int FILL_BYTES = 1 << 20;

  /// Below the reserve, which is an eighth of this small volume.
  private static final long FREE_BYTES = 32L << 20;

  @TempDir Path directory;
  private final int port = FreePort.any();

  @Test
  void commandsWorkAsWritten() throws IOException {
    Path volume = directory.resolve("volume");
    List<String> command = NodeProcess.command(HEAP_MB);
    command.addAll(List.of("--port=" + port, "--metrics-port=0", "--wal-segment-size=1mb"));
    command.add("--dir=" + volume.resolve("data"));
    Terminal terminal = new Terminal(directory, port);
    try (var _ = new FaultyMachine(volume);
        ServerProcess node = new ServerProcess("n1", command, port, directory.resolve("log"))) {
      node.launch();
      awaitReply(node, "OK", "SET", "a", "1");
      Path otherFile = fill(volume);
      awaitReply(node, "MISCONF", "SET", "a", "1");

      Terminal.Result full = terminal.run(1, CodeBlock.DISK_FULL.text());
      assertThat(full.failures()).as("%s", full.output()).containsExactly(1);
      assertThat(full.output()).containsPattern("PROBLEM +disk");

      awaitReply(node, "1", "DEL", "a");
      awaitReply(node, "OK", CodeBlock.DISK_FULL.inlineCommand("CONFIG SET").split(" "));
      awaitReply(node, "OK", "SET", "a", "1");
      awaitReply(node, "OK", "CONFIG", "SET", "disk-reserve-size", "256mb");
      awaitReply(node, "MISCONF", "SET", "a", "1");

      Files.delete(otherFile);
      awaitReply(node, "OK", "SET", "a", "1");
      Terminal.Result freed = terminal.run(1, CodeBlock.DISK_FULL.text());
      assertThat(freed.failures()).as("%s", freed.output()).isSubsetOf(3);
    }
  }

  private static Path fill(Path volume) throws IOException {
    Path path = volume.resolve("other-file");
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
      byte[] part = new byte[FILL_BYTES];
      while (volume.toFile().getUsableSpace() > FREE_BYTES) {
        file.write(part);
      }
    }
    return path;
  }

  private void awaitReply(ServerProcess node, String start, String... request) {
    Patience.until(
        () -> request[0] + " is answered with " + start + "\n" + node.log(),
        () -> {
          try (Wire wire = Wire.connect(port)) {
            return wire.call(request).text().startsWith(start);
          }
        });
  }
}
