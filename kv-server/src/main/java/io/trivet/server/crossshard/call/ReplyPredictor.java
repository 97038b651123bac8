package io.trivet.server.crossshard.call;

import io.trivet.server.crossshard.strategy.ScriptRounds.Command;
import io.trivet.server.reply.Reply;
import io.trivet.server.reply.ReplySize;
import io.trivet.server.script.ReplyHints;
import io.trivet.server.script.ReplyHints.Site;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Predicts the replies that the scripts of one attempt get. A wrong prediction costs time and
/// never changes a result.
///
/// The [ReplyHints] know only a site's last reply. But nothing else changes the keys of an attempt,
/// so in an EXEC of many scripts a counter or a queue's length has a constant stride (ADR 0138).
///
/// Threads: that of the attempt's scripts.
final class ReplyPredictor {
  /// A stride is trusted after so many repetitions, because a wrong one can restart the attempt.
  static final int MIN_REPETITIONS = 8;

  /// Beyond this, the least recently used series is dropped.
  private static final int MAX_SERIES = 256;

  private static final int MAX_REPLY_BYTES = 256;

  /// @param keyHash 0 for a key that is not declared
  private record Source(Site site, int database, int keyHash) {
    Source(Command command, Site site) {
      this(site, command.database(), site.key() < 0 ? 0 : command.request().word(1).hashCode());
    }
  }

  private final ReplyHints hints;
  private final @Nullable Set<Site> irregular;
  private final SequencedMap<Source, Series> series = new LinkedHashMap<>();
  private final Set<Site> extrapolated = new HashSet<>();

  /// @param irregular the sites that the request no longer predicts; thread-safe, and shared by its
  ///   attempts. Null to use only the hints
  ReplyPredictor(ReplyHints hints, @Nullable Set<Site> irregular) {
    this.hints = hints;
    this.irregular = irregular;
  }

  ReplyHints hints() {
    return hints;
  }

  /// The expected reply to a command that follows all deferred ones; null if the script must wait.
  @Nullable Reply predict(Command command, Site site) {
    if (irregular == null) {
      return hints.predict(site);
    }
    if (irregular.contains(site)) {
      return null;
    }
    Series known = series.get(new Source(command, site));
    if (known == null || known.repetitions < MIN_REPETITIONS) {
      return hints.predict(site);
    }
    if (extrapolated.size() < MAX_SERIES) {
      extrapolated.add(site);
    }
    return known.next();
  }

  /// Notes a real reply. All deferred commands get theirs before the next prediction.
  void record(Command command, Site site, Reply reply) {
    hints.record(site, reply);
    if (irregular == null) {
      return;
    }
    Source source = new Source(command, site);
    Series known = Objects.requireNonNullElseGet(series.remove(source), Series::new);
    if (!(reply instanceof Reply.Failure) && ReplySize.bytes(reply) <= MAX_REPLY_BYTES) {
      known.add(reply);
      series.put(source, known);
    }
    if (series.size() > MAX_SERIES) {
      series.pollFirstEntry();
    }
  }

  /// A wrong prediction has changed what a script calls. An error says nothing about other
  /// requests.
  void exclude(Site site, boolean wasError) {
    if (!wasError) {
      hints.exclude(site);
    }
    if (irregular != null && (wasError || extrapolated.contains(site))) {
      irregular.add(site);
    }
  }

  /// Integers with a constant stride, or equal replies of any other kind.
  private static final class Series {
    private Reply last = Reply.NONE;
    private long stride;
    private long repetitions;
    private long predictions;

    void add(Reply reply) {
      boolean repeats = reply.equals(last);
      if (reply instanceof Reply.Int64(long value) && last instanceof Reply.Int64(long before)) {
        repeats = value - before == stride;
        stride = value - before;
      }
      repetitions = repeats ? repetitions + 1 : 0;
      predictions = 0;
      last = reply;
    }

    Reply next() {
      predictions++;
      return last instanceof Reply.Int64(long value)
          ? Reply.integer(value + stride * predictions)
          : last;
    }
  }
}
