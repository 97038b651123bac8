package io.trivet.server.link.reader;

import io.trivet.server.link.BrokenLinkException;
import io.trivet.server.link.LinkRequest;
import io.trivet.server.link.LinkState;
import io.trivet.server.link.MirrorConnection;
import io.trivet.server.link.ShardPosition;
import io.trivet.server.link.SourcePosition;
import io.trivet.server.link.reader.FrameStream.Frame;
import io.trivet.storage.change.Edit;
import io.trivet.storage.effect.EffectRecord;
import io.trivet.storage.effect.ShardSplit;
import io.trivet.storage.txn.TransactionRecords;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Merges the WALs of all shards into changes (M3, M4).
///
/// It takes the oldest next frame whose dependencies it has taken. First it waits for each shard
/// that may still have an older frame, but only until that shard has answered a later request, so
/// that a wrong clock cannot stall it.
///
/// Use: [#poll] until that returns null, then [#receive], and repeat.
public final class ChangeReader implements Closeable {
  /// A longer frame gets a [Change#restart], as does any that may deliver more than it contains.
  private static final int SMALL_FRAME_BYTES = 16 << 10;

  private final LinkState link;
  private final Map<Integer, MirrorConnection.Factory> primaries;
  private final Path scratch;
  private final List<ShardReader> shards = new ArrayList<>();
  private final ShardReader.Peers peers = this::require;
  private Map<Integer, Long> limits = Map.of();
  private @Nullable ShardReader awaited;
  private @Nullable ShardReader first;
  private long startTimeMs;
  private long ticks;

  /// A reader that has yet to [#start].
  ///
  /// @param link the source's state
  /// @param scratch a directory for large values
  public ChangeReader(
      LinkState link, Map<Integer, MirrorConnection.Factory> primaries, Path scratch) {
    this.link = link;
    this.primaries = primaries;
    this.scratch = scratch;
  }

  /// Connects to all shards of a position.
  ///
  /// @param firstShard whose frame comes first, as in a [Change.Restart]; 0 for any
  public void start(SourcePosition position, int firstShard) throws IOException {
    startTimeMs = position.timeMs();
    for (ShardPosition shard : position.shards()) {
      add(shard);
    }
    first = find(firstShard);
  }

  private void add(ShardPosition start) throws IOException {
    MirrorConnection.Factory primary = primaries.get(start.shard());
    if (primary == null) {
      throw new IOException("the source names no primary of shard " + start.shard());
    }
    int crc = start.resume() == start.sequence() ? start.crc() : ShardPosition.UNKNOWN_CRC;
    FrameStream frames =
        new FrameStream(
            primary.connect(),
            new LinkRequest.Read(link.name(), link.epoch().id(), start.resume(), crc),
            () -> ++ticks);
    shards.add(new ShardReader(start, frames, link.scope(), scratch));
    frames.request();
  }

  /// Reads no further than a backup point, given by the sequence of each shard.
  public void limit(Map<Integer, Long> sequences) {
    limits = sequences;
  }

  /// The next change; null if more frames must arrive first.
  public @Nullable Change poll() throws IOException {
    for (ShardReader next = choose(); next != null; next = choose()) {
      Frame frame = Objects.requireNonNull(next.frames().head());
      Change.Restart restart = isSmall(frame) ? null : new Change.Restart(position(), next.shard());
      if (!frame.effects().isEmpty()
          && frame.effects().getFirst() instanceof EffectRecord.KeepSlots keep) {
        followSplit(next, keep);
      }
      first = null;
      List<Edit> edits = next.take(peers);
      if (!edits.isEmpty()) {
        return new Change(frame.mark().timeMs(), edits, restart);
      }
    }
    return null;
  }

  private static boolean isSmall(Frame frame) {
    for (EffectRecord effect : frame.effects()) {
      if (effect.space() == TransactionRecords.SPACE
          || effect instanceof EffectRecord.Transfer
          || effect instanceof EffectRecord.AssignSpace) {
        return false;
      }
    }
    return frame.mark().sequence() - frame.mark().start() <= SMALL_FRAME_BYTES;
  }

  private void followSplit(ShardReader parent, EffectRecord.KeepSlots keep) throws IOException {
    ShardSplit split = keep.split();
    if (keep.slots().equals(parent.layout().keys().slots())) {
      return;
    }
    if (split == null
        || split.parent() != parent.shard()
        || split.childSlots().to() != parent.layout().keys().slots().to()) {
      throw BrokenLinkException.needsReseed(
          "shard " + parent.shard() + " has dropped slots without a record of the split");
    }
    add(
        ShardPosition.startingAt(
            split.child(), split.sequence(), parent.layout().withSlots(split.childSlots())));
  }

