package io.trivet.server.failover;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.trivet.raft.NodeId;
import io.trivet.server.replication.ImageFeed;
import io.trivet.storage.image.ImagePosition;
import io.trivet.storage.image.PinnedImage;
import io.trivet.storage.value.Bytes;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The images that a primary keeps for standbys which no log can feed: one for each, from its first
/// request until it follows or loses its copy. So a standby may reconnect or restart in between,
/// and finds its image and the log after it (H32).
///
/// Threads: any. Making an image waits for the disk, and holds up nothing that concerns another.
final class Images {
  private static final Logger LOG = LoggerFactory.getLogger(Images.class);

  private final ImageStore store;
  private final RandomGenerator random;
  private final long maxPinnedBytes;
  private final Executor disk;

  @GuardedBy("this")
  private final Map<NodeId, Kept> kept = new HashMap<>();

  @GuardedBy("this")
  private Set<NodeId> standbys = Set.of();

  /// @param maxPinnedBytes of log that an image may keep on the disk
  /// @param disk where images are deleted
  Images(ImageStore store, RandomGenerator random, long maxPinnedBytes, Executor disk) {
    this.store = store;
    this.random = random;
    this.maxPinnedBytes = maxPinnedBytes;
    this.disk = disk;
  }

  /// The image that the standby has begun, if it is kept, else a new one.
  ImageFeed open(NodeId standby, UUID begun) throws IOException {
    Kept present = find(standby);
    if (present != null && !present.isVoid() && idOf(present.image.manifest().id()).equals(begun)) {
      return present;
    }
    release(standby);
    Kept made = new Kept(store.make(random, maxPinnedBytes));
    if (!keep(standby, made)) {
      made.delete();
      throw new IOException("node " + standby + " is no longer a standby of this node");
    }
    LOG.info(
        "checkpoint copied bytes={} redoSequence={} standby={}",
        made.totalBytes(),
        made.image.manifest().redoSequence(),
        standby);
    return made;
  }

  /// Keeps images only for these nodes from now on. Has all others deleted, and those that have
  /// become void: their standbys may never return. Waits for nothing.
  synchronized void keepOnlyFor(Set<NodeId> nodes) {
    standbys = Set.copyOf(nodes);
    Map.copyOf(kept)
        .forEach((standby, image) -> {
          if (!standbys.contains(standby) || image.isVoid()) {
            release(standby);
          }
        });
  }

  /// Has the image of a standby deleted, if there is one. Waits for nothing.
  synchronized void release(NodeId standby) {
    Kept image = kept.remove(standby);
    if (image != null) {
      disk.execute(image::delete);
    }
  }

  /// The name under which a standby asks for an image again.
  static UUID idOf(long imageId) {
    return new UUID(0, imageId);
  }

  private synchronized @Nullable Kept find(NodeId standby) {
    return kept.get(standby);
  }

  /// The standby may have been retired while the image was made, and another session of it may have
  /// made one too.
  private synchronized boolean keep(NodeId standby, Kept image) {
    boolean isWanted = standbys.contains(standby);
    if (isWanted) {
      release(standby);
      kept.put(standby, image);
    }
    return isWanted;
  }

  /// An image on its way out. The last read of a closed session may overlap the first of the next.
  private static final class Kept implements ImageFeed {
    private final PinnedImage image;
    private volatile boolean isDiscarded;

    Kept(PinnedImage image) {
      this.image = image;
    }

    boolean isVoid() {
      return isDiscarded || image.isVoid();
    }

    synchronized void delete() {
      try {
        image.close();
      } catch (IOException e) {
        LOG.warn("cannot delete a checkpoint copy; the next start deletes it", e);
      }
    }

    @Override
    public Bytes manifest() {
      try {
        ByteBuffer encoded = image.manifest().encode();
        byte[] bytes = new byte[encoded.remaining()];
        encoded.get(bytes);
        return Bytes.of(bytes);
      } catch (IOException e) {
        throw new IllegalStateException("an own manifest", e);
      }
    }

    @Override
    public long totalBytes() {
      return image.manifest().totalBytes();
    }

    @Override
    public long bytesBefore(int file) {
      return image.manifest().bytesBefore(new ImagePosition(file, 0));
    }

    @Override
    public void keepLogFrom(long sequence) {
      image.keepLogFrom(sequence);
    }

    @Override
    public void discard() {
      isDiscarded = true;
    }

    @Override
    public synchronized void read(int file, long offset, ByteBuffer target) throws IOException {
      while (target.hasRemaining()) {
        int bytes = image.read(file, offset, target);
        if (bytes == 0) {
          throw new EOFException("file " + file + " of the image ends at " + offset);
        }
        offset += bytes;
      }
    }

    @Override
    public void close() {}
  }
}
