package io.trivet.server.forward;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.SlotRange;
import io.trivet.raft.map.MapNode;
import io.trivet.raft.map.MapShard;
import io.trivet.server.resp.Request;
import io.trivet.server.view.ClusterFacts;
import io.trivet.server.view.ShardFacts;
import io.trivet.server.view.ShardMember;
import io.trivet.storage.key.PlacementRules;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/// A walk over the shards comes to each slot once, however the slots are spread.
final class KeyWalkTest {
  private static final int SLOT_SHIFT = 32;
  private static final NodeId NODE = new NodeId("n1");

  @Test
  void eachSlotIsWalkedOnce() {
    for (int seed = 0; seed < 100; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      int shards = random.nextInt(1, 5);
      List<List<SlotRange>> ranges = new ArrayList<>();
      for (int i = 0; i < shards; i++) {
        ranges.add(new ArrayList<>());
      }
      int slot = 0;
      for (int i = 0; slot < SlotRange.SLOTS; i++) {
        int rest = SlotRange.SLOTS - slot;
        int count = i < 12 ? Math.min(rest, random.nextInt(1, 3_000)) : rest;
        int shard = i < shards ? i : random.nextInt(shards);
        ranges.get(shard).add(new SlotRange(slot, slot + count - 1));
        slot += count;
      }
      ranges.removeIf(List::isEmpty);
      check(facts(ranges), random);
    }
  }

  private static void check(ClusterFacts facts, SplittableRandom random) {
    KeyWalk walk = new KeyWalk(new Nobody(), facts, facts.shards());
    List<Integer> walked = new ArrayList<>();
    long cursor = 0;
    do {
      int from = (int) (cursor >>> SLOT_SHIFT);
      ShardFacts shard = facts.ofSlot(from);
      assertThat(shard).isNotNull();
      int to = Math.min(SlotRange.SLOTS, from + random.nextInt(1, 4_000));
      for (int slot = from; slot < to; slot++) { // as a member does, which has no keys in others
        if (shard.equals(facts.ofSlot(slot))) {
          walked.add(slot);
        }
      }
      cursor = walk.after(shard, to == SlotRange.SLOTS ? 0 : (long) to << SLOT_SHIFT);
    } while (cursor != 0);
    assertThat(walked).hasSize(SlotRange.SLOTS);
    assertThat(new HashSet<>(walked)).as("distinct slots").hasSize(SlotRange.SLOTS);
  }

  private static ClusterFacts facts(List<List<SlotRange>> ranges) {
    NodeAddress address = new NodeAddress("127.0.0.1", 7000);
    MapNode node = new MapNode(NODE, "", address, address);
    List<ShardFacts> shards = new ArrayList<>();
    for (List<SlotRange> slots : ranges) {
      MapShard shard = MapShard.of(shards.size() + 1, slots, List.of(NODE), List.of());
      ShardMember member = new ShardMember("", node, address);
      shards.add(
          new ShardFacts(
              shard, "", 1, member, List.of(), List.of(), true, false, 0, PlacementRules.NONE));
    }
    return new ClusterFacts(null, shards, Set.of());
  }

  private static final class Nobody implements Asker {
    @Override
    public void ask(
        ShardFacts shard, Request request, boolean isWrite, Consumer<WholeReply> answered) {
      throw new AssertionError("nobody is asked");
    }

    @Override
    public void answer(ByteBuf reply) {
      throw new AssertionError("nobody is answered");
    }
  }
}
