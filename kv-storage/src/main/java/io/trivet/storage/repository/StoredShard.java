package io.trivet.storage.repository;

import io.trivet.storage.effect.SlotSpan;
import io.trivet.storage.image.ImageManifest;
import io.trivet.storage.object.Chunk;
import io.trivet.storage.pack.PackId;
import io.trivet.storage.pack.PackInfo;
import io.trivet.storage.pack.PackSource;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A shard at a recovery point: a backup's part, and the archived WAL that leads on from it. After
/// a split, the part is an ancestor's, and the WAL is that of each ancestor up to its split.
///
/// @param source the backup's part
/// @param legs in the order of replay
record StoredShard(
    Repository repository,
    int number,
    @Nullable SlotSpan slots,
    BackupManifest.Shard source,
    List<StoredShard.Leg> legs)
    implements ShardCopy {

  /// The frames of a timeline from a sequence up to a point.
  record Leg(History history, long from, Moment until) {}

  /// A backup's part as it is.
  static StoredShard of(Repository repository, BackupManifest.Shard source) {
    return new StoredShard(repository, source.number(), source.slots(), source, List.of());
  }

  /// The same with more frames, if there is a timeline.
  StoredShard then(@Nullable History history, long from, Moment until) {
    List<Leg> more = new ArrayList<>(legs);
    if (history != null) {
      more.add(new Leg(history, from, until));
    }
    return new StoredShard(repository, number, slots, source, more);
  }

  /// The same without the frames after a sequence, which is in the leg with that index.
  StoredShard endingAt(int leg, long sequence) {
    Leg last = legs.get(leg);
    return new StoredShard(repository, number, slots, source, legs.subList(0, leg))
        .then(last.history, last.from, new Moment.AtSequence(sequence));
  }

  /// The same data as that of a shard which a split has left.
  StoredShard as(int shard, SlotSpan kept) {
    return new StoredShard(repository, shard, kept, source, legs);
  }

  @Override
  public ImageManifest image() {
    return source.image();
  }

  @Override
  public InputStream file(int index) {
    return repository.read(source.files().get(index));
  }

  @Override
  public PackSource packSource() {
    Map<PackId, Chunk> chunks =
        source.packs().stream().collect(Collectors.toMap(PackInfo::id, PackInfo::chunk));
    return (pack, offset, length) ->
        chunks.containsKey(pack)
            ? repository.store().get(Repository.key(chunks.get(pack)), offset, length)
            : null;
  }

  @Override
  public byte[] read(PackInfo pack) throws IOException {
    return repository.get(pack.chunk());
  }

  @Override
  public InputStream frames() throws IOException {
    InputStream frames = repository.read(source.log());
    for (Leg leg : legs) {
      frames = new SequenceInputStream(frames, frames(leg));
    }
    return frames;
  }

  /// The archived frames of one leg.
  InputStream frames(Leg leg) throws IOException {
    InputStream archived = repository.archive().read(leg.history, leg.from);
    return new PieceStream(new FramesUntil(archived, leg.from, leg.until));
  }
}
