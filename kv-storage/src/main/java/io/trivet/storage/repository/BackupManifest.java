package io.trivet.storage.repository;

import io.trivet.storage.effect.SlotSpan;
import io.trivet.storage.image.ImageManifest;
import io.trivet.storage.object.Chunk;
import io.trivet.storage.object.SealedText;
import io.trivet.storage.pack.PackInfo;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// What a backup consists of. It is written last: a backup is there when its manifest is.
///
/// @param origin a word that all backups of a node, group or cluster have; empty if not known
/// @param timeMs of its cut, on the primaries' wall clocks; no frame in it is younger
/// @param map of the cluster, as text; empty for a node or a group
/// @param hasDigests whether the log of each shard has the primary's digests of all slots
public record BackupManifest(
    String id, String origin, long timeMs, String map, boolean hasDigests, List<Shard> shards) {

  private static final String KIND = "backup";

  /// An earlier release would ignore the packs, and prune them.
  private static final int FORMAT_WITH_PACKS = 2;

  /// The part of one shard: an image, and the log from its redo sequence to the cut.
  ///
  /// @param number 0 without a cluster
  /// @param files the chunks of each file of the image, in its order
  /// @param sequence of the cut
  /// @param last the frame that ends there; null if the primary's log had none
  /// @param slots that it owned at the cut; null without a cluster, and in backups of earlier
  ///   releases
  public record Shard(
      int number,
      ImageManifest image,
      List<List<Chunk>> files,
      List<Chunk> log,
      long sequence,
      @Nullable FrameMark last,
      @Nullable SlotSpan slots,
      List<PackInfo> packs) {
    /// One without remote values.
    public Shard(
        int number,
        ImageManifest image,
        List<List<Chunk>> files,
        List<Chunk> log,
        long sequence,
        @Nullable FrameMark last,
        @Nullable SlotSpan slots) {
      this(number, image, files, log, sequence, last, slots, List.of());
    }

    /// Of its files, its log and its packs.
    public long bytes() {
      return image.totalBytes()
          + sequence
          - image.redoSequence()
          + packs.stream().mapToLong(PackInfo::bytes).sum();
    }
  }

  /// Whether it is of that origin, or that is not known.
  public boolean mayBeOf(String other) {
    return origin.isEmpty() || other.isEmpty() || origin.equals(other);
  }

  boolean hasShard(int number) {
    return shards.stream().anyMatch(shard -> shard.number == number);
  }

  /// Of all shards.
  public long bytes() {
    return shards.stream().mapToLong(Shard::bytes).sum();
  }

  /// All chunks that it needs.
  public Set<Chunk> chunks() {
    Set<Chunk> all = new HashSet<>();
    for (Shard shard : shards) {
      shard.files.forEach(all::addAll);
      all.addAll(shard.log);
      shard.packs.forEach(pack -> all.add(pack.chunk()));
    }
    return all;
  }

  byte[] encode() throws IOException {
    SealedText text =
        shards.stream().allMatch(shard -> shard.packs.isEmpty())
            ? new SealedText(KIND)
            : new SealedText(KIND, FORMAT_WITH_PACKS);
    if (!origin.isEmpty()) {
      text.line("origin", origin);
    }
    text.line("time", Instant.ofEpochMilli(timeMs)).line("digests", hasDigests ? "yes" : "no");
    text.line("map", Base64.getEncoder().encodeToString(map.getBytes(StandardCharsets.UTF_8)));
    for (Shard shard : shards) {
      text.line("shard", shard.number).line("sequence", shard.sequence);
      if (shard.last != null) {
        text.line("frame", shard.last.text());
      }
      if (shard.slots != null) {
        text.line("slots", shard.slots);
      }
      text.line("image", Base64.getEncoder().encodeToString(shard.image.encode().array()));
      for (int i = 0; i < shard.files.size(); i++) {
        text.line("file " + shard.image.files().get(i).name(), sums(shard.files.get(i)));
      }
      shard.packs.forEach(pack -> pack.write(text));
      text.line("log", sums(shard.log));
    }
    return text.seal();
  }

  static BackupManifest decode(String id, String key, byte[] bytes) throws IOException {
    return SealedText.read(KIND, FORMAT_WITH_PACKS, key, bytes, lines -> parse(id, lines));
  }

  private static BackupManifest parse(String id, List<List<String>> lines) throws IOException {
    List<Shard> shards = new ArrayList<>();
    int from = 0;
    for (int i = 0; i < lines.size(); i++) {
      switch (lines.get(i).getFirst()) {
        case "shard" -> from = i;
        case "log" -> shards.add(shard(lines.subList(from, i + 1)));
        default -> {}
      }
    }
    return new BackupManifest(
        id,
        String.join("", SealedText.words(lines, "origin")),
        Instant.parse(SealedText.word(lines, "time")).toEpochMilli(),
        new String(
            Base64.getDecoder().decode(SealedText.word(lines, "map")), StandardCharsets.UTF_8),
        SealedText.word(lines, "digests").equals("yes"),
        shards);
  }

  private static Shard shard(List<List<String>> lines) throws IOException {
    byte[] image = Base64.getDecoder().decode(SealedText.word(lines, "image"));
    List<String> frame = SealedText.words(lines, "frame");
    List<String> slots = SealedText.words(lines, "slots");
    return new Shard(
        Integer.parseInt(SealedText.word(lines, "shard")),
        ImageManifest.decode(ByteBuffer.wrap(image)),
        lines.stream()
            .filter(line -> line.getFirst().equals("file"))
            .map(line -> chunks(line.subList(2, line.size())))
            .toList(),
        chunks(SealedText.words(lines, "log")),
        Long.parseLong(SealedText.word(lines, "sequence")),
        frame.isEmpty() ? null : FrameMark.parse(frame.getFirst()),
        slots.isEmpty() ? null : SlotSpan.parse(slots.getFirst()),
        PackInfo.allIn(lines));
  }

  private static Object[] sums(List<Chunk> chunks) {
    return chunks.stream().map(Chunk::sha256).toArray();
  }

  private static List<Chunk> chunks(List<String> sums) {
    return sums.stream().map(Chunk::new).toList();
  }
}
