package io.trivet.server.cluster;

import io.netty.buffer.ByteBuf;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MalformedMapException;
import io.trivet.raft.map.MapNode;
import io.trivet.raft.map.MapText;
import io.trivet.raft.peer.AddressBook;
import io.trivet.raft.peer.PeerRefusal;
import io.trivet.raft.peer.PeerRefusedException;
import io.trivet.raft.peer.PeerSecrets;
import io.trivet.raft.peer.SeedHandshake;
import io.trivet.server.config.ClusterOptions;
import io.trivet.server.config.Config;
import io.trivet.server.config.GroupOptions;
import io.trivet.server.config.TlsOptions;
import io.trivet.server.tls.SocketTls;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The nodes that one without a map asks for it, on their peer ports.
///
/// A map does only if it has this node's name at this node's place: a second machine with a copy of
/// the configuration must not speak for the first. The map gives no vote and no data: each member
/// then enters its group as any that has lost its disk (I6).
///
/// Threads: one, which waits for some seconds for each seed.
public final class Seeds {
  private static final Logger LOG = LoggerFactory.getLogger(Seeds.class);
  private static final int PATIENCE_MS = 3_000;
  private static final String NO_NODE =
      "it does not answer as a node: is that a cluster-port, with the same TLS settings?";

  private final Config config;
  private final NodeId self;
  private final Supplier<PeerSecrets> secrets;
  private final SecureRandom random;
  private final Map<NodeAddress, String> lastReasons = new HashMap<>();
  private volatile Map<NodeId, NodeAddress> moved = Map.of();

  /// Those that a node's configuration names.
  ///
  /// @param secrets that this node and a seed prove to each other
  public Seeds(Config config, Supplier<PeerSecrets> secrets, SecureRandom random) {
    this.secrets = secrets;
    this.random = random;
    this.config = config;
    this.self = new NodeId(config.get(GroupOptions.NODE_ID));
  }

  /// Asks one after the other, and logs once why one does not help.
  ///
  /// @param formerPeers of a node that has lost its map; they are asked last
  /// @return the first map that is this node's; null if none has one
  public @Nullable ClusterMap ask(List<NodeAddress> formerPeers) {
    Set<NodeAddress> seeds = new LinkedHashSet<>(ClusterOptions.seeds(config));
    seeds.addAll(formerPeers);
    for (NodeAddress seed : seeds) {
      try {
        ClusterMap map = ask(seed);
        LOG.info("received the cluster map seed={} cluster={}", seed, map.clusterId());
        return map;
      } catch (IOException | MalformedMapException e) {
        String reason = String.valueOf(e.getMessage());
        if (!reason.equals(lastReasons.put(seed, reason))) {
          LOG.info("no map yet seed={} reason={}", seed, reason);
        }
      }
    }
    return null;
  }

  /// The maps of the seeds that answer, for a node that has one already; each is asked on demand.
  public Stream<ClusterMap> maps() {
    return ClusterOptions.seeds(config).stream()
        .flatMap(seed -> {
          try {
            return Stream.of(ask(seed, secrets.get()));
          } catch (IOException | MalformedMapException e) {
            String reason = String.valueOf(e.getMessage());
            if (!reason.equals(lastReasons.put(seed, reason))) {
              LOG.info("no newer map from a seed seed={} reason={}", seed, reason);
            }
            return Stream.empty();
          }
        });
  }

  /// Checks that a node of a cluster answers, and accepts this one's password. Under TLS it accepts
  /// no certificate before its map lists the node, so then this only connects.
  ///
  /// @throws IOException if it does not
  public void greet(NodeAddress seed) throws IOException {
    if (config.get(TlsOptions.TLS_REPLICATION)) {
      try (Socket plain = new Socket()) {
        plain.connect(new InetSocketAddress(seed.host(), seed.port()), PATIENCE_MS);
      }
    } else {
      var _ = with(seed, socket -> SeedHandshake.run(socket, secrets.get(), random));
    }
  }

  /// The map of a node of peer version 3, if it lists this node's name, at any address.
  ///
  /// @throws IOException if it gives none; the message says why
  public ClusterMap mapOf(NodeAddress seed) throws IOException, MalformedMapException {
    PeerSecrets own = secrets.get();
    ClusterMap map = ask(seed, own);
    moved = askMoved(seed, own);
    return map;
  }

  /// The nodes that are no longer where the map has them, by the seed that last gave a first map.
  public Map<NodeId, NodeAddress> moved() {
    return moved;
  }

