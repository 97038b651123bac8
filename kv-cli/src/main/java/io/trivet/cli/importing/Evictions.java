package io.trivet.cli.importing;

import io.trivet.cli.cluster.Lookout;
import io.trivet.cli.group.GroupSurvey;
import io.trivet.cli.group.MemberView;
import io.trivet.cli.group.Overview;
import io.trivet.cli.ingest.Words;
import io.trivet.cli.node.ClientPort;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Notices that the target deletes keys for want of memory, which no reply to a write tells.
///
/// Each copy counts for itself, since its start. So all copies are asked, which covers a hand-over;
/// if one is missed or has started anew, nobody knows, and that is told as well.
///
/// Threads: one.
final class Evictions {
  private static final Pattern EVICTING = Pattern.compile("maxmemory_policy:(allkeys|volatile)-");
  private static final Pattern LINE = Pattern.compile("(\\S+) (\\d{1,18})\n");

  /// Stands among the counts for a primary that cannot be asked.
  private static final String UNSEEN = "unseen";

  private final ClientPort entry;
  private final Target target;
  private final Path file;
  private final Progress progress;

  /// `evicted_keys` of each copy at the last look; empty while the target's policy evicts nothing.
  private Map<String, Long> counts = Map.of();

  /// @param file keeps the counts for a later run, in lines of `COPY COUNT`
  Evictions(ClientPort entry, Target target, Path file, Progress progress) {
    this.entry = entry;
    this.target = target;
    this.file = file;
    this.progress = progress;
  }

  /// Counts from now on.
  void begin() throws IOException {
    counts = mayEvict() ? read() : Map.of();
  }

  /// Has a later run [#resume] from the last look.
  void save() throws IOException {
    forget();
    if (!counts.isEmpty()) {
      Files.createDirectories(file.toAbsolutePath().getParent());
      Files.write(
          file, counts.entrySet().stream().map(e -> e.getKey() + " " + e.getValue()).toList());
    }
  }

  /// Counts from where an earlier run began.
  void resume() throws IOException {
    counts = new HashMap<>();
    Matcher line = LINE.matcher(Files.exists(file) ? Files.readString(file) : "");
    while (line.find()) {
      counts.put(line.group(1), Long.parseLong(line.group(2)));
    }
  }

  /// Tells the operator and a sink if keys were evicted since the last look, or may have been.
  void check(Target.RejectSink rejects) throws IOException {
    if (counts.isEmpty() && !mayEvict()) {
      return;
    }
    Map<String, Long> before = counts;
    counts = read();
    boolean isKnown = counts.keySet().equals(before.keySet()) && !counts.containsKey(UNSEEN);
    long evicted = 0;
    for (Map.Entry<String, Long> copy : counts.entrySet()) {
      long rise = copy.getValue() - before.getOrDefault(copy.getKey(), copy.getValue());
      isKnown &= rise >= 0;
      evicted += Math.max(0, rise);
    }
    if (evicted > 0 || !isKnown) {
      String what =
          evicted > 0
              ? "has evicted %,d keys: raise its maxmemory".formatted(evicted)
              : "may have evicted keys, because a member restarted or was unreachable:"
                  + " import with maxmemory-policy noeviction";
      progress.say("The target " + what + ".");
      rejects.take(new Place(0, Bytes.EMPTY), "the target " + what);
    }
  }

  /// No later run is to go on.
  void forget() throws IOException {
    Files.deleteIfExists(file);
  }

  private boolean mayEvict() throws IOException {
    for (int shard = 0; shard < target.shards().count(); shard++) {
      if (EVICTING.matcher(info(shard)).find()) {
        return true;
      }
    }
    return false;
  }

  private Map<String, Long> read() throws IOException {
    String info = info(0);
    String runId = field(info, "run_id");
    Map<String, Long> found = new HashMap<>();
    for (Overview.Part part : parts()) {
      if (part.survey().primary() == null) {
        found.put(UNSEEN, 0L);
      }
      for (MemberView copy : part.copies()) {
        String evicted = copy.field("evicted_keys");
        if (!evicted.isEmpty()) {
          found.put(part.number() + "/" + copy.field("run_id"), Long.valueOf(evicted));
        }
      }
    }
    // Behind a tunnel the addresses that the target announces lead to others, or nowhere.
    if (found.keySet().stream().anyMatch(copy -> copy.endsWith("/" + runId))) {
      return found;
    }
    return target.shards().isCluster()
        ? Map.of(UNSEEN, 0L)
        : Map.of("0/" + runId, Long.valueOf(field(info, "evicted_keys")));
  }

  /// None of a single node, or if the target does not tell.
  private List<Overview.Part> parts() {
    try {
      return target.shards().isCluster()
          ? new Lookout(List.of(entry), _ -> entry.login()).overview().parts()
          : Overview.of(GroupSurvey.around(entry.address(), entry.login())).parts();
    } catch (IOException _) {
      return List.of();
    }
  }

  private String info(int shard) throws IOException {
    return target.askShard(shard, 0, List.of(Words.of("INFO"))).getFirst().text();
  }

  private static String field(String info, String name) {
    Matcher field = Pattern.compile("(?m)^" + name + ":(\\S*)").matcher(info);
    return field.find() ? field.group(1) : "";
  }
}
