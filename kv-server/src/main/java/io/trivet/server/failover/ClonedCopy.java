package io.trivet.server.failover;

import io.trivet.raft.Incarnation;
import io.trivet.raft.LogPosition;
import io.trivet.storage.disk.RealDisk;
import io.trivet.storage.frame.MetadataFile;
import io.trivet.storage.log.EpochTable;
import io.trivet.storage.member.CloneInstall;
import io.trivet.storage.member.DataDirectory;
import io.trivet.storage.platform.BootId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The copy that a running clone becomes in the child shard of a split (ADR 0068). Its identity is
/// drawn before the split is decided, because the decision names it.
///
/// ```
/// DIR/clone/identity   storage id: two u64, boot id: two u64, parent's epoch i32
/// ```
///
/// Persistent, little-endian, a [MetadataFile]: never change, never reuse.
///
/// Threads: one at a time for a directory. Blocks on the disk; changes are durable on return.
///
/// @param parentEpoch in which it was cloned
public record ClonedCopy(Incarnation incarnation, int parentEpoch) {

  private static final String NAME = "identity";
  private static final int KIND = 30;

  /// Gives the clone that has just begun in a member's directory an identity of its own.
  public static ClonedCopy identify(Path member, int parentEpoch, RandomGenerator random)
      throws IOException {
    UUID storageId = new UUID(random.nextLong(), random.nextLong());
    UUID bootId = BootId.current();
    ByteBuffer bytes =
        ByteBuffer.allocate(4 * Long.BYTES + Integer.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    file(member)
        .replace(
            MemberFiles.put(MemberFiles.put(bytes, storageId), bootId).putInt(parentEpoch).flip());
    return new ClonedCopy(new Incarnation(storageId, bootId), parentEpoch);
  }

  /// The clone in a member's directory. Null if there is none, or if it has no identity: no split
  /// can name such a one, so it may be discarded.
  ///
  /// @throws io.trivet.storage.frame.CorruptFrameException if its identity is corrupt
  public static @Nullable ClonedCopy in(Path member) throws IOException {
    ByteBuffer bytes =
        Files.isDirectory(CloneInstall.clonePath(member)) ? file(member).read() : null;
    if (bytes == null) {
      return null;
    }
    UUID storageId = new UUID(bytes.getLong(), bytes.getLong());
    UUID bootId = new UUID(bytes.getLong(), bytes.getLong());
    return new ClonedCopy(new Incarnation(storageId, bootId), bytes.getInt());
  }

  /// Makes the closed clone the member's data, under its identity and as a log of the child's
  /// group. After a crash it may be called again; once it has succeeded, it does nothing.
  ///
  /// @param endSequence of the split, through which the clone was synced: a start that finds less
  ///   renews the identity (ADR 0038). 0 if the split's record was not seen
  /// @throws IOException if the member has other data, or the clone has no identity
  public static void adopt(Path member, long endSequence) throws IOException {
    ClonedCopy clone = in(member);
    if (clone == null && Files.exists(CloneInstall.clonePath(member))) {
      throw new IOException(member + " has a clone that no split can name: discard it");
    }
    if (clone != null && !DataDirectory.hasData(member)) {
      Path wal = DataDirectory.wal(CloneInstall.clonePath(member));
      int epoch =
          Files.isDirectory(wal)
              ? EpochTable.storedIn(RealDisk.at(wal)).epochOf(endSequence)
              : clone.parentEpoch;
      MemberFiles.inherit(
          RealDisk.at(member.resolve(GroupNode.MEMBER)),
          clone.incarnation,
          new LogPosition(epoch, endSequence));
    }
    CloneInstall.adopt(member);
  }

  /// Deletes the closed clone, and the member files that an interrupted [#adopt] has written for
  /// it.
  public static void discard(Path member) throws IOException {
    if (Files.exists(CloneInstall.clonePath(member)) && !DataDirectory.hasData(member)) {
      RealDisk.deleteAt(member.resolve(GroupNode.MEMBER));
    }
    CloneInstall.discard(member);
  }

  private static MetadataFile file(Path member) throws IOException {
    return new MetadataFile(RealDisk.at(CloneInstall.clonePath(member)), NAME, KIND);
  }
}
