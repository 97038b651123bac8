package io.trivet.storage.repository;

import io.trivet.storage.Invariant;
import io.trivet.storage.effect.EffectRecord.DependsOn;
import io.trivet.storage.effect.ShardSplit;
import io.trivet.storage.effect.SlotSpan;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Where the restore of one shard ends: at the recovery point, or before its first frame whose
/// dependency is not restored (ADR 0097).
///
/// One scan notes the latest dependency on each shard per block of WAL. Lowering the end reads one
/// block again, so memory does not grow with the number of transactions.
///
/// Threads: one. Invariants: the end only falls, and never below the backup point or the split that
/// created the shard.
final class ShardEnd {
  private static final int BLOCK_BYTES = 4 << 20;

  /// The frames `[from, to)` of a leg and epoch, and their latest dependency on each shard.
  private static final class Block {
    final int leg;
    final int epoch;
    final long from;
    final Map<Integer, DependsOn> latest = new HashMap<>();
    long to;

    Block(int leg, int epoch, long from) {
      this.epoch = epoch;
      this.leg = leg;
      this.from = from;
    }

    void add(FrameMark frame, List<DependsOn> dependencies) {
      to = frame.sequence();
      for (DependsOn each : dependencies) {
        latest.merge(each.shard(), each, (a, b) -> isAtMost(a, b.epoch(), b.sequence()) ? b : a);
      }
    }
  }

  /// The first frame that is left out.
  private record Stop(int leg, FrameMark frame, int neededShard) {}

  /// The first frame of an epoch.
  private record EpochStart(int leg, FrameMark frame, int formerEpoch) {}

  private record Child(ShardSplit split, ShardEnd end) {}

  private final StoredShard whole;
  private final int firstOwnLeg;
  private final List<Child> children = new ArrayList<>();
  private final List<Block> blocks = new ArrayList<>();
  private final List<EpochStart> epochStarts = new ArrayList<>();
  private int epoch;
  private long sequence;
  private long wholeSequence;
  private @Nullable Stop stop;

  /// @param whole the shard at the recovery point
  /// @param firstOwnLeg the legs before this one are its ancestors'
  /// @param epoch that had begun at `sequence`; 0 if it is unknown
  /// @param sequence where its own legs begin
  ShardEnd(StoredShard whole, int firstOwnLeg, int epoch, long sequence) {
    this.whole = whole;
    this.firstOwnLeg = firstOwnLeg;
    this.epoch = epoch;
    this.sequence = sequence;
  }

  /// Adds a shard that is split off this one; in the order of the splits.
  void addChild(ShardSplit split, ShardEnd child) {
    children.add(new Child(split, child));
  }

  int number() {
    return whole.number();
  }

  /// The end of the last restored frame, after the [#scan].
  long sequence() {
    return sequence;
  }

  /// This shard and those of its descendants whose split is restored. Before a scan, all of them.
  List<ShardEnd> withDescendants() {
    List<ShardEnd> all = new ArrayList<>(List.of(this));
    children.stream().filter(this::isSplit).forEach(c -> all.addAll(c.end.withDescendants()));
    return all;
  }

  private boolean isSplit(Child child) {
    return stop == null || child.split.sequence() <= sequence;
  }

  /// Reads the shard's own frames, once.
  void scan() throws IOException {
    for (int leg = firstOwnLeg; leg < whole.legs().size(); leg++) {
      try (DependencyReader reader = new DependencyReader(whole.frames(whole.legs().get(leg)))) {
        for (FrameMark frame = reader.next(); frame != null; frame = reader.next()) {
          if (frame.epoch() != epoch) {
            epochStarts.add(new EpochStart(leg, frame, epoch));
          }
          note(leg, frame, reader.dependencies());
        }
      }
    }
    wholeSequence = sequence;
  }

  private void note(int leg, FrameMark frame, List<DependsOn> dependencies) {
    epoch = frame.epoch();
    sequence = frame.sequence();
    if (dependencies.isEmpty()) {
      return;
    }
    if (blocks.isEmpty()
        || blocks.getLast().leg != leg
        || blocks.getLast().epoch != epoch
        || frame.start() - blocks.getLast().from >= BLOCK_BYTES) {
      blocks.add(new Block(leg, epoch, frame.start()));
    }
    blocks.getLast().add(frame, dependencies);
  }