  /// This node's map, as one seed has it.
  ///
  /// @throws IOException if it gives none, or one that is not this node's; the message says why
  ClusterMap ask(NodeAddress seed) throws IOException, MalformedMapException {
    if (!GroupOptions.peerVersions(config).has(PeerVersions.WITH_RECOVERY)) {
      return own(ask(seed, null), Map.of());
    }
    PeerSecrets own = secrets.get();
    try {
      ClusterMap map = ask(seed, own);
      boolean isAtFirstAddress = isAtFirstAddress(map);
      moved = isAtFirstAddress && !map.isElastic() ? Map.of() : askMoved(seed, own);
      return own(map, isAtFirstAddress ? Map.of() : moved);
    } catch (PeerRefusedException e) {
      if (e.refusal() != PeerRefusal.CLOSED || own.areRequired()) {
        throw e;
      }
      return own(ask(seed, null), Map.of()); // it may be of an older peer version
    }
  }

  /// @param proved in the handshake; null to begin without one
  private ClusterMap ask(NodeAddress seed, @Nullable PeerSecrets proved)
      throws IOException, MalformedMapException {
    TalkMessage answer =
        with(
            seed,
            socket ->
                answer(socket, proved == null ? null : SeedHandshake.run(socket, proved, random)));
    return switch (answer) {
      case TalkMessage.Newest(String text) -> MapText.decode(text);
      case TalkMessage.Withheld(String reason) -> throw new IOException(reason);
      default -> throw new IOException(NO_NODE);
    };
  }

  /// Where a seed has the nodes that have moved.
  private Map<NodeId, NodeAddress> askMoved(NodeAddress seed, PeerSecrets proved) {
    try {
      return with(
          seed, socket -> AddressBook.ask(socket, SeedHandshake.run(socket, proved, random)));
    } catch (IOException e) {
      LOG.debug("no addresses from the seed {}", seed, e);
      return Map.of();
    }
  }

  private <T> T with(NodeAddress seed, SocketTls.Exchange<T> exchange) throws IOException {
    return SocketTls.withPeer(config, null, seed, PATIENCE_MS, exchange);
  }

  private TalkMessage answer(Socket socket, @Nullable SeedHandshake handshake) throws IOException {
    ByteBuf question = GossipCodec.first(new TalkMessage.Seek(self));
    try {
      question.readBytes(socket.getOutputStream(), question.readableBytes());
      DataInputStream in =
          new DataInputStream(
              handshake == null
                  ? socket.getInputStream()
                  : new ByteArrayInputStream(
                      handshake.reply(Integer.BYTES + GossipCodec.MAX_BYTES)));
      int length = in.readInt();
      if (length <= 0 || length > GossipCodec.MAX_BYTES) {
        throw new IOException(NO_NODE);
      }
      byte[] text = new byte[length];
      in.readFully(text);
      return TalkMessage.decode(new String(text, StandardCharsets.UTF_8));
    } catch (EOFException | SocketTimeoutException | IllegalArgumentException e) {
      throw new IOException(NO_NODE, e);
    } finally {
      question.release();
    }
  }

  /// @param addresses of the nodes that are no longer where the map has them
  private ClusterMap own(ClusterMap map, Map<NodeId, NodeAddress> addresses) throws IOException {
    MapNode named = map.node(self);
    if (named == null) {
      throw new IOException("its map has no node " + self);
    }
    NodeAddress address = addresses.getOrDefault(self, named.peerAddress());
    if (!isHere(address)) {
      throw new IOException(
          ("its map has %s at %s, and this node is at port %d of this machine. A new machine at"
                  + " another address needs a new node-id and kv cluster replace-node")
              .formatted(self, address, peerPort()));
    }
    return map;
  }

  private boolean isAtFirstAddress(ClusterMap map) {
    MapNode named = map.node(self);
    try {
      return named != null && isHere(named.peerAddress());
    } catch (IOException e) {
      return false; // its former name may no longer resolve
    }
  }

  private boolean isHere(NodeAddress address) throws IOException {
    return address.port() == peerPort() && isHere(address.host());
  }

  private int peerPort() {
    int announced = config.get(ClusterOptions.CLUSTER_ANNOUNCE_BUS_PORT);
    return announced == 0 ? ClusterOptions.peerPort(config) : announced;
  }

  private boolean isHere(String host) throws IOException {
    if (host.equals(ClusterOptions.announcedHost(config))) {
      return true;
    }
    for (InetAddress address : InetAddress.getAllByName(host)) {
      if (address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null) {
        return true;
      }
    }
    return false;
  }
}
