package io.trivet.server.crossshard.strategy;

import io.trivet.server.node.NodeClient;
import io.trivet.server.node.NodeFixture;
import io.trivet.server.resp.Request;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Searches for an order in which one server gives the replies of concurrent EVALs.
///
/// Scripts with the same first key, which they write, keep the order of their replies. Others need
/// not: a shard that was only read releases its keys before the commit.
final class SerialOrder {
  private static final int FIRST_KEY = 3;

  private final NodeFixture single;
  private final NodeClient client;
  private final List<Request> history = new ArrayList<>();
  private final Set<List<?>> deadEnds = new HashSet<>();

  record Answered(Request request, String reply) {}

  SerialOrder(NodeFixture single) {
    this.single = single;
    this.client = single.connect();
    replayHistory();
  }

  /// Appends scripts, given in the order of their replies. False if no order leads to that data.
  boolean extend(List<Answered> scripts, List<String> data) {
    deadEnds.clear();
    return search(scripts, Set.copyOf(data));
  }

  private boolean search(List<Answered> scripts, Set<String> data) {
    if (scripts.isEmpty()) {
      return Set.copyOf(single.contents()).equals(data);
    }
    if (!deadEnds.isEmpty() && deadEnds.contains(List.of(scripts, single.contents()))) {
      return false;
    }
    Set<Bytes> firstKeys = new HashSet<>();
    for (int i = 0; i < scripts.size(); i++) {
      List<Answered> rest = new ArrayList<>(scripts);
      Answered next = rest.remove(i);
      if (firstKeys.add(next.request.word(FIRST_KEY))) {
        history.add(next.request);
        client.send(next.request);
        if (client.take().equals(next.reply) && search(rest, data)) {
          return true;
        }
        history.removeLast();
        replayHistory();
      }
    }
    deadEnds.add(List.of(scripts, single.contents()));
    return false;
  }

  private void replayHistory() {
    client.ask("FLUSHALL");
    history.forEach(client::send);
    client.take();
  }
}
