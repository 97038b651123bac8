package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;

/// How the requests of a client get to who executes them.
interface SimWay {
  void send(SimRequest request);

  /// The last request was refused, or nobody answered it: the next one goes elsewhere.
  void turn();

  /// To the copy that answered last, or to the next one.
  static SimWay straight(SimulatedGroup group) {
    return new SimWay() {
      private int copy = group.world.random.nextInt(group.copies().size());

      @Override
      public void send(SimRequest request) {
        SimServer server = group.copy(copy).server();
        if (server == null) {
          request.refused();
        } else {
          server.laterOnLoop(group.world.delayNs(MS, 20 * MS), () -> server.execute(request));
        }
      }

      @Override
      public void turn() {
        copy = (copy + 1) % group.copies().size();
      }
    };
  }
}
