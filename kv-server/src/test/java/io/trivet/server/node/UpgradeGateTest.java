package io.trivet.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.view.UpgradeGate;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// When an upgrade from peer version 3 is finalized.
final class UpgradeGateTest {
  @TempDir private Path folder;
  private long seconds;

  @Test
  void earlierStepsAreNotHeldBack() throws IOException {
    assertThat(gate(10).permit(2, 4)).isEqualTo(3);
  }

  @Test
  void aMissingOrOlderNodeRestartsTheCountdown() throws IOException {
    UpgradeGate gate = gate(10);
    assertThat(gate.permit(3, 4)).isEqualTo(3);
    seconds = 9;
    assertThat(gate.permit(3, 3)).isEqualTo(3);
    seconds = 10;
    assertThat(gate.permit(3, 4)).isEqualTo(3);
    assertThat(gate.secondsLeft()).isEqualTo(10);
    seconds = 20;
    assertThat(gate.permit(3, 4)).isEqualTo(4);
  }

  @Test
  void timeSpentAsAStandbyDoesNotCount() throws IOException {
    UpgradeGate gate = gate(10);
    assertThat(gate.permit(3, 4)).isEqualTo(3);
    seconds = 60;
    assertThat(gate.requestFinalization()).isFalse();
    assertThat(gate.permit(3, 4)).isEqualTo(3);
  }

  @Test
  void aRequestDoesNotOutliveARollback() throws IOException {
    UpgradeGate gate = gate(0);
    assertThat(gate.requestFinalization()).isFalse();
    assertThat(gate.permit(3, 4)).isEqualTo(3);
    assertThat(gate.requestFinalization()).isTrue();
    assertThat(gate.permit(3, 3)).isEqualTo(3);
    assertThat(gate.permit(3, 4)).isEqualTo(3);
    assertThat(gate.requestFinalization()).isTrue();
    assertThat(gate.permit(3, 4)).isEqualTo(4);
  }

  private UpgradeGate gate(int afterSeconds) throws IOException {
    Path file = RunningServer.write(folder, 6379, "finalize-upgrade-after " + afterSeconds);
    var gate = new UpgradeGate(RunningServer.load(file), () -> TimeUnit.SECONDS.toNanos(seconds));
    gate.follow(3);
    return gate;
  }
}
