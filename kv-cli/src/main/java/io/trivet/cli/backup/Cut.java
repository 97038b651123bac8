package io.trivet.cli.backup;

import io.trivet.cli.node.ClientPort;
import io.trivet.cli.node.SideBySide;
import io.trivet.raft.map.ClusterMap;
import io.trivet.storage.effect.SlotSpan;
import io.trivet.storage.key.Slot;
import io.trivet.storage.repository.LiveShard;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A node, a group or a cluster at one moment: no write is in it without all that were acknowledged
/// before it began, on whichever shard (ADR-0031).
///
/// The primaries keep their copies until it is closed. If one loses its role, reading fails.
public final class Cut implements Closeable {
  /// What is told while a primary has not got to the digests.
  static final String WAITING =
      "waiting for digests: a primary is busy with them, or with a VERIFY";

  private static final int SLOTS_A_DIGEST = 256;

  /// With fewer in those slots there was no work to rest from.
  private static final int MANY_KEYS = 500;

  private final List<LiveShard> shards = new ArrayList<>();
  private final String map;

  /// Hears how far the digests are, in words; once a minute at least.
  @FunctionalInterface
  interface Digested {
    void tell(String howFar) throws IOException;
  }

  private Cut(String map) {
    this.map = map;
  }

  /// @param digested null if the logs of the copies are to have no digests
  static Cut take(Primaries primaries, Pace pace, @Nullable Digested digested) throws IOException {
    Cut cut = new Cut(primaries.mapWithPolicy());
    try {
      for (Map.Entry<Integer, ClientPort> shard : primaries.ports().entrySet()) {
        cut.shards.add(new LiveShard(shard.getKey(), new BackupConnection(shard.getValue(), pace)));
      }
      LiveShard.openAll(cut.shards);
      if (digested != null && !cut.isTiered()) {
        cut.digest(pace, digested);
      }
      LiveShard.cutAll(cut.shards);
      if (!cut.map.isEmpty()) {
        cut.requireAllSlots();
      }
      return cut;
    } catch (IOException e) {
      cut.close();
      throw e;
    }
  }

  /// By their numbers.
  public List<LiveShard> shards() {
    return List.copyOf(shards);
  }

  /// The cluster's map as text; empty without a cluster.
  String map() {
    return map;
  }

  /// No frame in it is younger.
  public long timeMs() {
    return shards.stream().mapToLong(LiveShard::timeMs).max().orElseThrow();
  }

  @Override
  public void close() throws IOException {
    for (LiveShard shard : shards) {
      shard.close();
    }
  }

  /// The map was read before the cut, and a split may lie between them.
  private void requireAllSlots() throws IOException {
    ClusterMap before = SlotCoverage.decode(map);
    shards.forEach(shard -> shard.assumeSlots(SlotCoverage.inMap(before, shard.number())));
    List<SlotSpan> spans = new ArrayList<>();
    for (LiveShard shard : shards) {
      spans.add(Objects.requireNonNullElse(shard.slots(), SlotSpan.ALL));
    }
    SlotCoverage.require(spans);
  }

  /// Digests would read all remote values, so such a backup point has none.
  boolean isTiered() {
    return shards.stream().anyMatch(LiveShard::isTiered);
  }

  private void digest(Pace pace, Digested digested) throws IOException {
    for (int first = 0; first < Slot.COUNT; first += SLOTS_A_DIGEST) {
      List<LiveShard> waiting = digest(shards, first, pace);
      while (!waiting.isEmpty()) {
        digested.tell(WAITING);
        waiting = digest(waiting, first, pace);
      }
      digested.tell("digests of %d of %d slots".formatted(first + SLOTS_A_DIGEST, Slot.COUNT));
    }
  }

  /// Returns the shards that still wait.
  private static List<LiveShard> digest(List<LiveShard> asked, int first, Pace pace)
      throws IOException {
    long startNs = pace.nowNs();
    List<Long> keys =
        SideBySide.require(asked, shard -> shard.digest(first, first + SLOTS_A_DIGEST - 1));
    if (Collections.max(keys) >= MANY_KEYS) {
      pace.restSince(startNs + asked.stream().mapToLong(LiveShard::roundTripNs).max().orElse(0));
    }
    return IntStream.range(0, asked.size())
        .filter(i -> keys.get(i) < 0)
        .mapToObj(asked::get)
        .toList();
  }
}
