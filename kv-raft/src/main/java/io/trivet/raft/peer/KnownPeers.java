package io.trivet.raft.peer;

import io.netty.util.NetUtil;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import java.io.IOException;
import java.net.InetAddress;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.crypto.SecretKey;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What a node remembers about its peers across restarts: its own key, theirs, their last good
/// addresses, and whether the old handshake is still accepted. Persistent: never change, never
/// reuse.
///
/// ```
/// cluster CLUSTER
/// key PRIVATE PUBLIC
/// stage STAGE
/// peer NODE PUBLIC        one line for each
/// address HOST IP         one line for each name
/// at NODE HOST:PORT       one line for each node that has moved, this one included
/// removed NODE PUBLIC VERSION   the key of a node that this version of the map no longer had
/// origin FILE VOLUME      of a cluster node's directory
/// duplicate               only if the directory is a copy, or a peer found another process running as this node
/// ```
///
/// Changes take effect at once and are saved in the background. Losing them loses no data: the node
/// proves its password again, as one with an empty disk does.
///
/// Threads: any; one of its own saves.
public final class KnownPeers implements PeerNames.Memory, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(KnownPeers.class);
  private static final int CLOSE_SECONDS = 2;

  /// Where the text is stored.
  public interface Store {
    /// The text; null if none was ever written.
    @Nullable String read() throws IOException;

    /// Replaces the text durably.
    void write(String text) throws IOException;

    /// Records durably, and apart from the text, that the node is not [Stage#UPGRADING], so that
    /// losing the text does not open its port.
    default void markGuarded() throws IOException {}

    /// Of the mark that [#markOrigin] has made; null if there is none.
    default @Nullable Origin origin() throws IOException {
      return null;
    }

    /// Durably makes a mark that cannot be copied.
    default void markOrigin() throws IOException {}
  }

  /// How far a node's cluster or group is on its way to peer version 3.
  public enum Stage {
    /// It has worked with an older version, and older nodes may remain.
    UPGRADING,
    /// The node began empty and does not know yet.
    UNKNOWN,
    /// It has agreed on version 3 or later; final.
    UPGRADED
  }

  private record Peer(String key, SecretKey shared) {}

  private record Removed(String key, long mapVersion) {}

  private final Store store;
  private final String cluster;
  private final NodeKey own;
  private final Map<NodeId, Peer> peers = new ConcurrentHashMap<>();
  private final Map<String, InetAddress> addresses = new ConcurrentHashMap<>();
  private final Map<NodeId, NodeAddress> locations = new ConcurrentHashMap<>();
  private final Map<NodeId, Removed> removed = new ConcurrentHashMap<>();
  private final AtomicBoolean isDuplicate = new AtomicBoolean();
  private final AtomicBoolean isUnsaved = new AtomicBoolean();
  private final ThreadPoolExecutor saver = saver();
  private volatile Stage stage;
  private volatile @Nullable Origin origin;
  private boolean isFailureLogged; // the saver's

  private KnownPeers(Store store, String cluster, NodeKey own, Stage stage) {
    this.store = store;
    this.cluster = cluster;
    this.own = own;
    this.stage = stage;
  }

  /// Reads what the store has about this cluster, or begins with a new key.
  ///
  /// @param cluster one word that identifies the cluster or group
  /// @param initial the stage if the store has none
  public static KnownPeers open(Store store, String cluster, Stage initial, SecureRandom random) {
    try {
      String text = store.read();
      if (text != null && text.startsWith("cluster " + cluster + "\n")) {
        return parse(store, cluster, text.lines().map(line -> line.split(" ", -1)).toList());
      }
    } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
      LOG.warn(
          "peer keys are unreadable; this node makes a new key and authenticates with its password"
              + " again reason={}",
          e.getMessage());
    }
    return new KnownPeers(store, cluster, NodeKey.generate(random), initial);
  }

  private static KnownPeers parse(Store store, String cluster, List<String[]> lines)
      throws GeneralSecurityException, IOException {
    if (lines.size() < 3 || lines.get(1).length != 3 || lines.get(2).length != 2) {
      throw new IllegalArgumentException("the key or the stage is missing");
    }
    NodeKey own = NodeKey.of(lines.get(1)[1], lines.get(1)[2]);
    KnownPeers known = new KnownPeers(store, cluster, own, Stage.valueOf(lines.get(2)[1]));
    for (String[] words : lines) {
      if (words.length == 3 && words[0].equals("peer")) {
        known.peers.put(new NodeId(words[1]), new Peer(words[2], own.sharedWith(words[2])));
      } else if (words.length == 3 && words[0].equals("address")) {
        byte[] address = NetUtil.createByteArrayFromIpAddressString(words[2]);
        known.addresses.put(words[1], InetAddress.getByAddress(words[1], address));
      } else if (words.length == 3 && words[0].equals("at")) {
        known.locations.compute(new NodeId(words[1]), (_, _) -> NodeAddress.parse(words[2]));
      } else if (words.length == 4 && words[0].equals("removed")) {
        known.removed.put(new NodeId(words[1]), new Removed(words[2], Long.parseLong(words[3])));
      } else if (words.length == 3 && words[0].equals("origin")) {
        known.origin = new Origin(words[1], words[2]);
      } else if (words[0].equals("duplicate")) {
        known.isDuplicate.set(true);
      }
    }
    return known;
  }

  /// One save runs and one waits; more would write the same.
  private static ThreadPoolExecutor saver() {
    return new ThreadPoolExecutor(
        0,
        1,
        1,
        TimeUnit.SECONDS,
        new LinkedBlockingQueue<>(1),
        new DefaultThreadFactory("peer-keys", true),
        new ThreadPoolExecutor.DiscardPolicy());
  }

  String cluster() {
    return cluster;
  }

  /// This node's public key.
  String ownKey() {
    return own.publicText();
  }

  /// The public key with which a node last authenticated; null if it never has.
  @Nullable String keyOf(NodeId node) {
    Peer peer = peers.get(node);
    return peer == null ? null : peer.key();
  }

  /// The X25519 secret that this node shares with the owner of a key; cached for known keys.
  SecretKey sharedWith(String key) throws GeneralSecurityException {
    for (Peer peer : peers.values()) {
      if (peer.key().equals(key)) {
        return peer.shared();
      }
    }
    return own.sharedWith(key);
  }

  /// A node has authenticated with this key, which replaces any that it had.
  void trust(NodeId node, String key, SecretKey shared) {
    Peer before = peers.put(node, new Peer(key, shared));
    if (before == null || !before.key().equals(key)) {
      LOG.info("peer key recorded node={} replacesOlder={}", node, before != null);
      isUnsaved.set(true);
    }
    saveSoon(); // also after a save that failed
  }

  /// Whether this directory has ever been accepted by another node. A restored one has not.
  boolean hasPeers() {
    return !peers.isEmpty() || !removed.isEmpty();
  }

  /// The nodes whose keys are known, removed ones included.
  public Set<NodeId> acquaintances() {
    Set<NodeId> nodes = new HashSet<>(peers.keySet());
    nodes.addAll(removed.keySet());
    return nodes;
  }

  /// Forgets where the nodes outside a map were. Their keys then serve only to tell them that they
  /// were removed.
  void retainOnly(Set<NodeId> members, long mapVersion) {
    peers.forEach((node, peer) -> {
      if (!members.contains(node)) {
        removed.put(node, new Removed(peer.key(), mapVersion));
      }
    });
    boolean hadKeys = peers.keySet().retainAll(members);
    saveIf(locations.keySet().retainAll(members) || hadKeys);
  }

  /// Whether the owner of a key was removed after the version of the map that it has.
  boolean wasRemoved(NodeId node, String key, long itsMapVersion) {
    Removed former = removed.get(node);
    return former != null && former.key().equals(key) && itsMapVersion < former.mapVersion();
  }

  /// The address of each node that has moved, as it is now.
  public Map<NodeId, NodeAddress> locations() {
    return Collections.unmodifiableMap(locations);
  }

  /// Records where a node is; null if it is where it was added.
  void locate(NodeId node, @Nullable NodeAddress address) {
    NodeAddress before = address == null ? locations.remove(node) : locations.put(node, address);
    saveIf(!Objects.equals(before, address));
  }

  /// Marks a copied directory as a duplicate, so that it cannot move its node while the original is
  /// down or cut off (ADR 0075). An operator who deletes the mark declares it the original. Blocks
  /// on the disk.
  void checkOrigin() {
    Origin recorded = origin;
    try {
      Origin found = store.origin();
      if (found == null) {
        store.markOrigin();
        origin = store.origin();
        isDuplicate.compareAndSet(recorded != null, false);
      } else {
        origin = found;
        isDuplicate.compareAndSet(false, recorded != null && !found.isSameAs(recorded));
      }
    } catch (IOException e) {
      LOG.warn("cannot tell whether the dir is a copy. Check the disk reason={}", e.toString());
      isDuplicate.compareAndSet(false, recorded != null);
    }
    if (isDuplicate.get()) {
      LOG.warn(
          "the dir is a copy, so the other nodes accept this process only at the node's present"
              + " address. To move the node here, stop the original for good, delete the file"
              + " peers-origin in this dir and restart");
    }
    saveIf(hasPeers() && !Objects.equals(origin, recorded));
  }

  /// Whether the directory is a copy or a peer found another process running as this node, and no
  /// peer has reached this one since.
  boolean isDuplicate() {
    return isDuplicate.get();
  }

  /// See [#isDuplicate].
  void setDuplicate(boolean isSo) {
    saveIf(isDuplicate.getAndSet(isSo) != isSo);
  }

  private void saveIf(boolean isChanged) {
    if (isChanged) {
      isUnsaved.set(true);
      saveSoon();
    }
  }

  @Override
  public @Nullable InetAddress recall(String host) {
    return addresses.get(host);
  }

  @Override
  public void remember(String host, InetAddress address) {
    saveIf(!address.equals(addresses.put(host, address)));
  }

  Stage stage() {
    return stage;
  }

  /// Whether every connection must begin with the handshake.
  public boolean isUpgraded() {
    return stage == Stage.UPGRADED;
  }

  /// Moves on to [Stage#UPGRADED].
  void upgraded() {
    stage = Stage.UPGRADED;
    isUnsaved.set(true);
    saveSoon();
  }

  /// Saves the stage of a node that began empty. Without it, the Raft directory that the node is
  /// about to create would look like one of an older release at its next start, and open the port.
  void recordIfUnknown() {
    if (stage == Stage.UNKNOWN) {
      isUnsaved.set(true);
      saveSoon();
    }
  }

  private void saveSoon() {
    if (isUnsaved.get()) {
      saver.execute(this::save);
    }
  }

  private void save() {
    try {
      if (isUnsaved.getAndSet(false)) {
        if (stage != Stage.UPGRADING) {
          store.markGuarded();
        }
        store.write(text());
        isFailureLogged = false;
      }
    } catch (IOException e) {
      isUnsaved.set(true);
      if (!isFailureLogged) {
        isFailureLogged = true;
        LOG.warn(
            "peer keys are not saved; after a restart this node needs the current password to"
                + " rejoin. Check the disk reason={}",
            e.toString());
      }
    }
  }

  private String text() {
    StringBuilder text = new StringBuilder();
    text.append("cluster %s\n".formatted(cluster));
    text.append("key %s %s\n".formatted(own.privateText(), own.publicText()));
    text.append("stage %s\n".formatted(stage));
    new TreeMap<>(peers).forEach((id, peer) -> text.append("peer %s %s\n".formatted(id, peer.key)));
    new TreeMap<>(addresses)
        .forEach((host, ip) ->
            text.append("address %s %s\n".formatted(host, NetUtil.toAddressString(ip))));
    new TreeMap<>(locations).forEach((id, at) -> text.append("at %s %s\n".formatted(id, at)));
    new TreeMap<>(removed)
        .forEach(
            (id, it) -> text.append("removed " + id + " " + it.key + " " + it.mapVersion + "\n"));
    Origin here = origin;
    if (here != null) {
      text.append("origin %s %s\n".formatted(here.file(), here.volume()));
    }
    return text.append(isDuplicate.get() ? "duplicate\n" : "").toString();
  }

  /// Waits, for a bounded time, until what has changed is saved.
  @Override
  public void close() {
    saveSoon();
    saver.shutdown();
    try {
      boolean _ = saver.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
