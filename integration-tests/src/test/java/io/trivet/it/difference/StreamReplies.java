package io.trivet.it.difference;

import io.trivet.it.wire.WireReply;
import io.trivet.it.wire.WireReply.Aggregate;
import io.trivet.it.wire.WireReply.Leaf;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/// Removes from the replies of stream commands what depends on the clock or on the storage layout.
final class StreamReplies {
  private static final Set<String> OWN_NUMBERS =
      Set.of("idle", "inactive", "seen-time", "active-time", "radix-tree-keys", "radix-tree-nodes");

  /// An entry that is idle for longer was released by XNACK, or given a time by XCLAIM.
  private static final long LONGEST_REAL_IDLE_MS = 1_000_000_000;

  private static final int IDLE_INDEX = 2;

  private StreamReplies() {}

  /// A reply of XINFO, with 0 for each time but -1, which means never.
  static WireReply withoutClock(WireReply reply) {
    if (!(reply instanceof Aggregate(char type, List<WireReply> elements))) {
      return reply;
    }
    List<WireReply> kept = new ArrayList<>();
    String name = "";
    for (WireReply element : elements) {
      if (OWN_NUMBERS.contains(name)) {
        kept.add(zeroed(element));
      } else if (name.equals("pending") && element instanceof Aggregate pending) {
        kept.add(withoutTimes(pending.type(), pending.elements()));
      } else {
        kept.add(withoutClock(element));
      }
      name = element instanceof Leaf leaf ? leaf.text() : "";
    }
    return new Aggregate(type, kept);
  }

  /// A reply of XREADGROUP with CLAIM. Released entries keep their order; the order of the others
  /// depends on which were delivered in the same millisecond.
  static WireReply withoutIdleTimes(WireReply reply) {
    if (!(reply instanceof Aggregate(char type, List<WireReply> elements))) {
      return reply;
    }
    if (!elements.stream().allMatch(StreamReplies::isClaimed)) {
      return new Aggregate(type, elements.stream().map(StreamReplies::withoutIdleTimes).toList());
    }
    return withoutTimes(
        type, elements.stream().sorted(Comparator.comparing(StreamReplies::rank)).toList());
  }

  private static boolean isClaimed(WireReply entry) {
    return entry.children().size() == 4 && entry.children().get(IDLE_INDEX).type() == ':';
  }

  private static String rank(WireReply entry) {
    long idleMs = Long.parseLong(entry.children().get(IDLE_INDEX).text());
    String kind = entry.children().getLast().text().equals("0") ? "new " : "claimed ";
    return idleMs > LONGEST_REAL_IDLE_MS ? "" : kind + entry.children().getFirst();
  }

  /// Pending entries have their time before their delivery count, which is last.
  private static WireReply withoutTimes(char type, List<WireReply> entries) {
    List<WireReply> kept = new ArrayList<>();
    for (WireReply entry : entries) {
      List<WireReply> parts = new ArrayList<>(entry.children());
      parts.set(parts.size() - 2, zeroed(parts.get(parts.size() - 2)));
      kept.add(new Aggregate(entry.type(), parts));
    }
    return new Aggregate(type, kept);
  }

  private static WireReply zeroed(WireReply number) {
    return number.text().equals("-1") ? number : new Leaf(number.type(), "0");
  }
}
