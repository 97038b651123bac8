package io.trivet.server.crossshard.call;

import io.trivet.server.crossshard.strategy.HomeScripts;
import io.trivet.server.node.NodeFixture;
import io.trivet.server.session.Session;

/// The real [HomeScripts], for the tests of other packages.
public final class LuaHomeScripts {
  private LuaHomeScripts() {}

  /// Those of one request of a new client.
  public static HomeScripts of(NodeFixture node) {
    return new CrossShardScripts(node.services(), node.connect().session(), 1, node.loop());
  }

  /// The session of that client.
  public static Session sessionOf(HomeScripts scripts) {
    return ((CrossShardScripts) scripts).session;
  }
}
