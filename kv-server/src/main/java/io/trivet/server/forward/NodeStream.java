package io.trivet.server.forward;

import io.trivet.raft.NodeId;
import io.trivet.server.resp.Request;
import io.trivet.server.resp.RequestEncoder;
import io.trivet.server.resp.RespEncoder;
import io.trivet.server.thread.BufferShortage;
import java.util.function.Consumer;

/// One connection to another node, for which that node keeps state. It is not reopened: whoever
/// needs it opens a new one, and builds the state again.
///
/// Threads: the event loop.
final class NodeStream implements Lane.Owner {
  private final LaneLoop loop;
  private final Lane lane;
  private final Consumer<String> pushes;
  private final Runnable ended;

  /// @param pushes given each push, as [Lane.Owner#pushed] is
  /// @param ended runs once, when the connection is lost or closed
  NodeStream(LaneLoop loop, NodeId node, Consumer<String> pushes, Runnable ended) {
    this.loop = loop;
    this.lane = new Lane(loop, new Target.Node(node), RespEncoder.RESP2, this);
    this.pushes = pushes;
    this.ended = ended;
  }

  /// Sends a request. The connection is closed unless the reply begins as expected.
  ///
  /// @param confirmed runs after that reply
  void ask(Request request, String expected, Runnable confirmed) {
    int mostBytes = RequestEncoder.mostBytes(request);
    Question question =
        new Question(
            loop,
            this,
            false,
            reply -> {
              boolean isExpected = reply.startsWith(expected);
              reply.release();
              if (isExpected) {
                confirmed.run();
              } else {
                loop.execute(this::close); // the lane may be going through its requests
              }
            });
    try {
      Parcel parcel = new Parcel(question, loop.deadlineNs());
      lane.begin(parcel, mostBytes);
      parcel.add(request, mostBytes, false);
    } catch (OutOfMemoryError e) {
      BufferShortage.require(e);
      close();
    }
  }

  void close() {
    if (!lane.isClosed()) {
      lane.close();
      ended.run();
    }
  }

  @Override
  public void pushed(String push) {
    pushes.accept(push);
  }

  @Override
  public void interrupted(Lane interrupted) {
    close();
  }

  @Override
  public void obsolete(Lane obsolete) {
    close();
  }
}
