package io.trivet.it.start;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.it.process.KvCommand;
import io.trivet.it.process.NodeProcess;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/// The launcher hides what the training of the JVM prints, and does without it if it fails.
final class TrainingTest {
  @Test
  void trainingOfTheJvmComesToItsEnd() {
    Path cache = NodeProcess.classCache();
    if (cache == null) {
      KvCommand training = KvCommand.run("aot-training");
      assertThat(training.exitCode()).as(training.output()).isZero();
    } else { // the launcher has just run it, and leaves the file empty if it fails
      assertThat(cache).isNotEmptyFile();
    }
  }
}