  /// The timelines of its own legs.
  Stream<History> timelines() {
    return whole.legs().stream().skip(firstOwnLeg).map(StoredShard.Leg::history);
  }

  /// When its archive ends; 0 without one.
  long reachMs() {
    return timelines().mapToLong(History::reachMs).max().orElse(0);
  }

  /// Whether a dependency on this shard is met. A frame that a forced failover has lost counts,
  /// because the dependent shard ran on without it. That is not so if the next epoch began only
  /// after `reachMs`, the end of the dependent shard's archive, as it does after a restore.
  boolean meets(DependsOn dependency, long reachMs) {
    for (EpochStart start : epochStarts) {
      if (start.formerEpoch <= dependency.epoch()
          && dependency.epoch() < start.frame.epoch()
          && dependency.sequence() > start.frame.start()
          && start.frame.timeMs() > reachMs) {
        return false;
      }
    }
    return isAtMost(dependency, epoch, sequence);
  }

  /// Ends before the first epoch whose frames are all later than a time.
  void endBeforeEpochAfter(long timeMs) {
    for (EpochStart start : epochStarts) {
      if (start.frame.timeMs() > timeMs && start.frame.start() < sequence) {
        stop = new Stop(start.leg, start.frame, Omission.AFTER_RESTORE);
        epoch = start.formerEpoch;
        sequence = start.frame.start();
        blocks.removeIf(block -> block.from >= sequence);
      }
    }
  }

  private static boolean isAtMost(DependsOn dependency, int epoch, long sequence) {
    return dependency.epoch() == epoch
        ? dependency.sequence() <= sequence
        : dependency.epoch() < epoch;
  }

  /// Ends before the first frame with a dependency that is not met; returns whether there was one.
  boolean lower(Predicate<DependsOn> isMet) throws IOException {
    for (int i = 0; i < blocks.size(); i++) {
      Block block = blocks.get(i);
      if (!block.latest.values().stream().allMatch(isMet)) {
        blocks.subList(i, blocks.size()).clear();
        stopWithin(block, isMet);
        return true;
      }
    }
    return false;
  }

  private void stopWithin(Block block, Predicate<DependsOn> isMet) throws IOException {
    History history = whole.legs().get(block.leg).history();
    var frames = new StoredShard.Leg(history, block.from, new Moment.AtSequence(block.to));
    try (DependencyReader reader = new DependencyReader(whole.frames(frames))) {
      for (FrameMark frame = reader.next(); frame != null; frame = reader.next()) {
        List<DependsOn> dependencies = reader.dependencies();
        DependsOn missing = dependencies.stream().filter(isMet.negate()).findFirst().orElse(null);
        if (missing != null) {
          stop = new Stop(block.leg, frame, missing.shard());
          epoch = frame.epoch();
          sequence = frame.start();
          return;
        }
        note(block.leg, frame, dependencies);
      }
    }
    Invariant.check(false, "a block has lost its dependency", block.from, block.to);
  }

  /// The shard up to its end. It keeps the slots of the splits that come later.
  StoredShard restored() {
    Stop at = stop;
    if (at == null) {
      return whole;
    }
    StoredShard shortened = whole.endingAt(at.leg, sequence);
    for (Child child : children) {
      if (!isSplit(child)) {
        ShardSplit split = child.split;
        return shortened.as(
            number(), new SlotSpan(split.parentSlots().from(), split.childSlots().to()));
      }
    }
    return shortened;
  }

  /// What [#restored] lacks of the recovery point; null if nothing.
  @Nullable Omission omission() {
    Stop at = stop;
    if (at == null) {
      return null;
    }
    List<Integer> unsplit =
        children.stream()
            .filter(child -> !isSplit(child))
            .flatMap(child -> child.end.withDescendants().stream())
            .map(ShardEnd::number)
            .toList();
    return new Omission(number(), at.frame, wholeSequence - sequence, at.neededShard, unsplit);
  }
}
