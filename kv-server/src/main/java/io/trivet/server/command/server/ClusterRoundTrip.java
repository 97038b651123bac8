package io.trivet.server.command.server;

import static io.trivet.server.command.Arguments.bytes;
import static io.trivet.server.command.Arguments.repeated;

import io.trivet.raft.NodeAddress;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapNode;
import io.trivet.server.command.Answer;
import io.trivet.server.command.Call;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.Repeated;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.view.ClusterAccess;
import io.trivet.server.view.ClusterFacts;
import io.trivet.server.view.SessionAccess;
import io.trivet.storage.time.Clock;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// CLUSTER ROUND-TRIP: measures how far away other nodes are (ADR 0182).
///
/// It times TCP connects and sends nothing. A refusal takes one round trip too, so it works before
/// the peer ports are open.
final class ClusterRoundTrip {
  private static final Repeated ADDRESSES = repeated("address", bytes("address")).optional();
  private static final int MAX_ADDRESSES = 256;
  private static final int SAMPLES = 3;
  private static final int TIMEOUT_MS = 900;
  private static final long NO_ANSWER = -1;

  private ClusterRoundTrip() {}

  static CommandSpec spec() {
    return Cluster.request(
            "ROUND-TRIP",
            "Measures the longest round trip to the given peer addresses, or to the other nodes, in milliseconds.")
        .arguments(ADDRESSES)
        .workingHandler(ClusterRoundTrip::start, Cluster::notInMulti);
  }

  private static @Nullable Reply start(Call call, SessionAccess session, Answer answer) {
    ClusterAccess cluster = Cluster.cluster(session.server());
    List<NodeAddress> given = new ArrayList<>();
    for (Bytes argument : call.all(ADDRESSES)) {
      NodeAddress address = NodeAddress.parse(argument.toString());
      if (address == null || given.size() == MAX_ADDRESSES) {
        throw new CommandError(ErrorText.BAD_ROUND_TRIP_ADDRESSES, MAX_ADDRESSES);
      }
      given.add(address);
    }
    List<NodeAddress> targets = given.isEmpty() ? reachable(cluster) : given;
    Clock clock = session.server().clock();
    session.server().background().execute(() -> answer.give(longest(targets, clock)));
    return null;
  }

  private static List<NodeAddress> reachable(ClusterAccess cluster) {
    ClusterFacts facts = cluster.facts();
    ClusterMap map = facts.map();
    return map == null
        ? List.of()
        : map.nodes().stream()
            .filter(node -> !node.id().equals(cluster.self()) && facts.isHeard(node.id()))
            .map(MapNode::peerAddress)
            .toList();
  }

  /// Nil if no address answers.
  private static Reply longest(List<NodeAddress> targets, Clock clock) {
    List<Future<Long>> results;
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      results =
          targets.stream().map(target -> threads.submit(() -> shortestMs(target, clock))).toList();
    }
    long ms = results.stream().mapToLong(Future::resultNow).max().orElse(NO_ANSWER);
    return ms == NO_ANSWER ? Reply.absent() : Reply.integer(ms);
  }

  /// The other samples include pauses of this process.
  private static long shortestMs(NodeAddress target, Clock clock) {
    InetSocketAddress address = new InetSocketAddress(target.host(), target.port());
    long shortestNs = Long.MAX_VALUE;
    for (int i = 0; i < SAMPLES; i++) {
      long startNs = clock.monotonicNs();
      if (answers(address)) {
        shortestNs = Math.min(shortestNs, clock.monotonicNs() - startNs);
      }
    }
    return shortestNs == Long.MAX_VALUE ? NO_ANSWER : TimeUnit.NANOSECONDS.toMillis(shortestNs);
  }

  private static boolean answers(InetSocketAddress address) {
    try (Socket socket = new Socket()) {
      socket.connect(address, TIMEOUT_MS);
      return true;
    } catch (IOException e) {
      return e instanceof ConnectException;
    }
  }
}
