package io.trivet.server.tls;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.trivet.server.config.BadValueException;
import io.trivet.server.config.Config;
import io.trivet.server.config.Option;
import io.trivet.server.config.TlsOptions;
import io.trivet.storage.time.Clock;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// TLS for the clients of a node, on all its ports that have it.
///
/// CONFIG SET of one of its options has all files read again: from then on connections are made
/// with what they hold now, and those that are open go on. What does not do is refused.
///
/// Threads: any. Handshakes compute on threads of its own, so that clients who connect hold up
/// neither those that are served nor the other nodes.
public final class ClientTls implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ClientTls.class);
  private static final int HANDSHAKE_MS = 10_000;

  /// For which a connection that is closed may wait to say so.
  private static final int GOODBYE_MS = 100;

  /// A storm of reconnects may use half of the processors; the threads end when they are idle.
  private static final int THREADS = Math.max(2, Runtime.getRuntime().availableProcessors() / 2);

  /// One more handshake that has to wait for a thread ends its connection.
  private static final int TASKS_WAITING = 16_384;

  private static final List<Option<?>> READ_AGAIN =
      List.of(
          TlsOptions.TLS_CERT_FILE,
          TlsOptions.TLS_KEY_FILE,
          TlsOptions.TLS_KEY_FILE_PASS,
          TlsOptions.TLS_CA_CERT_FILE,
          TlsOptions.TLS_CA_CERT_DIR,
          TlsOptions.TLS_AUTH_CLIENTS,
          TlsOptions.TLS_PROTOCOLS,
          TlsOptions.TLS_CIPHERS,
          TlsOptions.TLS_CIPHERSUITES,
          TlsOptions.TLS_PREFER_SERVER_CIPHERS,
          TlsOptions.TLS_SESSION_CACHING,
          TlsOptions.TLS_SESSION_CACHE_SIZE,
          TlsOptions.TLS_SESSION_CACHE_TIMEOUT);

  private final Config config;
  private final Clock clock;
  private final HandshakeLog failures;
  private final ThreadPoolExecutor tasks;
  private final ExpiryReminder reminder;
  private volatile ServerEngines engines;

  private ClientTls(Config config, Clock clock) throws IOException {
    this.config = config;
    this.clock = clock;
    this.engines = new ServerEngines(config);
    this.failures = new HandshakeLog("client", clock::monotonicNs);
    this.tasks =
        new ThreadPoolExecutor(
            THREADS,
            THREADS,
            60,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(TASKS_WAITING),
            new DefaultThreadFactory("client-tls", true));
    tasks.allowCoreThreadTimeOut(true);
    this.reminder = new ExpiryReminder(this::validMs, "clients cannot connect to tls-port");
  }

  /// TLS for clients, if the node's configuration wants it; null if not.
  ///
  /// @throws IOException if a file or an option cannot be used; the message names the option
  public static @Nullable ClientTls of(Config config, Clock clock) throws IOException {
    if (config.get(TlsOptions.TLS_PORT) == 0) {
      return null;
    }
    // Else a client could have the server compute handshakes on one connection without end.
    System.setProperty("jdk.tls.rejectClientInitiatedRenegotiation", "true");
    ClientTls tls = new ClientTls(config, clock);
    READ_AGAIN.forEach(option -> config.observe(option, _ -> tls.readAgain()));
    return tls;
  }

  /// Puts TLS on a connection that was accepted. To handlers behind, it is as a plain one.
  public void accepting(Channel channel) {
    SslHandler handler = new SslHandler(engines.newEngine(), tasks);
    handler.setHandshakeTimeoutMillis(HANDSHAKE_MS);
    handler.setCloseNotifyFlushTimeoutMillis(GOODBYE_MS);
    channel
        .pipeline()
        .addLast(new HandshakeGate(handler.handshakeFuture(), failures), handler, new PlainFace());
  }

  /// How many handshakes failed so.
  public long failures(HandshakeFailure failure) {
    return failures.count(failure);
  }

  /// Milliseconds until the certificate ends; negative after that.
  public long validMs() {
    return engines.expiryMs() - clock.wallMs();
  }

  @Override
  public void close() {
    reminder.close();
    tasks.shutdown();
  }

  private void readAgain() throws BadValueException {
    try {
      engines = new ServerEngines(config);
      LOG.info("reloaded the certificates for clients validMs={}", validMs());
      reminder.remind();
    } catch (IOException e) {
      LOG.warn(
          "cannot reload the certificates for clients; the old ones stay in use reason={}",
          e.getMessage());
      throw new BadValueException(String.valueOf(e.getMessage()));
    }
  }
}
