package io.trivet.storage.repository;

import io.trivet.storage.effect.SlotSpan;
import io.trivet.storage.image.ImageFile;
import io.trivet.storage.image.ImageManifest;
import io.trivet.storage.pack.ImagePacks;
import io.trivet.storage.pack.PackInfo;
import io.trivet.storage.pack.PackReader;
import io.trivet.storage.pack.PackSource;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The data of one shard at one moment, as an image and the frames that lead from there to it: from
/// a running primary or out of a repository.
///
/// Threads: one, which reads one stream at a time.
public interface ShardCopy {

  /// The number of the shard; 0 without a cluster.
  int number();

  /// The slots that the shard owns at the moment; null without a cluster, or if that is not
  /// recorded. Just after a split, the frames may not have dropped the others yet.
  @Nullable SlotSpan slots();

  /// The image.
  ImageManifest image();

  /// A file of the image, by its index there.
  InputStream file(int index) throws IOException;

  /// Where its remote values are read, also after the copy is closed.
  PackSource packSource();

  /// Whether it comes from a node with `tier-to`.
  default boolean isTiered() {
    return image().files().stream().anyMatch(file -> file.name().equals(ImagePacks.FILE));
  }

  /// The packs of its remote values.
  default List<PackInfo> packs() throws IOException {
    int index = image().files().stream().map(ImageFile::name).toList().indexOf(ImagePacks.FILE);
    return index < 0 ? List.of() : ImagePacks.decode(file(index).readAllBytes()).packs();
  }

  /// A new reader of those packs, or null if it is not tiered.
  default @Nullable PackReader packReader() {
    return isTiered() ? PackReader.forBulkReads(packSource()) : null;
  }

  /// The verified content of one of its packs.
  byte[] read(PackInfo pack) throws IOException;

  /// Whole frames, from the image's redo sequence to the moment. To be asked for once.
  InputStream frames() throws IOException;
}
