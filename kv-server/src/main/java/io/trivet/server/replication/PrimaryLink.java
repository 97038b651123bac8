package io.trivet.server.replication;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.trivet.raft.peer.PeerDialer;
import io.trivet.raft.peer.PeerRefusedException;
import io.trivet.server.replication.LinkListener.Loss;
import io.trivet.storage.platform.SystemError;
import io.trivet.storage.time.Clock;
import java.net.ConnectException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The standby's end of the link: follows the primary that it is told, and connects again when the
/// connection is lost.
///
/// Threads: any; the connection, and the calls to the copy and the listener, are on the event loop.
public final class PrimaryLink {

  private static final Logger LOG = LoggerFactory.getLogger(PrimaryLink.class);
  private static final int PROBES_PER_HELLO = 10;

  private final LinkSettings settings;
  private final Transfers transfers;
  private final EventLoop loop;
  private final PeerDialer dialer;
  private final StandbyCopy copy;
  private final LinkListener listener;
  private final Executor blocking;
  private final Clock clock;
  private final ReconnectDelay backoff;
  private @Nullable PrimaryTarget target; // the event loop's, as the next
  private @Nullable CompletableFuture<Channel> dialing;
  private int attempt;
  private int probing = -1; // the attempt that follows a reset
  private int version;
  private boolean isRefusalTold;
  private boolean isOfferScheduled;
  private volatile @Nullable PrimaryConnection connection;

  /// @param transfers of this node
  /// @param loop of the connections
  /// @param dialer for channels of the loop's kind
  /// @param blocking where images are written; in order
  public PrimaryLink(
      LinkSettings settings,
      Transfers transfers,
      EventLoop loop,
      PeerDialer dialer,
      StandbyCopy copy,
      LinkListener listener,
      Executor blocking,
      Clock clock,
      RandomGenerator random) {
    this.settings = settings;
    this.transfers = transfers;
    this.loop = loop;
    this.dialer = dialer;
    this.copy = copy;
    this.listener = listener;
    this.blocking = blocking;
    this.clock = clock;
    this.version = settings.versions().newest();
    this.backoff = new ReconnectDelay(random);
  }

  /// Follows this primary, and no other any more. Nothing changes if it does already.
  public void follow(PrimaryTarget primary) {
    loop.execute(() -> {
      if (!primary.equals(target)) {
        drop();
        target = primary;
        version = settings.versions().newest();
        isRefusalTold = false;
        backoff.reset();
        dial(attempt);
      }
    });
  }

  /// Follows nobody.
  ///
  /// @param stopped run on the event loop once nothing more will be taken or acknowledged in the
  ///   epoch that was followed: what a nomination waits for (I5)
  public void stop(Runnable stopped) {
    loop.execute(() -> {
      drop();
      target = null;
      stopped.run();
    });
  }

  /// The copy has more written or durable.
  public void advanced() {
    PrimaryConnection open = connection;
    if (open != null) {
      open.advanced();
    }
  }

  /// The copy has more applied.
  public void applied() {
    PrimaryConnection open = connection;
    if (open != null) {
      open.applied();
    }
  }

  /// The copy has room, after it took less than it was given.
  public void roomAvailable() {
    loop.execute(this::offer);
  }

  /// Offers the copy the frames that it did not take once more, after at most `delayMs`. On the
  /// event loop.
  public void offerAgainAfter(int delayMs) {
    if (!isOfferScheduled) {
      isOfferScheduled = true;
      var _ = loop.schedule(this::offerAgain, delayMs, TimeUnit.MILLISECONDS);
    }
  }

  private void offerAgain() {
    isOfferScheduled = false;
    offer();
  }

  private void offer() {
    PrimaryConnection open = connection;
    if (open != null) {
      open.roomAvailable();
    }
  }

  /// The copy's [CopyStatus] has changed, and the primary should know at once.
  public void statusChanged() {
    loop.execute(() -> {
      PrimaryConnection open = connection;
      if (open != null) {
        open.report();
      }
    });
  }

  /// How far the copy's full resync is; null if there is none.
  public @Nullable TransferProgress transfer() {
    PrimaryConnection open = connection;
    return open == null ? null : open.transfer();
  }

  private void drop() {
    attempt++;
    if (dialing != null) {
      dialing.cancel(false);
    }
    PrimaryConnection open = connection;
    connection = null;
    if (open != null) {
      open.stop();
    }
  }