  /// The shard whose frame is next; or null, after setting which one to wait for.
  private @Nullable ShardReader choose() throws IOException {
    awaited = null;
    ShardReader oldest = null;
    for (ShardReader shard : shards) {
      if (!shard.replay() || (shard.equals(first) && shard.frames().head() == null)) {
        awaited = shard;
        return null;
      }
    }
    // Only now, because a replay may pass the frames that other shards depend on.
    for (ShardReader shard : shards) {
      if (isReady(shard)
          && (oldest == null || shard.frames().timeMs() < oldest.frames().timeMs())) {
        oldest = shard;
      }
    }
    if (first != null) {
      return first;
    }
    for (ShardReader shard : shards) {
      if (isEmpty(shard)
          && (oldest == null || mayPrecede(shard.frames(), oldest.frames()))
          && (awaited == null || urgency(shard) < urgency(awaited))) {
        awaited = shard;
      }
    }
    if (oldest == null) {
      requireProgress();
    }
    return awaited == null ? oldest : null;
  }

  private boolean isReady(ShardReader shard) throws IOException {
    Frame head = shard.frames().head();
    if (head == null || isAtLimit(shard)) {
      return false;
    }
    for (EffectRecord effect : head.effects()) {
      if (effect instanceof EffectRecord.DependsOn on) {
        ShardReader other = find(ShardPosition.numberOf(on.shard()));
        if (other == null || other.frames().sequence() < on.sequence()) {
          return false;
        }
      }
    }
    return true;
  }

  private boolean isEmpty(ShardReader shard) throws IOException {
    return shard.frames().head() == null && !isAtLimit(shard);
  }

  private boolean isAtLimit(ShardReader shard) {
    return !limits.isEmpty() && shard.frames().sequence() >= limits.getOrDefault(shard.shard(), 0L);
  }

  private static boolean mayPrecede(FrameStream empty, FrameStream other) throws IOException {
    return empty.timeMs() < other.timeMs() && !empty.hasAllBefore(other);
  }

  /// Lowest for a shard with a backlog, and then for the one that was read longest ago.
  private static long urgency(ShardReader shard) {
    return shard.frames().receivedTick() + (shard.frames().isCaughtUp() ? 0 : Long.MIN_VALUE);
  }

  /// A dependency was durable before its frame was appended, so later replies must contain it.
  private void requireProgress() throws IOException {
    for (ShardReader blocked : shards) {
      boolean mayArrive = blocked.frames().head() == null || isAtLimit(blocked);
      for (ShardReader other : shards) {
        mayArrive |= isEmpty(other) && !other.frames().hasAllBefore(blocked.frames());
      }
      if (!mayArrive) {
        throw BrokenLinkException.needsReseed(
            "a transaction of shard "
                + blocked.shard()
                + " depends on a frame that another shard has lost");
      }
    }
  }

  /// Waits for the reply that the last [#poll] lacked. Returns false if all shards are at their
  /// [#limit].
  public boolean receive() throws IOException {
    if (awaited == null) {
      return false;
    }
    awaited.frames().receive();
    awaited = null;
    return true;
  }

  /// Whether the last reply of every shard reached the end of its WAL.
  public boolean isCaughtUp() {
    return shards.stream().allMatch(shard -> shard.frames().isCaughtUp());
  }

  /// The position after the changes that were returned.
  public SourcePosition position() throws IOException {
    long timeMs = Long.MAX_VALUE;
    List<ShardPosition> positions = new ArrayList<>();
    for (ShardReader shard : shards) {
      timeMs = Math.min(timeMs, shard.frames().timeMs());
      positions.add(shard.position());
    }
    return new SourcePosition(timeMs == 0 ? startTimeMs : timeMs, positions);
  }

  /// The changes that were returned are no longer used.
  public void releaseChanges() throws IOException {
    for (ShardReader shard : shards) {
      shard.staged().deleteGarbage();
    }
  }

  private @Nullable ShardReader find(int number) {
    for (ShardReader shard : shards) {
      if (shard.shard() == number) {
        return shard;
      }
    }
    return null;
  }

  private ShardReader require(int number) throws IOException {
    ShardReader shard = find(number);
    if (shard == null) {
      throw BrokenLinkException.needsReseed("a transaction names the unknown shard " + number);
    }
    return shard;
  }

  @Override
  public void close() throws IOException {
    for (ShardReader shard : shards) {
      shard.close();
    }
  }
}
