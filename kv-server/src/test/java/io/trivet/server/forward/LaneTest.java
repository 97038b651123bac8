package io.trivet.server.forward;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.trivet.raft.NodeId;
import io.trivet.server.crossshard.host.RunningShards;
import io.trivet.server.resp.Request;
import io.trivet.server.resp.RequestEncoder;
import io.trivet.server.thread.BufferShortage;
import io.trivet.server.view.ClusterAccess;
import io.trivet.server.view.ClusterFacts;
import io.trivet.server.view.MapAccess;
import io.trivet.server.view.NodeLinkFacts;
import io.trivet.storage.time.SettableClock;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

final class LaneTest {
  private static final Request MESSAGE = Request.of("PUBLISH", "news", "a");
  private static final int MESSAGES = 100;
  private static final int PATIENCE_MS = 1_000;

  /// Each wait renews itself: one for each message would soon be all that the loop does.
  @Test
  void waitsOnceForANodeThatIsAwayHoweverMuchItIsGiven() throws IOException {
    try (LiveMembers members = new LiveMembers()) {
      ClusterAccess live = members.member(1, 1).node().access().cluster();
      Unchanging cluster =
          new Unchanging(live.facts(), live.self(), 1, List.of(), null, new ArrayList<>());
      EmbeddedChannel turns = new EmbeddedChannel();
      SettableClock clock = new SettableClock();
      LaneLoop loop =
          new LaneLoop(
              turns.eventLoop(), null, cluster, () -> PATIENCE_MS, clock, ByteBufAllocator.DEFAULT);
      Lane lane = new Lane(loop, new Target.Node(new NodeId("away")), 2);
      List<WholeReply> replies = new ArrayList<>();
      for (int i = 0; i < MESSAGES; i++) {
        Parcel parcel = new Parcel(new Question(loop, this, true, replies::add), loop.deadlineNs());
        lane.begin(parcel, RequestEncoder.mostBytes(MESSAGE));
        parcel.add(MESSAGE, RequestEncoder.mostBytes(MESSAGE), true);
        turns.runPendingTasks();
      }
      assertThat(cluster.waits).hasSize(1);

      clock.advanceMs(PATIENCE_MS + 1);
      cluster.waits.removeFirst().run();
      assertThat(replies).hasSize(MESSAGES).allMatch(WholeReply::isError);
      assertThat(cluster.waits).isEmpty();
      replies.forEach(WholeReply::release);
    }
  }

  /// No client waits for a message that its node relays.
  @Test
  void aLostRequestOfTheNodeIsNotLoggedAsAClientInDoubt() throws IOException {
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    Logger logger = (Logger) LoggerFactory.getLogger(Lane.class);
    log.start();
    logger.addAppender(log);
    try (LiveMembers members = new LiveMembers()) {
      ClusterAccess cluster = members.member(1, 1).node().access().cluster();
      LaneLoop loop =
          new LaneLoop(
              new EmbeddedChannel().eventLoop(),
              null,
              cluster,
              () -> PATIENCE_MS,
              new SettableClock(),
              ByteBufAllocator.DEFAULT);
      List<WholeReply> replies = new ArrayList<>();
      Parcel parcel = new Parcel(new Question(loop, this, true, replies::add), loop.deadlineNs());
      ByteBuf requests = loop.buffer(RequestEncoder.mostBytes(MESSAGE));
      parcel.place(requests);
      requests.release();
      parcel.add(MESSAGE, RequestEncoder.mostBytes(MESSAGE), true);

      new Lane(loop, new Target.Node(new NodeId("away")), 2)
          .ended(new ArrayDeque<>(List.of(parcel)), loop.nowNs(), 0);
      assertThat(replies)
          .singleElement()
          .matches(WholeReply::isInDoubt)
          .satisfies(WholeReply::release);
      assertThat(log.list).isEmpty();
    } finally {
      logger.detachAppender(log);
    }
  }

  /// No buffer holds more than 2 GiB, whatever the clients of one turn bring.
  @Test
  void requestThatDoesNotFitBehindOthersBeginsAnotherBuffer() throws IOException {
    try (LiveMembers members = new LiveMembers()) {
      ClusterAccess live = members.member(1, 1).node().access().cluster();
      Unchanging cluster =
          new Unchanging(live.facts(), live.self(), 1, List.of(), null, new ArrayList<>());
      EmbeddedChannel turns = new EmbeddedChannel();
      SettableClock clock = new SettableClock();
      members.buffers().mostBytes(Lane.FIRST_BYTES);
      LaneLoop loop =
          new LaneLoop(
              turns.eventLoop(), null, cluster, () -> PATIENCE_MS, clock, members.buffers());
      Lane lane = new Lane(loop, new Target.Node(new NodeId("away")), 2);
      List<WholeReply> replies = new ArrayList<>();
      Parcel small = new Parcel(new Question(loop, this, true, replies::add), loop.deadlineNs());
      lane.begin(small, RequestEncoder.mostBytes(MESSAGE));
      small.add(MESSAGE, RequestEncoder.mostBytes(MESSAGE), true);

      Parcel large = new Parcel(new Question(loop, this, true, replies::add), loop.deadlineNs());
      assertThatThrownBy(() -> lane.begin(large, Integer.MAX_VALUE - 1))
          .matches(BufferShortage::isOne, "a lack of buffers");

      turns.runPendingTasks();
      clock.advanceMs(PATIENCE_MS + 1);
      cluster.waits.removeFirst().run();
      assertThat(replies).hasSize(1);
      replies.forEach(WholeReply::release);
    }
  }

  /// After a planned failover, the new primary may serve before the retry delay is over.
  @Test
  void refusedRequestIsTriedAgainAsSoonAsTheClusterChanges() throws IOException {
    try (LiveMembers members = new LiveMembers()) {
      ClusterAccess live = members.member(1, 1).node().access().cluster();
      Unchanging cluster =
          new Unchanging(live.facts(), live.self(), 1, List.of(), null, new ArrayList<>());
      EmbeddedChannel turns = new EmbeddedChannel();
      SettableClock clock = new SettableClock();
      LaneLoop loop =
          new LaneLoop(
              turns.eventLoop(), null, cluster, () -> PATIENCE_MS, clock, ByteBufAllocator.DEFAULT);
      Lane lane = new Lane(loop, new Target.Node(new NodeId("away")), 2);
      List<WholeReply> replies = new ArrayList<>();
      Parcel parcel = new Parcel(new Question(loop, this, true, replies::add), loop.deadlineNs());
      lane.begin(parcel, RequestEncoder.mostBytes(MESSAGE));
      parcel.add(MESSAGE, RequestEncoder.mostBytes(MESSAGE), true);

      lane.ended(new ArrayDeque<>(), loop.nowNs(), 0);
      assertThat(cluster.waits).hasSize(1);

      turns.runPendingTasks();
      clock.advanceMs(PATIENCE_MS + 1);
      cluster.waits.removeFirst().run();
      assertThat(replies).hasSize(1);
      assertThat(cluster.waits).isEmpty();
      replies.forEach(WholeReply::release);
    }
  }

  private record Unchanging(
      ClusterFacts facts,
      NodeId self,
      int shard,
      List<NodeLinkFacts> links,
      MapAccess maps,
      List<Runnable> waits)
      implements ClusterAccess {
    @Override
    public RunningShards runningShards() {
      return new RunningShards();
    }

    @Override
    public void await(
        ClusterFacts seen, long timeoutMs, ScheduledExecutorService loop, Runnable resume) {
      waits.add(resume);
    }
  }
}
