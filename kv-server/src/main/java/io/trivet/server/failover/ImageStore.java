package io.trivet.server.failover;

import io.trivet.storage.disk.Disk;
import io.trivet.storage.image.ImageManifest;
import io.trivet.storage.image.PinnedImage;
import java.io.IOException;
import java.util.random.RandomGenerator;

/// Where a member's images come from and go to. [StoredImages] is the real one.
///
/// Threads: any. All but the two sizes may block on the disk.
public interface ImageStore {
  /// Makes an image of the member's checkpoint.
  ///
  /// @param random draws its id
  /// @param maxPinnedBytes of WAL that the image may keep from being pruned
  PinnedImage make(RandomGenerator random, long maxPinnedBytes) throws IOException;

  /// The directory that receives an image; it is created if necessary.
  Disk incoming() throws IOException;

  /// The directory that [#incoming] becomes when its image is installed.
  Disk installed() throws IOException;

  /// Takes over the remote values of a whole incoming image, before it is marked complete.
  default void acquireIncoming() throws IOException {}

  /// Deletes an incoming image other than the offered one, if it holds remote values.
  default void releaseIncomingExcept(ImageManifest offered) throws IOException {}

  /// The free disk space beyond the reserve.
  long spareBytes();

  /// After how many bytes an incoming image, or its spool, is synced.
  long syncBytes();
}
