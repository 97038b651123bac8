package io.trivet.storage.thread;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

final class BackgroundTest {

  @Test
  void onlyItsOwnThreadGivesWay() throws Exception {
    int own = niceness();
    FutureTask<Integer> asked = new FutureTask<>(BackgroundTest::niceness);
    Thread.ofPlatform().start(Background.of(asked));
    assertThat(asked.get()).isEqualTo(Math.min(own + 10, 19));
    assertThat(niceness()).isEqualTo(own);
  }

  private static int niceness() throws IOException {
    String stat = Files.readString(Path.of("/proc/thread-self/stat"));
    return Integer.parseInt(stat.substring(stat.lastIndexOf(')')).split(" ", -1)[17]);
  }
}
