package io.trivet.server.node;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MalformedMapException;
import io.trivet.raft.map.MapNode;
import io.trivet.raft.map.MapText;
import io.trivet.raft.peer.PeerRefusal;
import io.trivet.raft.peer.PeerRefusedException;
import io.trivet.server.cluster.ClusterTable;
import io.trivet.server.cluster.MapUsers;
import io.trivet.server.cluster.OfferPort;
import io.trivet.server.cluster.Seeds;
import io.trivet.server.cluster.leader.Capacity;
import io.trivet.server.cluster.leader.NodeOffer;
import io.trivet.server.config.ClusterOptions;
import io.trivet.server.config.Config;
import io.trivet.server.config.DurabilityOptions;
import io.trivet.server.config.GroupOptions;
import io.trivet.server.config.SecurityOptions;
import io.trivet.server.config.SharedOptions;
import io.trivet.server.member.Node;
import io.trivet.server.member.NodeFacts;
import io.trivet.server.member.Settings;
import io.trivet.server.thread.RootTask;
import io.trivet.server.tls.SocketTls;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The new node's side of `add-node` and `replace-node` (ADR 0070): it checks itself against the
/// cluster's map, makes an offer, and then asks that cluster for a map that lists it. So it joins
/// even if the operator's command is interrupted.
///
/// Threads: any.
final class Joining implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Joining.class);
  private static final int ASK_MS = 500;

  /// After so many questions the operator has probably given up, and it asks less often.
  private static final int EAGER_QUESTIONS = 120;

  private static final int LATE_ASK_MS = 10_000;

  /// Of the map's nodes, and of the seeds.
  private static final int MOST_CONTACTS = 3;

  private final Node node;
  private final Config config;
  private final ClusterTable table;
  private final NodeAddresses addresses;
  private final NodeMap maps;
  private final Seeds seeds;
  private final String token = NodeFacts.newRunId(new SecureRandom());
  private final ScheduledExecutorService asking =
      Executors.newSingleThreadScheduledExecutor(Server.THREADS.daemons("join"));

  @GuardedBy("this")
  private @Nullable OfferPort port;

  /// Counts the confirmed offers; only the last one is pursued.
  @GuardedBy("this")
  private int attempt;

  Joining(Node node, Config config, ClusterTable table, NodeAddresses addresses, NodeMap maps) {
    this.node = node;
    this.config = config;
    this.table = table;
    this.addresses = addresses;
    this.maps = maps;
    this.seeds = new Seeds(config, NodeSecrets.of(config, node.access()), new SecureRandom());
  }

  /// See [io.trivet.server.view.ClusterChanges#join].
  NodeOffer offer(String host, String text, boolean isDryRun, Capacity capacity)
      throws IOException {
    ClusterMap map = decode(text);
    ClusterMap present = table.facts().map();
    MapNode own = present == null ? null : present.node(table.self());
    if (present != null && own != null) {
      if (!present.clusterId().equals(map.clusterId())) {
        throw new IOException(
            "%s is a node of the cluster %s. Start it with an empty dir"
                .formatted(table.self(), present.clusterId()));
      }
      return offer(map, own.client(), own.peerAddress(), capacity);
    }
    NodeAddress peer = addresses.peerAt(host);
    requireFit(map, peer);
    NodeOffer offer = offer(map, addresses.clients(peer), peer, capacity);
    if (map.peerVersion() >= PeerVersions.WITH_ROSTER) { // else the cluster names its lagging node
      await(offer, contact(map, peer), isDryRun);
    }
    return offer;
  }

  private static ClusterMap decode(String text) throws IOException {
    try {
      return MapText.decode(text);
    } catch (MalformedMapException e) {
      throw new IOException("this node cannot read the map: " + e.getMessage(), e);
    }
  }

  private NodeOffer offer(ClusterMap map, NodeAddress client, NodeAddress peer, Capacity capacity) {
    boolean keepsOwnUsers = !map.settings().containsKey(MapUsers.SETTING);
    boolean hasPassword =
        keepsOwnUsers
            ? node.access().isLoginRequired()
            : !config.get(SecurityOptions.REQUIREPASS).isEmpty();
    return new NodeOffer(
        table.self(),
        map.clusterId(),
        client,
        peer,
        token,
        hasPassword,
        capacity,
        config.get(ClusterOptions.ZONE));
  }

  private void requireFit(ClusterMap map, NodeAddress peer) throws IOException {
    if (map.node(table.self()) == null) { // else it only gets back a map that it has lost
      requireEmpty();
    }
    require(GroupOptions.peerVersions(config).exclusion("the cluster", map.peerVersion()));
    require(SharedOptions.refusal(map.settings()));
    require(ClusterOptions.lackOfPorts(config, 0, 0));
    SocketTls.requireOwn(config, table.self(), peer.host());
  }

  private void requireEmpty() throws IOException {
    MembershipFiles.requireNoLeftovers(config.get(DurabilityOptions.DIR), table.self().toString());
  }

  private static void require(@Nullable String objection) throws IOException {
    if (objection != null) {
      throw new IOException(objection);
    }
  }

  /// Authenticates to some nodes at once.
  ///
  /// @return the peer addresses of those that answered
  private List<NodeAddress> contact(ClusterMap map, NodeAddress own) throws IOException {
    Map<NodeAddress, CompletableFuture<Optional<IOException>>> greetings = new LinkedHashMap<>();
    for (NodeAddress peer : contacts(map, own)) {
      greetings.put(
          peer,
          CompletableFuture.supplyAsync(
              () -> greet(peer), work -> Server.startThread("join-contact", work)));
    }
    List<NodeAddress> reached = new ArrayList<>();
    StringBuilder failures = new StringBuilder();
    boolean lacksPassword = false;
    for (var greeting : greetings.entrySet()) {
      IOException failure = greeting.getValue().join().orElse(null);
      if (failure == null) {
        reached.add(greeting.getKey());
      } else {
        failures.append("; ").append(greeting.getKey()).append(": ").append(failure.getMessage());
        lacksPassword |=
            failure instanceof PeerRefusedException refused
                && refused.refusal() == PeerRefusal.PASSWORD;
      }
    }
    if (!reached.isEmpty()) {
      return reached;
    }
    throw new IOException(
        lacksPassword
            ? table.self()
                + " and the cluster have no password in common. Start it with the cluster's"
                + " requirepass, or with one of its ACL administrators"
            : table.self()
                + " cannot reach the cluster's peer ports. Check the firewall, or name one in its"
                + " cluster-seeds"
                + failures);
  }

  /// The map has the peer address with which a node was added, and its present client address. So a
  /// node that has moved is probably at its client host, and else only the seeds lead to it.
  private List<NodeAddress> contacts(ClusterMap map, NodeAddress own) {
    Stream<NodeAddress> ofMap =
        map.nodes().stream()
            .filter(each -> !each.peerAddress().equals(own))
            .sorted(Comparator.comparing(each -> !map.runsKeeper(each.id())))
            .limit(MOST_CONTACTS)
            .flatMap(each ->
                Stream.of(
                    each.peerAddress(),
                    new NodeAddress(each.client().host(), each.peerAddress().port())));
    return Stream.concat(ofMap, ClusterOptions.seeds(config).stream().limit(MOST_CONTACTS))
        .filter(address -> !address.equals(own))
        .distinct()
        .toList();
  }

  private Optional<IOException> greet(NodeAddress peer) {
    try {
      seeds.greet(peer);
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(e);
    }
  }

  private synchronized void await(NodeOffer offer, List<NodeAddress> peers, boolean isDryRun)
      throws IOException {
    if (asking.isShutdown()) {
      throw new IOException(table.self() + " has just got a map, or is stopping");
    }
    if (port == null) {
      port =
          OfferPort.open(
              config,
              Settings.peerAddresses(config, addresses.boundPeerPort()),
              token,
              Server.THREADS.daemons("offer"));
    }
    if (!isDryRun) {
      LOG.info("waiting to be added cluster={} address={}", offer.clusterId(), offer.peer());
      askLater(offer, peers, ++attempt, 0);
    }
  }

  private synchronized void askLater(
      NodeOffer offer, List<NodeAddress> peers, int ofAttempt, int asked) {
    if (ofAttempt == attempt && !asking.isShutdown()) {
      Runnable question =
          () -> {
            ask(offer, peers.get(asked % peers.size()));
            askLater(offer, peers, ofAttempt, asked + 1);
          };
      int delayMs = asked < EAGER_QUESTIONS ? ASK_MS : LATE_ASK_MS;
      var _ = asking.schedule(RootTask.of(question), delayMs, TimeUnit.MILLISECONDS);
    }
  }

  private void ask(NodeOffer offer, NodeAddress peer) {
    try {
      ClusterMap map = seeds.mapOf(peer);
      MapNode listed = map.node(offer.id());
      if (map.clusterId().equals(offer.clusterId())
          && listed != null
          && listed.peerAddress().equals(offer.peer())) {
        String refusal = maps.adopt(map, seeds.moved());
        if (refusal != null) {
          LOG.error("this node was added, but cannot use the cluster map reason={}", refusal);
        }
      }
    } catch (IOException | MalformedMapException e) {
      LOG.debug("not added yet peer={} reason={}", peer, e.getMessage());
    }
  }

  /// The node has a map, or stops. Returns when the peer port is free.
  @Override
  public synchronized void close() {
    asking.shutdown();
    if (port != null) {
      port.close();
      port = null;
    }
  }
}
