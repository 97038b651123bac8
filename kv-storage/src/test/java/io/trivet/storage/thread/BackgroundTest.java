package io.trivet.storage.thread;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.store.RocksHome;
import io.trivet.storage.store.RocksOptions;
import io.trivet.storage.store.StoreBatch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BackgroundTest {

  @Test
  void compactionsGiveWayAndFlushesDoNot(@TempDir Path folder) throws IOException {
    new RocksHome(folder.resolve("store"), RocksOptions.defaults()).create(new StoreBatch());
    int own = niceness(Files.readString(Path.of("/proc/thread-self/stat")));
    assertThat(nicenessOf("rocksdb:low")).containsOnly(Math.min(own + 10, 19));
    assertThat(nicenessOf("rocksdb:high")).containsOnly(own);
  }

  private static List<Integer> nicenessOf(String name) throws IOException {
    List<Integer> found = new ArrayList<>();
    try (Stream<Path> threads = Files.list(Path.of("/proc/self/task"))) {
      for (Path thread : threads.toList()) {
        try {
          String stat = Files.readString(thread.resolve("stat"));
          if (stat.contains("(" + name + ")")) {
            found.add(niceness(stat));
          }
        } catch (IOException _) {
          // A thread of another test has ended.
        }
      }
    }
    return found;
  }

  private static int niceness(String stat) {
    return Integer.parseInt(stat.substring(stat.lastIndexOf(')')).split(" ", -1)[17]);
  }
}
