package io.trivet.server.failover;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.trivet.raft.agent.SimWorld;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A client of a simulated node port that sends any commands, one at a time. They are not part of
/// the checked history, so its test checks the replies.
final class SimCommandClient implements SimSocket {
  private final SimMachines machines;
  private final SimChannel channel = new SimChannel();
  private final SimReplies replies = new SimReplies();
  private @Nullable Consumer<Object> receiver;

  SimCommandClient(SimMachines machines, SimMachine node) {
    this.machines = machines;
    Objects.requireNonNull(machines.network.listenerAt(SimulatedCluster.nodePort(node)))
        .accept(channel, this);
  }

  /// Sends a command whose arguments are separated by spaces; see [SimReplies#next] for its reply.
  void ask(String line, Consumer<Object> replied) {
    StringBuilder out = new StringBuilder();
    SimRequest.encode(out, line.split(" ", -1));
    receiver = replied;
    machines.world.after(
        machines.world.between(0, SimWorld.MS),
        () -> channel.receive(out.toString().getBytes(US_ASCII)));
  }

  /// Whether its last command has been answered.
  boolean isIdle() {
    return receiver == null;
  }

  @Override
  public void send(byte[] bytes) {
    replies.add(bytes);
    try {
      Object reply = replies.next();
      if (reply != null) {
        Consumer<Object> replied = Objects.requireNonNull(receiver);
        receiver = null;
        replied.accept(reply);
      }
    } catch (RuntimeException | Error e) {
      machines.thrown(e); // Netty would take it for a failed write
    }
  }

  @Override
  public void close() {}

  @Override
  public int bytesPerSecond() {
    return 0;
  }
}
