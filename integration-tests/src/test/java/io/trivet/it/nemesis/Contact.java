package io.trivet.it.nemesis;

import io.trivet.it.wire.Wire;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A client's way to a shard, or to all: the member it is at, and its connection there.
///
/// It stays with a member while that answers. After a refusal, a closed connection or a silence it
/// goes to the member that MOVED named, or to the next.
///
/// Threads: the client's.
final class Contact {
  private static final int CONNECT_MS = 250;

  private final Ground ground;
  private final Target target;
  private final int shard;
  private final int patienceMs;
  private int member;
  private int portOffset;
  private @Nullable Wire wire;

  /// @param shard whose ports it uses; 0 for the members' own
  /// @param lane the number of its client, which chooses the member at which it begins
  /// @param patienceMs how long it waits for a reply
  Contact(Ground ground, Target target, int shard, int lane, int patienceMs) {
    this.ground = ground;
    this.target = target;
    this.shard = shard;
    this.patienceMs = patienceMs;
    goTo(target.hosts(shard), lane);
  }

  /// The number of the member it is at.
  int member() {
    return member;
  }

  /// Whether there is a connection, or one could be made now.
  boolean isConnected() {
    if (wire == null) {
      try {
        InetSocketAddress address = ground.client(member, portOffset);
        wire = Wire.connect(address, CONNECT_MS, patienceMs).login(target.password());
      } catch (IOException e) {
        leave(null);
      }
    }
    return wire != null;
  }

  /// The connection.
  ///
  /// @throws IOException if there is none
  Wire wire() throws IOException {
    if (wire == null) {
      throw new IOException("not connected");
    }
    return wire;
  }

  /// Goes to another member.
  ///
  /// @param refusal what the one before answered, if it did
  void leave(@Nullable String refusal) {
    disconnect();
    if (refusal == null || !refusal.startsWith("MOVED ") || !follow(refusal)) {
      List<Integer> hosts = target.hosts(shard);
      goTo(hosts, hosts.indexOf(member) + 1);
    }
  }

  private void goTo(List<Integer> hosts, int index) {
    member = hosts.isEmpty() ? 1 : hosts.get(index % hosts.size());
    portOffset = target.portOffset(member, shard);
  }

  /// A client of a shard's ports goes to any port that it is told, as the slots may be another
  /// shard's. Says whether the address is one for this contact.
  private boolean follow(String moved) {
    int colon = moved.lastIndexOf(':');
    String host = moved.substring(moved.lastIndexOf(' ') + 1, colon);
    int port = Integer.parseInt(moved.substring(colon + 1));
    for (int number = 1; number <= ground.members(); number++) {
      InetSocketAddress own = ground.client(number);
      boolean isHost = host.equals(own.getHostString()) || host.equals(ground.hostName(number));
      if (isHost && (shard == 0) == (port == own.getPort())) {
        member = number;
        portOffset = port - own.getPort();
        return true;
      }
    }
    return false;
  }

  void disconnect() {
    if (wire != null) {
      try {
        wire.close();
      } catch (IOException closedAnyway) {
        // nothing depends on it
      }
      wire = null;
    }
  }
}
