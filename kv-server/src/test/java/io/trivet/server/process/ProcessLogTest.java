package io.trivet.server.process;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import org.junit.jupiter.api.Test;

/// What the process logs of the consensus library.
final class ProcessLogTest {
  @Test
  void ordinaryElectionIsNoErrorNorIsOneThatAStopCutsOff() {
    LoggerContext context = new LoggerContext();
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME).addAppender(lines);
    ProcessLog.quietConsensus(context);

    Logger node = context.getLogger("com.alipay.sofa.jraft.core.NodeImpl");
    node.error("Fail to add a replicator, peer={}.", "127.0.0.1:17002::1");
    node.error("Fail to add a learner replicator, peer={}.", "127.0.0.1:17003:5:1");
    node.error("Node {} start the learner replicator failed, peer={}.", "<g>", "127.0.0.1:17003");
    node.error("Node {} start the replicator failed, peer={}.", "<g>", "127.0.0.1:17003");
    node.error("Fail to run ConfigurationChangeDone, status: {}.", "Leader stepped down");
    Logger timer = context.getLogger("com.alipay.sofa.jraft.util.RepeatedTimer");
    timer.error("Run timer failed.", new IllegalStateException("Client service is uninitialized."));
    node.error("Fail to init log storage.", new IllegalStateException());

    assertThat(lines.list)
        .extracting(ILoggingEvent::getMessage)
        .containsExactly("Fail to init log storage.");
  }
}
