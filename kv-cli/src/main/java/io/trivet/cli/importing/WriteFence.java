package io.trivet.cli.importing;

import io.trivet.cli.ingest.Words;
import io.trivet.cli.resp.RespValue;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Stops the writes of a primary of the source.
///
/// To *hold* them is CLIENT PAUSE WRITE: clients only wait, and it ends by itself if the import
/// dies. To *refuse* them is to ask for more replicas than there can be, which lasts. A source that
/// has only one of the two, by its age or its ACL, gets that one for both.
///
/// Before Redis 7 a script is not refused in that way: Redis 6.2 stays paused, and one that is
/// older must have run no script since the import began.
///
/// To hold and to refuse do not wait for a source that is [away][SourceAwayException]; all else
/// does.
///
/// A setting is raised by a million, not replaced: so a later run can tell what it was.
///
/// Threads: one at a time. It has a connection of its own.
final class WriteFence implements Closeable {
  private static final String REPLICAS = "min-slaves-to-write";
  private static final String LAG = "min-slaves-max-lag";
  private static final int RAISE = 1_000_000;
  private static final long YEAR_MS = TimeUnit.DAYS.toMillis(365);

  private static final Pattern BEFORE_7 = Pattern.compile("redis_version:[2-6]\\.");
  private static final Pattern SCRIPT_CALLS = Pattern.compile("cmdstat_eval(?:sha)?:calls=(\\d+)");

  private final SourceNode source;
  private final boolean canPause;
  private final boolean letsScriptsWrite;
  private final long scriptsAtFirst;

  private final boolean canRefuse;
  private final boolean wasSet;

  /// As they were before any import.
  private final int replicas;

  private final int lag;

  /// @throws IOException if the source allows neither
  WriteFence(SourceNode node) throws IOException {
    source = node.twin();
    try {
      canPause = source.knows(Words.of("CLIENT", "PAUSE", 0, "WRITE"));
      letsScriptsWrite = BEFORE_7.matcher(source.ask("INFO", "server").text()).find();
      scriptsAtFirst = scripts();
      int foundReplicas = canPause && letsScriptsWrite ? -1 : setting(REPLICAS);
      int foundLag = setting(LAG);
      canRefuse = foundReplicas >= 0 && foundLag >= 0;
      wasSet = canRefuse ? foundReplicas >= RAISE : canPause && source.isPaused();
      replicas = foundReplicas % RAISE;
      lag = foundLag == RAISE ? 0 : foundLag;
      if (!canPause && !canRefuse) {
        throw source.failure("a cut-over needs CONFIG SET or CLIENT PAUSE, and it allows neither");
      }
    } catch (IOException e) {
      source.close();
      throw e;
    }
  }

  /// -1 if it cannot be set.
  private int setting(String name) throws IOException {
    return source.attempt("CONFIG", "GET", name) instanceof RespValue.Array(List<RespValue> pair)
            && pair.size() == 2
            && source.knows(Words.of("CONFIG", "SET", name, pair.getLast().text()))
        ? Integer.parseInt(pair.getLast().text())
        : -1;
  }

  /// Whether it was there before this run.
  boolean wasSet() {
    return wasSet;
  }

  /// Tells what the operator should know; before the import has become a replica itself.
  void warn(Progress progress) throws IOException {
    if (wasSet) {
      progress.say(
          "The source refuses writes since an earlier import. To end that, give\n  " + wayBack());
    }
    if (!canRefuse && !source.ask(SourceNode.OFFSET).text().contains("connected_slaves:0")) {
      progress.say(
          ("The source %s has replicas, and will stay paused after the cut-over. Stop its Sentinels"
                  + " before: they would take it for dead, and promote a replica that takes writes.")
              .formatted(source.address()));
    }
  }

  /// Refuses a cut-over behind which scripts would go on writing to the source.
  void requireTight() throws IOException {
    if (letsScriptsWrite && !canPause && scripts() != scriptsAtFirst) {
      throw source.failure(
          "it runs scripts, whose writes a Redis before 6.2 cannot be made to refuse. No cut-over"
              + " was made: stop the clients that send them, and go on");
    }
  }

  private long scripts() throws IOException {
    return SCRIPT_CALLS
        .matcher(source.ask("INFO", "commandstats").text())
        .results()
        .mapToLong(calls -> Long.parseLong(calls.group(1)))
        .sum();
  }

  /// For so long at least, unless it is lifted.
  void hold(long ms) throws IOException {
    if (canPause) {
      source.orderNow("CLIENT", "PAUSE", ms, "WRITE");
    } else {
      refuse();
    }
  }

  /// From now on; writes that were held are refused, too.
  void refuse() throws IOException {
    if (!canRefuse) {
      source.orderNow("CLIENT", "PAUSE", YEAR_MS, "WRITE");
      return;
    }
    if (lag == 0) {
      source.orderNow("CONFIG", "SET", LAG, RAISE); // 0 switches the other one off
    }
    source.orderNow("CONFIG", "SET", REPLICAS, RAISE + replicas);
  }

  /// After [#refuse]: lets those who wait hear it.
  void answerHeld() throws IOException {
    if (canPause && canRefuse) {
      source.attempt("CLIENT", "UNPAUSE");
    }
  }

  /// Writes are taken again.
  void lift() throws IOException {
    if (canRefuse) {
      source.ask("CONFIG", "SET", REPLICAS, replicas);
      source.ask("CONFIG", "SET", LAG, lag);
    }
    if (canPause) {
      source.attempt("CLIENT", "UNPAUSE");
    }
  }

  /// How the operator lifts it.
  String wayBack() {
    if (!canRefuse) {
      return source.address() + ": CLIENT UNPAUSE";
    }
    return "%s: CONFIG SET %s %d%s"
        .formatted(
            source.address(),
            REPLICAS,
            replicas,
            lag == 0 ? ", then CONFIG SET " + LAG + " 0" : "");
  }

  /// The same for several, each behind a line break.
  static String waysBack(List<WriteFence> fences) {
    return fences.stream().map(fence -> "\n  " + fence.wayBack()).collect(Collectors.joining());
  }

  @Override
  public void close() throws IOException {
    source.close();
  }
}