  private void dial(int mine) {
    PrimaryTarget wanted = target;
    if (wanted == null || mine != attempt) {
      return;
    }
    CompletableFuture<Channel> next = new CompletableFuture<>();
    dialing = next;
    var _ = next.whenComplete((channel, failure) -> dialed(mine, wanted, channel, failure));
    dialer.dial(loop, wanted.address(), settings.helloMs(), next);
  }

  private void dialed(
      int mine, PrimaryTarget wanted, @Nullable Channel channel, @Nullable Throwable failure) {
    if (channel != null) {
      open(mine, wanted, channel);
    } else if (loop.inEventLoop()) {
      LOG.debug("cannot reach the primary node={}", wanted.node(), failure);
      lost(mine, wanted, lossOf(failure), false);
    } else {
      loop.execute(() -> dialed(mine, wanted, null, failure));
    }
  }

  /// A handshake that fails says nothing about the primary: this node may be at fault.
  private static Loss lossOf(@Nullable Throwable failure) {
    return switch (failure) {
      case PeerRefusedException _, SSLException _ -> Loss.CLOSED;
      case ConnectException cause when SystemError.CONNECTION_REFUSED.isIn(cause) -> Loss.REFUSED;
      case null, default -> Loss.SILENT;
    };
  }

  private void open(int mine, PrimaryTarget wanted, Channel channel) {
    LinkCodec codec = new LinkCodec();
    PrimaryConnection opened =
        new PrimaryConnection(
            wanted,
            new LinkChannel(channel, settings, clock, codec),
            settings,
            transfers,
            copy,
            listener,
            blocking,
            new PrimaryConnection.Ending() {
              @Override
              public void lost(Loss loss, boolean wasStable) {
                PrimaryLink.this.lost(mine, wanted, loss, wasStable);
              }

              @Override
              public void versionRefused() {
                stepDown(mine, wanted);
              }
            });
    connection = opened;
    channel.pipeline().addLast(codec.connectorDecoder(), opened);
    opened.greet(version);
  }

  /// Asks for the next lower peer version at once: the first that is taken is the highest that both
  /// know.
  private void stepDown(int mine, PrimaryTarget wanted) {
    if (mine == attempt && version > settings.versions().oldest()) {
      version--;
      connection = null;
      dial(++attempt);
      return;
    }
    if (!isRefusalTold) {
      isRefusalTold = true;
      LOG.error(
          "the primary refused replication node={} reason=it accepts none of the peer"
              + " versions {}: upgrade the older one, or raise its max-peer-version",
          wanted.node(),
          settings.versions());
    }
    lost(mine, wanted, Loss.TURNED_AWAY, false);
  }

  private void lost(int mine, PrimaryTarget wanted, Loss loss, boolean wasStable) {
    if (mine != attempt) {
      return;
    }
    if (loss == Loss.OTHER_PERSISTENCE && !isRefusalTold) {
      isRefusalTold = true;
      LOG.error(
          "the primary refused replication node={} reason=its persistence differs from this"
              + " node's: use the same value on all nodes",
          wanted.node());
    }
    boolean wasConnected = connection != null;
    connection = null;
    version = settings.versions().newest();
    int next = ++attempt;
    if (wasStable) {
      backoff.reset();
    }
    int waitMs = backoff.nextMs();
    var _ = loop.schedule(() -> dial(next), waitMs, TimeUnit.MILLISECONDS);
    if (loss == Loss.RESET && wasStable) {
      probe(next, wanted);
      listener.lost(wanted.epoch(), Loss.CLOSED);
    } else if (mine == probing
        && loss != Loss.REFUSED
        && (!wasConnected || loss == Loss.TURNED_AWAY)) {
      listener.lost(wanted.epoch(), Loss.RESET);
    } else {
      listener.lost(wanted.epoch(), loss);
    }
  }

  /// A reset does not prove that the primary is gone: it also closes the connection of a standby
  /// that was stalled. The reset is reported only if the next attempt does not reach it promptly.
  private void probe(int next, PrimaryTarget wanted) {
    probing = next;
    Runnable due =
        () -> {
          if (attempt == next && connection == null) {
            listener.lost(wanted.epoch(), Loss.RESET);
          }
        };
    int farMs = 2 * dialer.roundTrip().allowanceMs(); // for TCP, TLS and both handshakes
    var _ =
        loop.schedule(due, settings.helloMs() / PROBES_PER_HELLO + farMs, TimeUnit.MILLISECONDS);
  }
}
