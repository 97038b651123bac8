package io.trivet.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.ConfigVersion;
import io.trivet.server.replication.LinkMessage.Hello;
import io.trivet.server.replication.LinkMessage.Refused;
import io.trivet.server.replication.LinkMessage.Welcome;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// In a planned failover, the old primary connects before its successor has begun the epoch.
final class EarlyHandshakeTest {
  private static final int EPOCH = 2;

  private final LinkPorts ports = new LinkPorts();
  private LogOfPrimary log;
  private StandbySessions sessions;

  @BeforeEach
  void start() throws IOException {
    log = new LogOfPrimary(1 << 13, EPOCH);
  }

  @AfterEach
  void stop() throws IOException {
    sessions.end();
    ports.close();
    log.close();
  }

  @Test
  void isAnsweredWhenTheEpochBegins() throws IOException {
    try (RawEnd standby = connectEarly(60_000)) {
      Await.until("held", () -> sessions.promotion().getNumberOfDependents() == 1);
      sessions.begin(log, new Recorder());
      assertThat(standby.read(Welcome.class).epoch()).isEqualTo(EPOCH);
    }
  }

  @Test
  void isRefusedIfThePromotionDoesNotCome() throws IOException {
    try (RawEnd standby = connectEarly(2_000)) {
      assertThat(standby.read(Refused.class).refusal()).isEqualTo(LinkRefusal.NOT_PRIMARY);
      assertThat(sessions.promotion()).as("the next handshake is not held").isDone();
    }
  }

  private RawEnd connectEarly(int helloMs) throws IOException {
    sessions = ports.sessions(new LinkSettings("main", 10, 5_000, helloMs, 5_000, 2 << 20));
    sessions.expectPromotion();
    RawEnd standby = RawEnd.connect(ports.listen(sessions));
    standby.send(
        new Hello(EPOCH, 1, "main", new CopyInMemory("n2").self(), new ConfigVersion(EPOCH, 1)));
    return standby;
  }
}
