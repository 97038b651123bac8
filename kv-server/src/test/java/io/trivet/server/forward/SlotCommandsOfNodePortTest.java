package io.trivet.server.forward;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.redis.RedisTalk;
import io.trivet.storage.key.Slot;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// On the node port, CLUSTERSCAN and CLUSTER SLOT-STATS cover all shards.
@Timeout(60)
final class SlotCommandsOfNodePortTest {
  @Test
  void aScanReturnsEachKeyOnce() throws IOException {
    try (LiveMembers members = new LiveMembers();
        RedisTalk client = members.talk()) {
      List<String> keys = new ArrayList<>();
      for (int i = 0; i < 60; i++) {
        keys.add(i % 2 == 0 ? "k" + i : "{tag}" + i);
      }
      client.askAll(keys.stream().map(key -> "SET " + key + " v").toList());
      List<String> found = new ArrayList<>();
      String cursor = "0";
      do {
        String reply = client.ask("CLUSTERSCAN", cursor, "COUNT", "7");
        List<String> words = List.of(reply.substring(1).split("[\\[\\], ]+"));
        cursor = words.getFirst();
        found.addAll(words.subList(1, words.size()));
      } while (!cursor.equals("0"));
      assertThat(found).containsExactlyInAnyOrderElementsOf(keys);
    }
  }

  @Test
  void slotsOfAllShardsAreRankedTogether() throws IOException {
    try (LiveMembers members = new LiveMembers();
        RedisTalk client = members.talk()) {
      for (int shard = 1; shard <= 3; shard++) {
        for (int i = 0; i < shard; i++) {
          client.ask("SET", "{" + members.key(shard, 1) + "}" + i, "v");
        }
      }
      String ranking =
          "[[%d, [key-count, 3]], [%d, [key-count, 2]]]"
              .formatted(slot(members.key(3, 1)), slot(members.key(2, 1)));
      assertThat(client.ask("CLUSTER SLOT-STATS ORDERBY key-count LIMIT 2".split(" ")))
          .isEqualTo(ranking);
      assertThat(client.ask("CLUSTER SLOT-STATS SLOTSRANGE 5460 5461".split(" ")))
          .isEqualTo("[[5460, [key-count, 0]], [5461, [key-count, 0]]]");
      assertThat(client.ask("CLUSTER SLOT-STATS ORDERBY other".split(" ")))
          .isEqualTo("ERR Unrecognized sort metric for ORDERBY.");
    }
  }

  private static int slot(String key) {
    return Slot.of(Bytes.utf8(key).array());
  }
}
