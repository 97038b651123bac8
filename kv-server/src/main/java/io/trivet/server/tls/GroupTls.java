package io.trivet.server.tls;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.trivet.raft.NodeId;
import io.trivet.raft.peer.PeerTls;
import io.trivet.server.config.BadValueException;
import io.trivet.server.config.Config;
import io.trivet.server.config.Option;
import io.trivet.server.config.TlsOptions;
import io.trivet.storage.time.Clock;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// TLS between the members of a group.
///
/// Each side presents a certificate. With `tls-replication` its names identify the member. With
/// only `tls-cluster` the peer handshake does that, and plain text is allowed until all nodes use
/// TLS.
///
/// Threads: any; handshakes compute on two threads of its own.
public final class GroupTls implements PeerTls, AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(GroupTls.class);
  private static final int HANDSHAKE_MS = 5_000;

  /// For which a connection that is closed may wait to say so.
  private static final int GOODBYE_MS = 100;

  /// A certificate counts at the moment of the handshake: no later connection takes its check over.
  private static final int SESSION_SECONDS = 1;

  private static final int THREADS = 2;
  private static final int TASKS_WAITING = 1_024;

  private static final List<Option<String>> READ_AGAIN =
      List.of(
          TlsOptions.TLS_CERT_FILE,
          TlsOptions.TLS_KEY_FILE,
          TlsOptions.TLS_KEY_FILE_PASS,
          TlsOptions.TLS_CLIENT_CERT_FILE,
          TlsOptions.TLS_CLIENT_KEY_FILE,
          TlsOptions.TLS_CLIENT_KEY_FILE_PASS,
          TlsOptions.TLS_CA_CERT_FILE,
          TlsOptions.TLS_CA_CERT_DIR,
          TlsOptions.TLS_PROTOCOLS);

  private final Config config;
  private final boolean checksNames;
  private final TlsEnforcement enforcement;
  private final TrustedNodes members;
  private final int handshakeMs;
  private final HandshakeLog failures;
  private final ThreadPoolExecutor tasks;
  private final Reloader<Contexts> contexts;

  /// What new connections are made with.
  private record Contexts(SslContext server, SslContext client, TlsFiles files)
      implements Reloader.Context {
    @Override
    public List<Identity> identities() {
      return List.of(files.server(), files.client());
    }
  }

  private GroupTls(
      Config config,
      NodeId self,
      TrustedNodes members,
      Clock clock,
      int handshakeMs,
      TlsEnforcement enforcement)
      throws IOException {
    this.config = config;
    this.checksNames = config.get(TlsOptions.TLS_REPLICATION);
    this.enforcement = enforcement;
    this.members = members;
    this.handshakeMs = handshakeMs;
    this.failures = new HandshakeLog("peer", clock::monotonicNs);
    this.contexts =
        new Reloader<>(
            config,
            clock,
            "peer certificates",
            "members cannot reconnect to each other",
            () -> read(self));
    this.tasks =
        new ThreadPoolExecutor(
            THREADS,
            THREADS,
            60,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(TASKS_WAITING),
            new DefaultThreadFactory("peer-tls", true));
    tasks.allowCoreThreadTimeOut(true);
    contexts.watch(READ_AGAIN);
  }

  /// TLS between the members of a group, or the nodes of a cluster, if the configuration wants it;
  /// null if not.
  ///
  /// @param self one of them
  /// @throws IOException if a file cannot be used; the message names the option
  public static @Nullable GroupTls of(Config config, NodeId self, TrustedNodes members, Clock clock)
      throws IOException {
    return of(config, self, members, clock, HANDSHAKE_MS);
  }

  /// @param handshakeMs that a handshake may take
  static @Nullable GroupTls of(
      Config config, NodeId self, TrustedNodes members, Clock clock, int handshakeMs)
      throws IOException {
    boolean isStrict = config.get(TlsOptions.TLS_REPLICATION);
    boolean isWanted = isStrict || config.get(TlsOptions.TLS_CLUSTER);
    TlsEnforcement enforcement = new TlsEnforcement(config);
    observeSwitches(config, isWanted, enforcement);
    try {
      return isWanted ? new GroupTls(config, self, members, clock, handshakeMs, enforcement) : null;
    } catch (IOException e) {
      if (isStrict || config.isTlsClusterEnforced()) {
        throw e;
      }
      // Earlier releases ignore tls-cluster, and their nodes must start after an upgrade.
      LOG.error(
          "tls-cluster cannot take effect, so peer connections use plain text. Correct the TLS"
              + " files and restart this node reason={}",
          e.getMessage());
      return null;
    }
  }

  private static void observeSwitches(
      Config config, boolean wasWanted, TlsEnforcement enforcement) {
    config.observe(
        TlsOptions.TLS_REPLICATION,
        _ -> {
          throw new BadValueException(
              "the members could no longer communicate: change it in the configuration files,"
                  + " and restart all members");
        });
    config.observe(
        TlsOptions.TLS_CLUSTER,
        isOn -> {
          if (!isOn) {
            enforcement.lift();
          } else if (!wasWanted) {
            throw new BadValueException(
                "set it in the configuration files, and restart the nodes one at a time");
          }
        });
  }

  @Override
  public boolean allowsPlainText() {
    return !checksNames && !config.isTlsClusterEnforced();
  }

  @Override
  public void allPeersUseTls() {
    enforcement.enforce();
  }

  @Override
  public void accepting(Channel channel) {
    if (allowsPlainText()) {
      channel.pipeline().addLast(new TlsDetector(() -> handlers(serverHandler(channel))));
    } else {
      secure(channel, serverHandler(channel));
    }
  }

  private SslHandler serverHandler(Channel channel) {
    return contexts.current().server().newHandler(channel.alloc(), tasks);
  }

  @Override
  public void connecting(Channel channel, InetSocketAddress peer) {
    secure(
        channel,
        contexts
            .current()
            .client()
            .newHandler(channel.alloc(), peer.getHostString(), peer.getPort(), tasks));
  }

  @Override
  public void connectingToAny(Channel channel, InetSocketAddress address) {
    secure(channel, contexts.current().client().newHandler(channel.alloc(), tasks));
  }

  @Override
  public boolean isOf(Channel channel, NodeId member) {
    if (!checksNames) {
      return true;
    }
    SslHandler tls = channel.pipeline().get(SslHandler.class);
    if (tls == null) {
      return false;
    }
    try {
      return tls.engine().getSession().getPeerCertificates()[0] instanceof X509Certificate shown
          && CertificateNames.ofPeer(shown, contexts.current().files()).areOf(member, members);
    } catch (SSLPeerUnverifiedException | CertificateParsingException e) {
      return false;
    }
  }

  /// How many handshakes failed so.
  public long failures(HandshakeFailure failure) {
    return failures.count(failure);
  }

  /// Milliseconds until this node's certificate ends; negative after that.
  public long validMs() {
    return contexts.validMs();
  }

  @Override
  public void close() {
    contexts.close();
    tasks.shutdown();
  }

  private void secure(Channel channel, SslHandler handler) {
    handlers(handler).forEach(channel.pipeline()::addLast);
  }

  private List<ChannelHandler> handlers(SslHandler handler) {
    handler.setHandshakeTimeoutMillis(handshakeMs);
    handler.setCloseNotifyFlushTimeoutMillis(GOODBYE_MS);
    return List.of(handler, new HandshakeWatch(failures));
  }

  private Contexts read(NodeId self) throws IOException {
    TlsFiles files = TlsFiles.read(config);
    if (checksNames) {
      requireOwn(files.server(), self, members);
      requireOwn(files.client(), self, members);
    }
    warnOfOwn(files);
    TrustManager trust = checksNames ? new MemberTrust(files, members) : files.authorities();
    try {
      return new Contexts(
          context(SslContextBuilder.forServer(files.server().key(), files.server().chain()), files)
              .trustManager(trust)
              .clientAuth(ClientAuth.REQUIRE)
              .build(),
          context(SslContextBuilder.forClient(), files)
              .keyManager(files.client().key(), files.client().chain())
              .trustManager(trust)
              // MemberTrust checks the host. The JDK would refuse any name with an underscore.
              .endpointIdentificationAlgorithm(null)
              .build(),
          files);
    } catch (SSLException e) {
      throw new IOException("tls-cert-file: " + e.getMessage(), e);
    }
  }

  private static SslContextBuilder context(SslContextBuilder builder, TlsFiles files) {
    return builder
        .sslProvider(SslProvider.JDK)
        .protocols(files.protocols())
        .sessionTimeout(SESSION_SECONDS);
  }

  /// A node whose certificate is not its own would be refused by all others.
  private static void requireOwn(Identity identity, NodeId self, TrustedNodes members)
      throws IOException {
    try {
      CertificateNames names = CertificateNames.of(identity.certificate());
      if (!names.areOf(self, members)) {
        throw new IOException(
            "tls-cert-file: the certificate is not of this node: its subject alternative names need"
                + " %s and %s, and are %s"
                    .formatted(self, String.join(" or ", members.hostsOf(self)), names));
      }
    } catch (CertificateParsingException e) {
      throw new IOException("tls-cert-file: the names of the certificate are ill-formed", e);
    }
  }

  /// The others may trust an authority that is not in this node's files yet, so this is no error.
  private static void warnOfOwn(TlsFiles files) {
    String failure = files.validationFailure();
    if (failure != null) {
      LOG.warn(
          "TLS certificate failed validation; peers may reject this node. Check the"
              + " certificate and CA files reason={}",
          failure);
    }
  }
}
