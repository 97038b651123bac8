package io.trivet.storage.repository;

import io.trivet.storage.object.SealedText;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// An unbroken stretch of a shard's log in the archive. A primary goes on with the one whose last
/// frame its own log has; if there is none, after a gap or a fork, it begins another.
///
/// @param id the number of its shard, a dash, and a name of its own
/// @param begunMs since when it is the history of its shard, on the wall clock
/// @param reachMs it has all that was acknowledged before
/// @param last its last frame
/// @param splits that its frames record, in their order
/// @param restore identifies the last restore of its cluster (ADR 0176); empty if none is known
public record History(
    String id,
    long begunMs,
    long reachMs,
    FrameMark last,
    List<ArchivedSplit> splits,
    String restore) {
  private static final String KIND = "history";

  public History {
    splits = List.copyOf(splits);
  }

  /// A timeline that follows no restore.
  public History(
      String id, long begunMs, long reachMs, FrameMark last, List<ArchivedSplit> splits) {
    this(id, begunMs, reachMs, last, splits, "");
  }

  /// The id of a new one.
  public static String newId(int shard, long nowMs, RandomGenerator random) {
    return shard + "-" + Repository.newId(nowMs, random);
  }

  /// Whether an id is that of a history of the shard.
  static boolean isOf(String id, int shard) {
    return id.startsWith(shard + "-");
  }

  /// The split that created its shard; null unless it reaches back to that.
  @Nullable ArchivedSplit origin() {
    return splits.stream().filter(each -> isOf(id, each.split().child())).findFirst().orElse(null);
  }

  /// Whether it has a frame from after a backup point. The time alone does not tell, because a
  /// backup has that of the primary whose clock is furthest ahead.
  boolean isNewerThan(BackupManifest backup) {
    return last.timeMs() > backup.timeMs() || backup.shards().stream().anyMatch(this::endsAfter);
  }

  private boolean endsAfter(BackupManifest.Shard shard) {
    FrameMark end = shard.last();
    return isOf(id, shard.number())
        && last.sequence() > shard.sequence()
        && (end == null || last.timeMs() >= end.timeMs());
  }

  /// Whether it began after another timeline of its shard had ended.
  public boolean supersedes(History other) {
    return begunMs > other.reachMs
        && id.startsWith(other.id.substring(0, other.id.indexOf('-') + 1));
  }

  /// Whether it begins with the split that created its shard, so that older backups lead into it.
  public boolean beginsWithSplit() {
    return origin() != null;
  }

  /// For people.
  public String describe() {
    return "%s from %s to %s, sequence %d"
        .formatted(
            id, Instant.ofEpochMilli(begunMs), Instant.ofEpochMilli(reachMs), last.sequence());
  }

  byte[] encode() {
    SealedText text =
        new SealedText(KIND)
            .line("begun", Instant.ofEpochMilli(begunMs))
            .line("reach", Instant.ofEpochMilli(reachMs))
            .line("frame", last.text());
    splits.forEach(split -> text.line("split", split.text()));
    if (!restore.isEmpty()) {
      text.line("restore", restore);
    }
    return text.seal();
  }

  static History decode(String id, String key, byte[] bytes) throws IOException {
    return SealedText.read(
        KIND,
        key,
        bytes,
        lines ->
            new History(
                id,
                Instant.parse(SealedText.word(lines, "begun")).toEpochMilli(),
                Instant.parse(SealedText.word(lines, "reach")).toEpochMilli(),
                FrameMark.parse(SealedText.word(lines, "frame")),
                lines.stream()
                    .filter(line -> line.getFirst().equals("split"))
                    .map(line -> ArchivedSplit.parse(line.subList(1, line.size())))
                    .toList(),
                String.join("", SealedText.words(lines, "restore"))));
  }
}
