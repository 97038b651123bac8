package io.trivet.server.process;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import io.trivet.server.config.Config;
import io.trivet.server.config.DirectiveText;
import io.trivet.server.config.LogLevel;
import io.trivet.server.config.ObservabilityOptions;
import io.trivet.storage.disk.FileFailure;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.LoggerFactory;

/// Where the process logs, and what: `logfile` and `loglevel`.
///
/// Threads: begun by the main thread; the level changes by whichever changes the configuration.
public final class ProcessLog {

  private static final String PATTERN =
      "%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level [%thread] %logger{0} %msg%n";

  /// The consensus library tells as errors, several times a second, that a peer is away. Our own
  /// parts tell what follows from it.
  private static final String CONSENSUS = "com.alipay.sofa";

  private static final List<String> REPEATING =
      List.of(
          "com.alipay.sofa.jraft.core.ReplicatorGroupImpl",
          "com.alipay.sofa.jraft.core.Replicator",
          "com.alipay.sofa.jraft.rpc.impl.AbstractClientService");

  /// What it tells as an error of an ordinary election or move: that a member is not connected yet,
  /// or that a leader was replaced before its first entry was committed.
  private static final List<String> OF_ELECTIONS =
      List.of(
          "Fail to add a replicator",
          "Fail to add a learner replicator",
          "Node {} start the replicator failed",
          "Node {} start the learner replicator failed",
          "Fail to run ConfigurationChangeDone");

  /// What it throws in an election that begins while the node stops.
  private static final String STOPPED = "Client service is uninitialized.";

  private ProcessLog() {}

  /// Logs as the configuration says, from now on.
  ///
  /// @throws IOException if the log file cannot be written
  public static void begin(Config config) throws IOException {
    if (!(LoggerFactory.getILoggerFactory() instanceof LoggerContext context)) {
      return; // somebody embeds the server with a log of his own
    }
    Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
    String file = DirectiveText.unicode(config.get(ObservabilityOptions.LOGFILE));
    if (!file.isEmpty()) {
      logTo(file, context, root);
    }
    root.setLevel(level(config.get(ObservabilityOptions.LOGLEVEL)));
    config.observe(ObservabilityOptions.LOGLEVEL, changed -> root.setLevel(level(changed)));
    quietConsensus(context);
  }

  /// Leaves of the consensus library only the errors on which somebody must act.
  static void quietConsensus(LoggerContext context) {
    context.getLogger(CONSENSUS).setLevel(Level.ERROR);
    REPEATING.forEach(name -> context.getLogger(name).setLevel(Level.OFF));
    context
        .getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME)
        .iteratorForAppenders()
        .forEachRemaining(appender -> appender.addFilter(new ElectionFilter()));
  }

  static Level level(LogLevel level) {
    return switch (level) {
      case DEBUG -> Level.TRACE;
      case VERBOSE -> Level.DEBUG;
      case NOTICE -> Level.INFO;
      case WARNING -> Level.WARN;
    };
  }

  private static void logTo(String file, LoggerContext context, Logger root) throws IOException {
    PatternLayoutEncoder encoder = new PatternLayoutEncoder();
    encoder.setContext(context);
    encoder.setPattern(PATTERN);
    encoder.start();
    OutputStreamAppender<ILoggingEvent> appender = new OutputStreamAppender<>();
    appender.setContext(context);
    appender.setName("file");
    appender.setEncoder(encoder);
    appender.setOutputStream(open(file));
    appender.start();
    root.detachAndStopAllAppenders();
    root.addAppender(appender);
  }

  private static LogFile open(String file) throws IOException {
    try {
      return new LogFile(Path.of(file));
    } catch (NoSuchFileException e) {
      throw new IOException("logfile: the directory of " + file + " does not exist", e);
    } catch (IOException | InvalidPathException e) {
      throw new IOException("logfile: cannot write " + FileFailure.text(e), e);
    }
  }

  /// Leaves out what is of elections.
  private static final class ElectionFilter extends Filter<ILoggingEvent> {
    @Override
    public FilterReply decide(ILoggingEvent event) {
      if (!event.getLoggerName().startsWith(CONSENSUS)) {
        return FilterReply.NEUTRAL;
      }
      IThrowableProxy thrown = event.getThrowableProxy();
      boolean isOfElection =
          OF_ELECTIONS.stream().anyMatch(String.valueOf(event.getMessage())::startsWith)
              || (thrown != null && STOPPED.equals(thrown.getMessage()));
      return isOfElection ? FilterReply.DENY : FilterReply.NEUTRAL;
    }
  }
}
