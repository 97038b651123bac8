package io.trivet.it.nemesis;

import java.util.HashMap;
import java.util.Map;
import java.util.stream.IntStream;

/// Cuts the power of all machines at once. The service must come back without an operator.
///
/// The history is checked as strictly as ever. Under `appendfsync always` the cut meets the full
/// load. Under `everysec` the last second may be lost, so the clients pause for longer than that,
/// and the last writes go to counters outside the history. If one of those is lost, its shard must
/// report an automatic resume. An elastic target gets no counters: that report is the metric of a
/// member that may have moved by then.
///
/// Threads: the test thread.
record PowerCut(Scene scene) {
  private static final long SYNCED_WITHIN_MS = 3_000;
  private static final long ANSWERS_WITHIN_MS = 30_000;

  /// Returns the check that follows the start.
  Scene.Step ofAllMachines() throws InterruptedException {
    Map<Integer, Long> counters = new HashMap<>();
    if (scene.target().nodes().syncsEveryWrite()) {
      cut();
    } else {
      scene
          .clients()
          .whilePaused(() -> {
            Nemesis.last(SYNCED_WITHIN_MS);
            if (!scene.target().isElastic()) {
              for (int shard : scene.target().shards()) {
                counters.put(shard, add(shard, 1));
              }
            }
            cut();
          });
    }
    return () -> {
      for (Map.Entry<Integer, Long> counter : counters.entrySet()) {
        expectLossReported(counter.getKey(), counter.getValue());
      }
    };
  }

  private void cut() {
    Member.killAtOnce(scene.target().members());
    scene.target().members().forEach(member -> member.machine().cutPower());
  }

  private void expectLossReported(int shard, long acknowledged) throws InterruptedException {
    String label = shard == 0 ? "" : "shard=\"" + shard + "\"";
    scene.await(
        "shard " + shard + " neither has its last write nor reports an automatic resume",
        ANSWERS_WITHIN_MS,
        () ->
            add(shard, 0) >= acknowledged
                || scene.health().sum("trivet_group_auto_resumes_total", label) > 0);
  }

  /// The new value of a shard's counter; -1 if the write was not acknowledged.
  private long add(int shard, int increment) throws InterruptedException {
    Target target = scene.target();
    String key =
        IntStream.iterate(0, number -> number + 1)
            .mapToObj(number -> "unsynced:" + number)
            .filter(each -> target.shard(each) == shard)
            .findFirst()
            .orElseThrow();
    Ground ground = scene.ground();
    String reply =
        Question.ask(
            ground, target, ground.client(scene.pulse().primary()), "INCRBY", key, "" + increment);
    return reply.matches("\\d+") ? Long.parseLong(reply) : -1;
  }
}
