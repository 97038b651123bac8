package io.trivet.cli.importing;

import io.trivet.cli.ingest.Words;
import io.trivet.cli.resp.RespValue;
import io.trivet.cli.resp.ServerAddress;
import java.io.IOException;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// A primary of a Redis Cluster.
///
/// @param id empty if the cluster is too old to name it
record SlotOwner(ServerAddress address, String id, BitSet slots) {

  /// Those in a reply to CLUSTER SLOTS, in the order of their slots.
  ///
  /// @param askedHost stands for a host that is not named
  static List<SlotOwner> of(RespValue reply, String askedHost) throws IOException {
    Map<String, SlotOwner> owners = new HashMap<>();
    for (RespValue item : Words.items(reply)) {
      List<RespValue> range = Words.items(item);
      List<RespValue> primary = Words.items(range.get(2));
      String host = primary.get(0) instanceof RespValue.Bulk named ? named.text() : "";
      int port = (int) Words.number(primary.get(1));
      String id = primary.size() > 2 ? primary.get(2).text() : "";
      ServerAddress address = new ServerAddress(host.isEmpty() ? askedHost : host, port);
      owners
          .computeIfAbsent(address + id, _ -> new SlotOwner(address, id, new BitSet()))
          .slots()
          .set((int) Words.number(range.get(0)), (int) Words.number(range.get(1)) + 1);
    }
    return owners.values().stream()
        .sorted(Comparator.comparingInt(owner -> owner.slots().nextSetBit(0)))
        .toList();
  }
}
