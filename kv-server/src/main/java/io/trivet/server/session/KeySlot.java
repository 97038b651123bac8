package io.trivet.server.session;

import io.trivet.raft.SlotRange;
import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.FlowHandler;
import io.trivet.server.command.KeyPositions;
import io.trivet.server.command.RequestPolicy;
import io.trivet.server.resp.Request;
import io.trivet.server.view.ClusterFacts;
import io.trivet.storage.key.PlacementRules;
import io.trivet.storage.key.Slot;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The one slot that the keys of a command are in, which says where in a cluster it belongs. Makes
/// no garbage for commands whose keys have fixed places.
///
/// Threads: the owner's. Reused from request to request.
public final class KeySlot {
  /// The command has no keys, or its words make no sense.
  public static final int NONE = -1;

  /// Its keys are in different slots.
  public static final int SEVERAL = -2;

  private static final int SLOT_WORD = 2;

  private final KeyPositions positions = new KeyPositions();
  private boolean hasJoined;

  /// A slot, [#NONE] or [#SEVERAL]. EXEC has the keys of all that is queued.
  ///
  /// @param joined the slots of a shard count as one: the first key's is told
  public int of(CommandSpec spec, Request request, Transaction transaction, ClusterFacts joined) {
    return of(spec, request, transaction, joined.rules(), joined, null);
  }

  /// The same for a member that knows its own slots better than the facts do (E9).
  ///
  /// @param joined null if each slot counts by itself
  /// @param own null if it does not
  public int of(
      CommandSpec spec,
      Request request,
      Transaction transaction,
      PlacementRules rules,
      @Nullable ClusterFacts joined,
      @Nullable SlotRange own) {
    hasJoined = false;
    return spec.handler() == FlowHandler.EXEC
        ? ofQueue(transaction, rules, joined, own)
        : ofRequest(spec, request, rules, joined, own, NONE);
  }

  /// The same for all that is queued.
  private int ofQueue(
      Transaction transaction,
      PlacementRules rules,
      @Nullable ClusterFacts joined,
      @Nullable SlotRange own) {
    int slot = NONE;
    for (Transaction.Queued queued : transaction.queued()) {
      slot = ofRequest(queued.spec(), queued.request(), rules, joined, own, slot);
    }
    return slot;
  }

  /// Whether the request for which [#of] last returned `slot` needs several slots to be in one
  /// shard. Watched keys count for EXEC; a command that can be partitioned does not.
  public boolean needsSeveralSlots(
      CommandSpec spec, Request request, Transaction transaction, int slot, PlacementRules rules) {
    if (spec.handler() == FlowHandler.EXEC) {
      return hasJoined
          || (slot >= 0
              && transaction.watched().stream().anyMatch(key -> rules.slotOf(key.key()) != slot));
    }
    return hasJoined && !transaction.isOpen() && !spec.isDivisible(request);
  }

  /// @param known what the keys of other commands have come to
  private int ofRequest(
      CommandSpec spec,
      Request request,
      PlacementRules rules,
      @Nullable ClusterFacts joined,
      @Nullable SlotRange own,
      int known) {
    if (!spec.hasKeys() || !spec.keys(request, positions)) {
      return joined != null && spec.routing().request() == RequestPolicy.SLOT
          ? named(request, joined, own, known)
          : known;
    }
    PlacementRules applied = spec.has(CommandFlag.PUBSUB) ? PlacementRules.NONE : rules;
    int slot = known;
    for (int i = 0; i < positions.count(); i++) {
      int next = of(request, positions.word(i), applied);
      if (slot == NONE) {
        slot = next;
      } else if (slot != next) {
        if (!isSameShard(joined, own, slot, next)) {
          return SEVERAL;
        }
        hasJoined = true;
      }
    }
    return slot;
  }

  /// The same for a request that names a slot. What is none the command refuses, wherever it is.
  private static int named(
      Request request, ClusterFacts joined, @Nullable SlotRange own, int known) {
    long slot = request.isInt64(SLOT_WORD) ? request.int64(SLOT_WORD) : NONE;
    if (slot < 0 || slot >= Slot.COUNT) {
      return known;
    }
    return known == NONE || isSameShard(joined, own, known, (int) slot) ? (int) slot : SEVERAL;
  }

  private static boolean isSameShard(
      @Nullable ClusterFacts facts, @Nullable SlotRange own, int slot, int other) {
    if (facts == null || slot < 0) {
      return false;
    }
    if (own != null && (own.contains(slot) || own.contains(other))) {
      return own.contains(slot) && own.contains(other);
    }
    return Objects.equals(facts.ofSlot(slot), facts.ofSlot(other));
  }

  /// The slot of one word.
  public static int of(Request request, int word, PlacementRules rules) {
    byte[] heap = request.heap();
    long place = request.place(word);
    return heap == null
        ? rules.slotOf(place, request.length(word))
        : rules.slotOf(heap, (int) place, (int) place + request.length(word));
  }
}
