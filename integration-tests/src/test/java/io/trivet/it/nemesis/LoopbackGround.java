package io.trivet.it.nemesis;

import io.trivet.raft.peer.FreePort;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.stream.IntStream;

/// All on the loopback of this machine: needs no rights, and has no links to cut.
public final class LoopbackGround implements Ground {
  private static final int PORTS_EACH = 3;

  private final int members;
  private final List<Integer> ports;

  /// @param members each with a port for clients, one for the other members and one for metrics
  public LoopbackGround(int members) {
    this.members = members;
    this.ports =
        IntStream.generate(FreePort::any).limit((long) members * PORTS_EACH).boxed().toList();
  }

  @Override
  public int members() {
    return members;
  }

  @Override
  public InetSocketAddress client(int member) {
    return address(ports.get(member - 1));
  }

  @Override
  public InetSocketAddress peer(int member) {
    return address(ports.get(members + member - 1));
  }

  @Override
  public InetSocketAddress metrics(int member) {
    return address(ports.get(2 * members + member - 1));
  }

  @Override
  public List<String> at(int member, List<String> command) {
    return command;
  }

  @Override
  public void enter(int place) {}

  @Override
  public boolean hasLinks() {
    return false;
  }

  @Override
  public void cut(int from, int to) {
    throw new UnsupportedOperationException("no link on the loopback can be cut");
  }

  @Override
  public void resetPeers(int member) {
    throw new UnsupportedOperationException("the loopback has no firewall of its own");
  }

  @Override
  public void cutClients(int member) {
    throw new UnsupportedOperationException("no port on the loopback can be closed to others");
  }

  @Override
  public void heal() {}

  @Override
  public void close() {}

  private static InetSocketAddress address(int port) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }
}
