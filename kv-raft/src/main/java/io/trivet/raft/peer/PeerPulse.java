package io.trivet.raft.peer;

import io.trivet.raft.NodeAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;

/// Which other nodes are there at this moment, if somebody listens for their beats.
///
/// The Raft members of a node go by it, each in another group: so a group at rest need not find out
/// for itself, several times a second.
///
/// Threads: any.
public final class PeerPulse {
  private final Map<NodeAddress, State> states = new ConcurrentHashMap<>();
  private final List<Runnable> watchers = new CopyOnWriteArrayList<>();
  private final RoundTrip roundTrip;
  private volatile boolean isKept;
  private volatile Set<NodeAddress> warning = Set.of();
  private volatile boolean isSelfWarning;
  private volatile Function<NodeAddress, Contact> contacts = _ -> Contact.MUTUAL;

  /// For a local network.
  public PeerPulse() {
    this(new RoundTrip());
  }

  public PeerPulse(RoundTrip roundTrip) {
    this.roundTrip = roundTrip;
  }

  /// How far away the other nodes may be.
  public RoundTrip roundTrip() {
    return roundTrip;
  }

  /// Somebody listens from now on.
  public void keep() {
    isKept = true;
  }

  /// Whether somebody listens.
  public boolean isKept() {
    return isKept;
  }

  /// What is known of the node with this peer port.
  public State of(NodeAddress node) {
    return states.getOrDefault(node, State.UNKNOWN);
  }

  /// This is known of a node from now on.
  public void set(NodeAddress node, State state) {
    if (states.put(node, state) != state) {
      watchers.forEach(Runnable::run);
    }
  }

  /// Whether the node beats, and it or this one warns of long pauses. Either can break a
  /// connection.
  public boolean mayPause(NodeAddress node) {
    return (isSelfWarning || warning.contains(node)) && of(node) == State.BEATS;
  }

  /// Exactly these other nodes, and perhaps this one, warn of pauses from now on.
  public void warning(Set<NodeAddress> nodes, boolean includesSelf) {
    isSelfWarning = includesSelf;
    warning = Set.copyOf(nodes);
  }

  /// Over whose connections this one and the node with this peer port speak.
  public Contact contact(NodeAddress node) {
    return contacts.apply(node);
  }

  /// Somebody knows of the connections, and tells from now on; must not block.
  public void contacts(Function<NodeAddress, Contact> known) {
    contacts = known;
  }

  /// Has it told when something is known anew, until [#unwatch]; it must not block.
  public void watch(Runnable watcher) {
    watchers.add(watcher);
  }

  /// Ends what [#watch] began.
  public void unwatch(Runnable watcher) {
    watchers.remove(watcher);
  }

  /// Between this node and another one. What one asks goes over a connection that it made.
  public enum Contact {
    NONE,
    /// This one reaches the other, and is not reached by it.
    ONE_WAY,
    /// The other one reaches this one.
    MUTUAL
  }

  /// Of another node.
  public enum State {
    /// It was never heard.
    UNKNOWN,
    BEATS,
    /// It was heard, and is silent now.
    GONE
  }
}
