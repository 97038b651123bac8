package io.trivet.storage.repository;

import io.trivet.storage.effect.SlotSpan;
import io.trivet.storage.image.ImageManifest;
import java.io.IOException;
import java.io.InputStream;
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

  /// Whole frames, from the image's redo sequence to the moment. To be asked for once.
  InputStream frames() throws IOException;
}
