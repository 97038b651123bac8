package io.trivet.server.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.Incarnation;
import io.trivet.raft.NodeId;
import io.trivet.server.replication.CloneRequest;
import io.trivet.server.replication.CloneRequest.Kind;
import io.trivet.server.replication.CloneStatus;
import io.trivet.server.replication.CloneStatus.State;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// What a primary concludes from the reports of the clones (E10).
final class CloneReportsTest {
  private static final NodeId N1 = new NodeId("n1");
  private static final NodeId N2 = new NodeId("n2");
  private static final int EPOCH = 4;
  private static final int CHILD = 2;
  private static final CloneStatus SYNCED = clone(CHILD, EPOCH, State.SYNCED, 100);
  private static final CloneStatus NEAR = clone(CHILD, EPOCH, State.NEAR, 0);

  @Test
  void splitNeedsACloneOnEveryCopyThatEndsExactlyAtItsSequence() {
    assertThat(reports(SYNCED, SYNCED).syncedAt(100).nodes()).containsExactly(N1, N2);
    assertThat(reports(SYNCED, SYNCED).syncedAt(99)).isNull();
    assertThat(reports(SYNCED, SYNCED).syncedAt(101)).isNull();
    assertThat(reports(SYNCED, NEAR).syncedAt(100)).isNull();
    assertThat(reports(SYNCED, null).syncedAt(100)).isNull();
    assertThat(reports(SYNCED, NEAR).whileHeld(100))
        .isEqualTo(Map.of(N2, CloneRequest.to(NEAR, Kind.SYNC, 100)));
  }

  @Test
  void cloneOfAnotherEpochOrChildIsNeitherNamedNorReleased() {
    assertThat(reports(SYNCED, clone(CHILD, EPOCH - 1, State.SYNCED, 100)).syncedAt(100)).isNull();
    assertThat(reports(SYNCED, clone(CHILD + 1, EPOCH, State.SYNCED, 100)).syncedAt(100)).isNull();
    assertThat(reports(NEAR, clone(CHILD, EPOCH - 1, State.CLOSED, 0)).whileServing()).isEmpty();
  }

  @Test
  void nextAttemptWaitsUntilEveryCloneHasResumedOrIsReplaced() {
    CloneStatus closed = clone(CHILD, EPOCH, State.CLOSED, 0);

    assertThat(reports(NEAR, NEAR).areNear()).isTrue();
    assertThat(reports(NEAR, SYNCED).areNear()).isFalse();
    assertThat(reports(NEAR, null).areNear()).isFalse();
    assertThat(reports(SYNCED, closed).whileServing())
        .isEqualTo(
            Map.of(
                N1,
                CloneRequest.to(SYNCED, Kind.RESUME, 0),
                N2,
                CloneRequest.to(closed, Kind.DISCARD, 0)));
  }

  private static CloneStatus clone(int child, int epoch, State state, long synced) {
    return new CloneStatus(
        child, epoch, new Incarnation(new UUID(1, 2), new UUID(3, 4)), state, synced);
  }

  private static CloneReports reports(CloneStatus first, @Nullable CloneStatus second) {
    return CloneReports.of(List.of(N1, N2), EPOCH, CHILD, node -> node.equals(N1) ? first : second);
  }
}
