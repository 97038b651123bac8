package io.trivet.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.AppenderBase;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.NodeImpl;
import io.trivet.raft.GroupConfig;
import io.trivet.raft.Outcome;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/// What the library's node does with calls that come at any time.
class RaftMemberTest {
  private static final int TIMEOUT_MS = 100;

  @TempDir private Path parent;
  private PeerAddress self;
  private TestPort port;
  private RaftStorage storage;
  private QuorumStateMachine<GroupConfig, Outcome> machine;

  @BeforeEach
  void open() throws IOException {
    PeerNodeOptions.setThreads();
    self = address();
    port = TestPort.open(self);
    machine =
        new QuorumStateMachine<>(
            new ConfigDecider(), new Deaf(), Runnable::run, new MembershipHistory());
  }

  @AfterEach
  void close() throws IOException {
    storage.close();
    port.close();
  }

  private static PeerAddress address() throws IOException {
    int free = ThreePeers.freePorts(1).getFirst();
    return new PeerAddress("127.0.0.1", free, 0, PeerAddress.DATA_PRIORITY);
  }

  private RaftMember start(List<PeerAddress> members) throws IOException {
    Path directory = parent.resolve("member");
    RaftDirectory.create(directory, "g", self);
    QuorumSettings settings = new QuorumSettings("g", self, members, directory, TIMEOUT_MS, 1_000);
    storage = RaftStorage.open(settings, new ConfigDecider().fileKind());
    return RaftMember.start(settings, port.raft, machine, storage);
  }

  @Test
  void aProposalAfterTheEndIsAnsweredOnce() throws IOException {
    RaftMember member = start(List.of(self));
    Await.until("it leads", member::isLeader);
    member.close();
    List<Status> answers = new CopyOnWriteArrayList<>();
    member.append(new byte[0], answers::add);
    assertThat(answers).hasSize(1).noneMatch(Status::isOk);
  }

  /// One that is changed on another thread while it runs out runs out twice as often from then on.
  @Test
  void aTimeoutIsChangedOnTheThreadOnWhichItRunsOut() throws IOException {
    List<String> threads = new CopyOnWriteArrayList<>();
    Logger library = (Logger) LoggerFactory.getLogger(NodeImpl.class);
    Appender<ILoggingEvent> listener =
        new AppenderBase<>() {
          @Override
          protected void append(ILoggingEvent event) {
            if (event.getMessage().contains("reset electionTimeout")) {
              threads.add(event.getThreadName());
            }
          }
        };
    Level level = library.getLevel();
    listener.start();
    library.addAppender(listener);
    library.setLevel(Level.INFO);
    try (RaftMember member = start(List.of(self, address(), address()))) {
      member.electionTimeout(TIMEOUT_MS + 1);
      Await.until("it is changed", () -> !threads.isEmpty());
      assertThat(threads).allMatch(thread -> thread.startsWith("JRaft-Global-ElectionTimer"));
    } finally {
      library.setLevel(level);
      library.detachAppender(listener);
    }
  }

  /// Hears nothing.
  private static final class Deaf implements QuorumStateMachine.Listener<GroupConfig, Outcome> {
    @Override
    public void decided(UUID proposalId, Outcome outcome) {}

    @Override
    public void restored(GroupConfig state) {}

    @Override
    public void leaderFound() {}

    @Override
    public void leaderLost() {}

    @Override
    public void failed(Throwable cause) {}
  }
}
