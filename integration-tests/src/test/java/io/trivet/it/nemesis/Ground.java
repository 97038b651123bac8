package io.trivet.it.nemesis;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

/// Where the processes of a run stand: addresses, and the network between them.
///
/// Members have the numbers 1 to n; 0 is the place of all clients. Threads: the test thread, but
/// for [#enterAsClient()].
public sealed interface Ground extends AutoCloseable permits LoopbackGround, NamespaceGround {
  /// The number of the clients' place.
  int CLIENTS = 0;

  int members();

  /// The number of one more place, which no member has. Only a ground with links has it.
  default int spare() {
    return members() + 1;
  }

  /// A member's name in a [HostsFile].
  default String hostName(int member) {
    return "n" + member + ".test";
  }

  /// Where a member serves clients.
  InetSocketAddress client(int member);

  /// Where a member serves the clients of a shard: so many ports above its own.
  default InetSocketAddress client(int member, int portOffset) {
    InetSocketAddress own = client(member);
    return new InetSocketAddress(own.getAddress(), own.getPort() + portOffset);
  }

  /// Where a member talks to the others.
  InetSocketAddress peer(int member);

  /// Where a member says whether it is ready.
  InetSocketAddress metrics(int member);

  /// The words that run a command at a member's place.
  List<String> at(int member, List<String> command);

  /// Moves the calling thread to a place, for good: its sockets begin there.
  void enter(int place);

  /// The same for the clients' place.
  default void enterAsClient() {
    enter(CLIENTS);
  }

  /// Does something at the clients' place, in a thread of its own, and waits for its end.
  ///
  /// @throws IOException if the task threw one
  default void asClient(ClientTask task) throws IOException, InterruptedException {
    asMember(CLIENTS, task);
  }

  /// The same at a member's place.
  default void asMember(int place, ClientTask task) throws IOException, InterruptedException {
    AtomicReference<IOException> failure = new AtomicReference<>();
    Thread thread =
        Thread.ofPlatform()
            .name("as-client")
            .start(() -> {
              enter(place);
              try {
                task.run();
              } catch (IOException e) {
                failure.set(e);
              }
            });
    thread.join();
    IOException thrown = failure.get();
    if (thrown != null) {
      throw thrown;
    }
  }

  /// What is done at a place.
  @FunctionalInterface
  interface ClientTask {
    void run() throws IOException;
  }

  /// The usual round trip between members of different sites; 0 if there is only one site.
  default int roundTripMs() {
    return 0;
  }

  /// Whether links can be cut here.
  boolean hasLinks();

  /// Drops from now on all that the first sends to the second; the other direction stays.
  void cut(int from, int to);

  /// Drops from now on all that anybody sends to the ports on which a member serves clients.
  void cutClients(int member);

  /// For a moment, answers every packet to a member's peer port with a reset.
  void resetPeers(int member);

  /// Undoes all cuts.
  void heal();

  @Override
  void close();
}
