package io.trivet.server.tls;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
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

/// TLS for the clients of a node, on all its ports that have it, or for its console.
///
/// Threads: any. Handshakes compute on threads of its own, so that clients who connect hold up
/// neither those that are served nor the other nodes.
public final class ClientTls implements AutoCloseable {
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

  private final HandshakeLog failures;
  private final ThreadPoolExecutor tasks;
  private final Reloader<ServerEngines> engines;

  private ClientTls(String who, Clock clock, Reloader<ServerEngines> engines) {
    // Else a client could have the server compute handshakes on one connection without end.
    System.setProperty("jdk.tls.rejectClientInitiatedRenegotiation", "true");
    this.engines = engines;
    this.failures = new HandshakeLog(who, clock::monotonicNs);
    this.tasks =
        new ThreadPoolExecutor(
            THREADS,
            THREADS,
            60,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(TASKS_WAITING),
            new DefaultThreadFactory(who + "-tls", true));
    tasks.allowCoreThreadTimeOut(true);
    engines.watch(READ_AGAIN);
  }

  /// TLS for clients, if the node's configuration wants it; null if not.
  ///
  /// @throws IOException if a file or an option cannot be used; the message names the option
  public static @Nullable ClientTls of(Config config, Clock clock) throws IOException {
    if (config.get(TlsOptions.TLS_PORT) == 0) {
      return null;
    }
    Reloader.Loader<ServerEngines> loader =
        () -> {
          boolean _ = TlsFiles.areUsable(config); // remembers them for connections to client ports
          return new ServerEngines(config, config.get(TlsOptions.TLS_AUTH_CLIENTS));
        };
    String consequence = "clients cannot connect to tls-port";
    return new ClientTls(
        "client",
        clock,
        new Reloader<>(config, clock, "certificates for clients", consequence, loader));
  }

  /// The same for `console-tls`. Browsers are not asked for a certificate.
  public static @Nullable ClientTls ofConsole(Config config, Clock clock) throws IOException {
    if (!config.get(TlsOptions.CONSOLE_TLS)) {
      return null;
    }
    Reloader.Loader<ServerEngines> loader = () -> new ServerEngines(config, "no");
    String consequence = "browsers refuse the console";
    return new ClientTls(
        "console",
        clock,
        new Reloader<>(config, clock, "console's certificates", consequence, loader));
  }

  /// Puts TLS on a connection that was accepted. To handlers behind, it is as a plain one.
  public void accepting(Channel channel) {
    handlers().forEach(channel.pipeline()::addLast);
  }

  /// The same if the client starts a handshake; otherwise the connection stays in plain text.
  public void offering(Channel channel) {
    channel.pipeline().addLast(new TlsDetector(this::handlers));
  }

  private List<ChannelHandler> handlers() {
    SslHandler handler = new SslHandler(engines.current().newEngine(), tasks);
    handler.setHandshakeTimeoutMillis(HANDSHAKE_MS);
    handler.setCloseNotifyFlushTimeoutMillis(GOODBYE_MS);
    return List.of(
        new HandshakeGate(handler.handshakeFuture(), failures), handler, new PlainFace());
  }

  /// How many handshakes failed so.
  public long failures(HandshakeFailure failure) {
    return failures.count(failure);
  }

  /// Milliseconds until the certificate ends; negative after that.
  public long validMs() {
    return engines.validMs();
  }

  @Override
  public void close() {
    engines.close();
    tasks.shutdown();
  }
}
