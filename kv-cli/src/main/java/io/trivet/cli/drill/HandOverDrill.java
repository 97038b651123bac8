package io.trivet.cli.drill;

import io.trivet.cli.group.GroupMember;
import io.trivet.cli.group.GroupSurvey;
import io.trivet.cli.group.HandOver;
import io.trivet.cli.group.Shard;
import io.trivet.cli.node.LocalNodes;
import io.trivet.cli.resp.RespClient;
import io.trivet.cli.resp.RespValue;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// A drill that needs no process, and so works from anywhere: each shard is handed over to its
/// standby, and back.
///
/// Threads: one, and those of [DrillRun].
public final class HandOverDrill {
  private static final int ROUNDS = 2;
  private static final int TIMEOUT_MS = 30_000;

  private final DrillGround ground;
  private final Consumer<String> out;

  /// One that gives `out` a line for each hand-over, and those of the sums.
  public HandOverDrill(List<Shard> shards, Consumer<String> out) {
    this.ground = new DrillGround(shards, new LocalNodes(List.of()));
    this.out = out;
  }

  /// Runs it to its end. What was written is read back and deleted also if a hand-over fails.
  ///
  /// @throws IOException if one fails, or an acknowledged write is lost
  public void run() throws IOException {
    List<GroupMember> primaries = ground.whole();
    for (int i = 0; i < primaries.size(); i++) {
      requireWrites(ground.shards().get(i), primaries.get(i));
    }
    StringWriter sums = new StringWriter();
    DrillRun run = new DrillRun(ground, 1, new PrintWriter(sums));
    IOException failure = null;
    try {
      run.writeDuring((ledger, _) -> rounds(ledger, primaries));
    } catch (IOException e) {
      failure = e;
    }
    boolean isWell = run.check();
    sums.toString().lines().forEach(out);
    if (!isWell) {
      throw new IOException("acknowledged writes were lost", failure);
    }
    if (failure != null) {
      throw failure;
    }
  }

  /// Says at once why a user may not, which the clients of the drill would only count.
  private static void requireWrites(Shard shard, GroupMember primary) throws IOException {
    String key =
        Stream.iterate(0, number -> number + 1)
            .map(number -> DrillWriter.key("trial", 0, number))
            .filter(shard::has)
            .findFirst()
            .orElseThrow();
    try (RespClient client = primary.connect(TIMEOUT_MS)) {
      for (String command : List.of("GET @", "UNLINK @", "SET @ 1", "UNLINK @")) {
        if (client.call(command.replace("@", key).split(" ", -1))
            instanceof RespValue.Failure(String message)) {
          throw new IOException(primary.id() + " answers: " + message);
        }
      }
    }
  }

  /// @param first the primaries at the start. With three copies, the way back must name them
  private void rounds(DrillLedger ledger, List<GroupMember> first) throws IOException {
    for (int round = 1; round <= ROUNDS; round++) {
      for (int i = 0; i < ground.shards().size(); i++) {
        Shard shard = ground.shards().get(i);
        GroupMember from = ground.whole().get(i);
        awaitWrite(ledger, i);
        ledger.takeLongestPauseNs(i);
        GroupMember to =
            shard.copies().size() > 2 && !from.equals(first.get(i)) ? first.get(i) : null;
        HandOver made = HandOver.make(GroupSurvey.of(shard.copies()), to, HandOver.TIMEOUT_SECONDS);
        awaitWrite(ledger, i);
        out.accept(
            "round %d  %s%s to %s  writes waited %d ms at most"
                .formatted(
                    round,
                    shard.name().isEmpty() ? "" : shard.name() + "  ",
                    from.id(),
                    made.successor().member().id(),
                    TimeUnit.NANOSECONDS.toMillis(ledger.takeLongestPauseNs(i))));
      }
    }
  }

  private static void awaitWrite(DrillLedger ledger, int shard) throws IOException {
    long nowNs = System.nanoTime();
    try {
      if (ledger.watch(nowNs, nowNs).get(shard).awaitNs(TIMEOUT_MS) < 0) {
        throw new IOException("no write was acknowledged in half a minute");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }
}
