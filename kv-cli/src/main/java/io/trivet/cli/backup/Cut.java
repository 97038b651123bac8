package io.trivet.cli.backup;

import io.trivet.cli.node.ClientPort;
import io.trivet.cli.node.SideBySide;
import io.trivet.cli.resp.RespValue;
import io.trivet.cli.resp.ServerAddress;
import io.trivet.storage.keyspace.Slot;
import io.trivet.storage.time.SystemClock;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A node, a group or a cluster at one moment: no write is in it without all that were acknowledged
/// before it began, on whichever shard (ADR-0031).
///
/// The primaries keep their copies until it is closed. If one loses its role, reading fails.
public final class Cut implements AutoCloseable {
  /// What is told while a primary has not got to the digests.
  static final String WAITING =
      "waiting for digests: a primary is busy with them, or with a VERIFY";

  private static final int TIMEOUT_MS = 5_000;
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

  /// Cuts what a port belongs to, for reading at full speed.
  ///
  /// @param port of any node or member
  public static Cut take(ClientPort port) throws IOException {
    return take(port, new Pace(0, new SystemClock()), null);
  }

  /// @param digested null if the logs of the copies are to have no digests
  static Cut take(ClientPort port, Pace pace, @Nullable Digested digested) throws IOException {
    List<RespValue> primaries = primaries(port);
    Cut cut = new Cut(primaries.getFirst().text());
    try {
      for (int i = 1; i + 1 < primaries.size(); i += 2) {
        int number = Integer.parseInt(primaries.get(i).text());
        cut.shards.add(new LiveShard(number, port(port, primaries.get(i + 1).text()), pace));
      }
      SideBySide.require(cut.shards, LiveShard::open);
      if (digested != null) {
        cut.digest(pace, digested);
      }
      if (cut.shards.size() > 1) {
        SideBySide.require(cut.shards, LiveShard::hold);
      }
      SideBySide.require(cut.shards, LiveShard::cut);
      return cut;
    } catch (IOException e) {
      cut.close();
      throw e;
    }
  }

  /// The cluster's map or nothing, then the number and the primary of each shard.
  static List<RespValue> primaries(ClientPort port) throws IOException {
    RespValue reply = port.call(TIMEOUT_MS, "BACKUP", "PRIMARIES");
    if (reply instanceof RespValue.Array(List<RespValue> words)) {
      return words;
    }
    String answer = reply instanceof RespValue.Failure(String message) ? message : "no list";
    throw new IOException(
        answer.startsWith("ERR unknown command")
            ? port.address() + " does not know BACKUP: it is no Trivet, or an older one"
            : port.address() + " answers: " + answer);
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
  long timeMs() {
    return shards.stream().mapToLong(LiveShard::timeMs).max().orElseThrow();
  }

  @Override
  public void close() throws IOException {
    for (LiveShard shard : shards) {
      shard.close();
    }
  }

  /// The addresses that a node names are those for the way that the client came by.
  private static ClientPort port(ClientPort asked, String address) {
    return address.isEmpty() ? asked : new ClientPort(ServerAddress.parse(address), asked.login());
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
      pace.restSince(startNs);
    }
    return IntStream.range(0, asked.size())
        .filter(i -> keys.get(i) < 0)
        .mapToObj(asked::get)
        .toList();
  }
}
