package io.trivet.server.net;

import io.netty.channel.EventLoop;
import io.trivet.server.commit.ReplyGate;
import io.trivet.server.dispatch.Dispatcher;
import io.trivet.server.session.Traffic;
import io.trivet.server.thread.RootTask;
import io.trivet.storage.log.LogFailedException;
import java.util.ArrayList;
import java.util.List;

/// What one event loop has for all its connections, and the end of its turn.
///
/// A turn is what the loop reads in one go from all sockets that are ready. Connections that were
/// touched are noted; when all have been read, the log is written once and their replies are
/// released together. Where very many are ready, that is done for some of them at a time.
///
/// Threads: the event loop's.
final class CommandLoop {

  /// So many share a write of the log well enough, and their replies are still in the processor's
  /// cache when they are sent.
  static final int MOST_CONNECTIONS = 64;

  private final EventLoop eventLoop;
  private final Dispatcher dispatcher;
  private final ReplyGate gate;
  private final BatchEnd batchEnd;
  private final Arrivals arrivals = new Arrivals();
  private final Runnable turnEnd = RootTask.of(this::endTurn);
  private List<Connection> touched = new ArrayList<>();
  private List<Connection> ending = new ArrayList<>();
  private long turnBeganNs;

  /// On the node port: the loops of the members that have executed commands in this turn.
  private List<CommandLoop> used = new ArrayList<>();

  private List<CommandLoop> usedByEnding = new ArrayList<>();

  CommandLoop(EventLoop eventLoop, Dispatcher dispatcher, ReplyGate gate, BatchEnd batchEnd) {
    this.eventLoop = eventLoop;
    this.dispatcher = dispatcher;
    this.gate = gate;
    this.batchEnd = batchEnd;
  }

  EventLoop eventLoop() {
    return eventLoop;
  }

  Dispatcher dispatcher() {
    return dispatcher;
  }

  ReplyGate gate() {
    return gate;
  }

  Arrivals arrivals() {
    return arrivals;
  }

  /// A connection has replies that are to be released at the end of this turn.
  void touch(Connection connection) {
    if (touched.isEmpty()) {
      turnBeganNs = dispatcher.clock().monotonicNs();
      dispatcher.beginBatch();
      eventLoop.execute(turnEnd);
    }
    touched.add(connection);
  }

  /// A connection that was touched is about to execute commands on another member. The turn then
  /// ends with a write of that member's log too.
  void use(CommandLoop member) {
    if (!equals(member) && !used.contains(member)) {
      used.add(member);
      member.dispatcher.beginBatch();
    }
  }

  /// Ends the turn if it has taken enough connections; never from within a command.
  void endLongTurn() {
    if (touched.size() >= MOST_CONNECTIONS && ending.isEmpty()) {
      turnEnd.run(); // what it throws is no fault of the connection that is being read
    }
  }

  private void endTurn() {
    if (touched.isEmpty()) {
      return; // it has ended early
    }
    arrivals.execute();
    long beganNs = turnBeganNs; // the next may begin before this has ended
    Traffic traffic = touched.getFirst().session().traffic();
    List<Connection> all = touched;
    touched = ending;
    ending = all;
    List<CommandLoop> members = used;
    used = usedByEnding;
    usedByEnding = members;
    try {
      batchEnd.run();
      for (int i = 0; i < members.size(); i++) {
        members.get(i).batchEnd.run();
      }
    } catch (LogFailedException e) {
      all.forEach(Connection::abort); // nothing that was held may be acknowledged any more (I19)
      all.clear();
      members.clear();
      return;
    }
    long nowNs = dispatcher.clock().monotonicNs();
    for (Connection connection : all) {
      connection.endTurn(nowNs);
    }
    all.clear();
    gate.release();
    for (int i = 0; i < members.size(); i++) {
      members.get(i).gate.release();
    }
    members.clear();
    traffic.turned(dispatcher.clock().monotonicNs() - beganNs);
  }
}
