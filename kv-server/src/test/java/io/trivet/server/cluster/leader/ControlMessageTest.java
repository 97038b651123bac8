package io.trivet.server.cluster.leader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.trivet.raft.NodeId;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.Roster;
import io.trivet.raft.ShardState;
import io.trivet.raft.group.RosterStep;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapShard;
import io.trivet.raft.map.MapText;
import io.trivet.raft.map.Obstacle;
import io.trivet.raft.map.ShardStatus;
import io.trivet.server.cluster.Maps;
import io.trivet.server.replication.TransferProgress;
import io.trivet.server.view.ChangeReply;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// The control plane's messages, and the progress that follows from its reports.
final class ControlMessageTest {
  private static final Capacity CAPACITY = new Capacity(16, 1L << 40, 12, PeerVersions.KNOWN);
  private static final ClusterMap MAP = Maps.active(Maps.of(4, 1));
  private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);

  private static final List<ControlMessage> ALL =
      List.of(
          new ControlMessage.Poll(),
          new ControlMessage.Report(CAPACITY, List.of()),
          new ControlMessage.Report(CAPACITY, List.of(report(5, 10, 2), report(0, 0, 0))),
          new ControlMessage.Request(7, "admin on n2", List.of("APPLY", "ADD-NODE", "n4 x y")),
          new ControlMessage.Answer(7, new ChangeReply(ChangeReply.Kind.OK, "a:1\r\nb:2\r\n")));

  @Test
  void readsWhatItWrote() {
    ALL.forEach(
        each -> assertThat(ControlMessage.decode(ControlMessage.encode(each))).isEqualTo(each));
  }

  @Test
  void alteredTextIsReadOrRefusedAsInvalid() {
    SplittableRandom random = new SplittableRandom(1);
    int refused = 0;
    for (int i = 0; i < 2_000; i++) {
      StringBuilder text = new StringBuilder(ControlMessage.encode(ALL.get(i % ALL.size())));
      text.setCharAt(random.nextInt(text.length()), " \n-9Az".charAt(random.nextInt(6)));
      text.setLength(random.nextBoolean() ? text.length() : random.nextInt(text.length()));
      try {
        ControlMessage.decode(text.toString());
      } catch (IllegalArgumentException e) {
        refused++;
      }
    }
    assertThat(refused).isBetween(1_000, 1_999);
  }

  @Test
  void malformedRequestsAreInvalid() {
    for (String request :
        List.of(
            "GROW",
            "RESHARD",
            "RESHARD -1",
            "SPLIT 99999999999",
            "CANCEL 3",
            "REBALANCE AFTER",
            "REBALANCE AFTER 1 2",
            "REMOVE-NODE n/1",
            "ADD-NODE host:7000",
            "REMOVE-NODE a\nb")) {
      List<String> words = List.of(("APPLY " + request).split(" "));
      assertThatIllegalArgumentException().as(request).isThrownBy(() -> ChangeRequest.parse(words));
    }
  }

  @Test
  void progressCountsRunningTransfersAndNoticesAStall() throws Exception {
    ClusterMap moving =
        MapText.decode(
            MapText.encode(MAP)
                + "operation 2 running 0 0 0 rebalance admin\n"
                + "running copy 1 n2 n4 1000\nqueued add-copy 1 n3 3000\n");
    Progress progress = new Progress();
    progress.follow(moving, Map.of(), 0);
    assertThat(describe(progress, moving)).contains("done_bytes:0", "seconds_left:-1");

    progress.follow(moving, Map.of(1, report(1_000, 2_000, 100)), SECOND_NS);
    assertThat(describe(progress, moving))
        .contains("done_bytes:500", "total_bytes:4000", "seconds_left:35");

    progress.follow(moving, Map.of(1, report(0, 0, 0)), 61 * SECOND_NS);
    assertThat(describe(progress, moving)).contains("done_bytes:500");
    assertThat(progress.stalledSeconds(61 * SECOND_NS)).isEqualTo(60);
    progress.follow(MAP, Map.of(), 62 * SECOND_NS);
    assertThat(progress.stalledSeconds(70 * SECOND_NS)).isZero();
  }

  @Test
  void stalledMoveIsExplainedByWhatItsPrimaryWaitsFor() throws Exception {
    String copy = "copy 1 n1 n4 1000";
    RosterStep archive = new RosterStep.Wait(RosterStep.Reason.UNARCHIVED_WAL, null);
    assertThat(stalls(copy, archive, 14)).isEmpty();
    assertThat(stalls(copy, archive, 15)).contains("not archived");
    assertThat(stalls(copy, new RosterStep.Wait(RosterStep.Reason.MIN_IN_SYNC, null), 15))
        .contains("min-in-sync");
    assertThat(stalls(copy, new RosterStep.MovePrimary(new NodeId("n2")), 15))
        .contains("planned failover from n1");
    assertThat(stalls("primary 1 n2", new RosterStep.Done(), 15))
        .contains("planned failover from n1");
    assertThat(stalls(copy, new RosterStep.Wait(RosterStep.Reason.COPY_BEHIND, null), 15))
        .isEmpty();
  }

  private static String stalls(String move, RosterStep step, int seconds) throws Exception {
    ClusterMap moving =
        MapText.decode(
            MapText.encode(MAP)
                + "operation 2 running 0 0 0 rebalance admin\nrunning %s\n".formatted(move));
    Map<Integer, ShardReport> reports = Map.of(1, ShardReport.decode(report(step).encode()));
    Progress progress = new Progress();
    progress.follow(moving, reports, 0);
    return progress.stalls(moving, reports, seconds * SECOND_NS).stream()
        .map(Obstacle::reason)
        .collect(Collectors.joining());
  }

  @Test
  void ownPauseDoesNotCountAsAnotherNodesAbsence() {
    Absences absences = new Absences();
    absences.look(MAP, _ -> false, 0);
    absences.look(MAP, _ -> false, SECOND_NS);
    absences.look(MAP, _ -> false, 3_600 * SECOND_NS);
    assertThat(absences.ms(new NodeId("n2"))).isEqualTo(3_000);
    absences.look(MAP, _ -> true, 3_601 * SECOND_NS);
    assertThat(absences.ms(new NodeId("n2"))).isNull();
  }

  @Test
  void newLeaderAwaitsAStartingNodeButNotOneThatHasFallenSilent() {
    NodeId starting = new NodeId("n2");
    NodeId dead = new NodeId("n3");
    Absences absences = new Absences();
    absences.look(MAP, node -> !node.equals(starting), 0);
    absences.look(MAP, node -> !node.equals(starting) && !node.equals(dead), SECOND_NS);

    Observer observer = new Observer(absences, SECOND_NS);
    assertThat(observer.awaits(MAP.node(starting), SECOND_NS)).isTrue();
    assertThat(observer.awaits(MAP.node(dead), SECOND_NS)).isFalse();
  }

  @Test
  void movesWithoutTransfersAreTimedByTheCompletedOnes() throws Exception {
    String start = MapText.encode(MAP) + "operation 2 running 0 %d 0 rebalance admin\n";
    String move = "queued add-copy 1 n3 0\n";
    ClusterMap later = MapText.decode(start.formatted(1) + move + move);
    Progress progress = new Progress();
    progress.follow(MapText.decode(start.formatted(0) + move + move + move), Map.of(), SECOND_NS);
    progress.follow(later, Map.of(), 5 * SECOND_NS);
    assertThat(describe(progress, later)).contains("seconds_left:8");
  }

  private static String describe(Progress progress, ClusterMap map) {
    ReplyText reply = new ReplyText();
    progress.describe(map, reply);
    return reply.reply().text();
  }

  private static ShardReport report(long doneBytes, long totalBytes, long bytesPerSecond) {
    TransferProgress transfer = new TransferProgress(false, doneBytes, totalBytes, bytesPerSecond);
    return report(transfer, new RosterStep.Done());
  }

  private static ShardReport report(RosterStep step) {
    return report(new TransferProgress(false, 0, 0, 0), step);
  }

  private static ShardReport report(TransferProgress transfer, RosterStep step) {
    MapShard shard = MAP.shard(1);
    ShardState state =
        ShardState.of(Roster.founding(MAP.intent(shard).members(), 1), shard.range());
    Map<NodeId, Long> missingMs = Map.of(shard.voters().getFirst(), 9L);
    return new ShardReport(
        1,
        3,
        true,
        transfer,
        ShardReport.Delay.of(step),
        new ShardStatus(
            shard.preferred(), state, true, Set.copyOf(shard.copies()), 2, 77, missingMs, 4));
  }
}
