package io.trivet.server.failover;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.trivet.storage.disk.Disk;
import io.trivet.storage.disk.DiskFile;
import io.trivet.storage.disk.FileId;
import io.trivet.storage.frame.BadSectors;
import io.trivet.storage.frame.CorruptFrameException;
import io.trivet.storage.frame.MetadataFile;
import io.trivet.storage.log.GroupLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Records how far a member's WAL reaches, outside the WAL (ADR-0038). Without it, a WAL whose last
/// frames were zeroed, truncated or deleted looks like one that never had them.
///
/// ```
///  0       4       8           24         40        48        56        64     68
///  +-------+-------+-----------+----------+---------+---------+---------+------+
///  | magic | peer  | storage id| boot id  | files   | written | durable | crc  |
///  +-------+-------+-----------+----------+---------+---------+---------+------+
/// ```
///
/// Persistent, little-endian, named `log-end`; the fields are those of [Found]. The record fits one
/// sector and is overwritten in place after each batch, without a sync. It is therefore exact after
/// a crash of the process, and a lower bound after a power cut.
///
/// Threads: any.
final class LogEndMark implements AutoCloseable {

  static final String NAME = "log-end";

  private static final Logger LOG = LoggerFactory.getLogger(LogEndMark.class);

  /// Persistent: never change, never reuse. The ASCII text `TVE1`.
  private static final int MAGIC = 0x3145_5654;

  private static final int PEER_AT = 4;
  private static final int STORAGE_ID_AT = 8;
  private static final int BOOT_ID_AT = 24;
  private static final int FILES_AT = 40;
  private static final int WRITTEN_AT = 48;
  private static final int DURABLE_AT = 56;
  private static final int CRC_AT = 64;
  private static final int BYTES = 68;

  private final Disk disk;
  private volatile boolean hasPeer;
  private volatile boolean isDirty;
  private volatile long writtenSequence;
  private volatile long durableSequence;

  @GuardedBy("this")
  private final ByteBuffer record = ByteBuffer.allocateDirect(BYTES).order(ByteOrder.LITTLE_ENDIAN);

  @GuardedBy("this")
  private final CRC32C crc = new CRC32C();

  @GuardedBy("this")
  private @Nullable DiskFile file;

  @GuardedBy("this")
  private boolean isHeld;

  @GuardedBy("this")
  private boolean hasWarned;

  /// What the last process recorded.
  ///
  /// @param hasPeer whether another copy was in sync, with which the group can resume by itself
  /// @param bootId of the machine then: `writtenSequence` counts only under the same one
  /// @param isCopied whether these are copies of the files that the process had
  record Found(
      boolean hasPeer,
      UUID storageId,
      UUID bootId,
      boolean isCopied,
      long writtenSequence,
      long durableSequence) {}

  /// A mark that records nothing before [#begin].
  LogEndMark(Disk disk) {
    this.disk = disk;
  }

  /// The record in a member's directory; null if there is none, or if it is corrupt.
  static @Nullable Found read(Disk disk) throws IOException {
    if (!disk.list().contains(NAME)) {
      return null;
    }
    ByteBuffer bytes = ByteBuffer.allocate(BYTES).order(ByteOrder.LITTLE_ENDIAN);
    try (DiskFile stored = disk.open(NAME)) {
      BadSectors.readFully(disk, stored, bytes, 0);
    } catch (CorruptFrameException _) {
      return null;
    }
    if (bytes.hasRemaining()
        || bytes.getInt(0) != MAGIC
        || checksum(new CRC32C(), bytes) != bytes.getInt(CRC_AT)) {
      return null;
    }
    return new Found(
        bytes.getInt(PEER_AT) == 1,
        new UUID(bytes.getLong(STORAGE_ID_AT), bytes.getLong(STORAGE_ID_AT + Long.BYTES)),
        new UUID(bytes.getLong(BOOT_ID_AT), bytes.getLong(BOOT_ID_AT + Long.BYTES)),
        disk.list().contains(MemberFiles.IDENTITY) && bytes.getLong(FILES_AT) != files(disk, NAME),
        bytes.getLong(WRITTEN_AT),
        bytes.getLong(DURABLE_AT));
  }

  /// Replaces the record of the last process; durable on return.
  ///
  /// @param endSequence of the recovered log, all of which is synced
  synchronized void begin(UUID storageId, UUID bootId, long endSequence, boolean hadPeer)
      throws IOException {
    hasPeer = hadPeer;
    String unfinished = NAME + MetadataFile.UNFINISHED_SUFFIX;
    if (disk.list().contains(unfinished)) {
      disk.delete(unfinished);
    }
    try (DiskFile made = disk.create(unfinished)) {
      record.putInt(MAGIC).position(STORAGE_ID_AT);
      MemberFiles.put(MemberFiles.put(record, storageId), bootId);
      record.putLong(files(disk, unfinished)).putLong(endSequence).putLong(endSequence);
      write(made);
      made.sync(false);
    }
    disk.rename(unfinished, NAME);
    disk.syncDirectory();
    file = disk.open(NAME);
    publish();
  }

  /// The written sequence that is recorded; nothing beyond it may be acknowledged. Never waits for
  /// the disk.
  long writtenSequence() {
    return writtenSequence;
  }

  /// Likewise, the durable sequence.
  long durableSequence() {
    return durableSequence;
  }

  /// The log has grown, or is synced further. One write to the page cache.
  synchronized void advance(GroupLog log) {
    long written = log.writtenSequence();
    long durable = Math.min(written, log.durableSequence());
    if (!isHeld
        && (written != record.getLong(WRITTEN_AT) || durable != record.getLong(DURABLE_AT))) {
      record.putLong(WRITTEN_AT, written).putLong(DURABLE_AT, durable);
      update();
    }
  }

  /// Sets [Found#hasPeer] for the next write. Never waits for the disk.
  void peer(boolean isThere) {
    if (hasPeer != isThere) {
      hasPeer = isThere;
      isDirty = true;
    }
  }

  /// Lowers the mark before the log is truncated on purpose, and keeps it there until [#release].
  /// Blocks on the disk.
  void holdAt(long sequence) {
    synchronized (this) {
      isHeld = true;
      record.putLong(WRITTEN_AT, Math.min(sequence, record.getLong(WRITTEN_AT)));
      record.putLong(DURABLE_AT, Math.min(sequence, record.getLong(DURABLE_AT)));
    }
    sync();
  }

  /// The truncation is over: the mark follows the log again.
  synchronized void release(GroupLog log) {
    isHeld = false;
    advance(log);
  }

  /// Whether it has changed since the last [#sync]. Never waits for the disk.
  boolean isDirty() {
    return isDirty;
  }

  /// Makes the record durable. Blocks on the disk, and holds up no [#advance] meanwhile.
  void sync() {
    DiskFile open;
    synchronized (this) {
      update();
      open = file;
      isDirty = false;
    }
    try {
      if (open != null) {
        open.sync(true);
      }
    } catch (IOException e) {
      warn(e);
    }
  }

  /// Records nothing more.
  @Override
  public synchronized void close() throws IOException {
    DiskFile open = file;
    file = null;
    if (open != null) {
      open.close();
    }
  }

  @GuardedBy("this")
  private void update() {
    DiskFile open = file;
    try {
      if (open != null) {
        write(open);
        isDirty = true;
      }
    } catch (IOException e) {
      warn(e);
    }
    publish(); // also after a failed write, which must not stop replication
  }

  @GuardedBy("this")
  private void publish() {
    writtenSequence = record.getLong(WRITTEN_AT);
    durableSequence = record.getLong(DURABLE_AT);
  }

  @GuardedBy("this")
  private void write(DiskFile target) throws IOException {
    record.putInt(PEER_AT, hasPeer ? 1 : 0);
    int sum = checksum(crc, record);
    record.putInt(CRC_AT, sum);
    target.writeFully(record, 0);
  }

  /// A stale mark is safe: one too low detects less, one too high costs the copy its identity.
  private synchronized void warn(IOException cause) {
    if (!hasWarned) {
      hasWarned = true;
      LOG.warn(
          "cannot update {}; a loss of the newest WAL frames may go undetected at the next start."
              + " Check the disk reason={}",
          disk.describe(NAME),
          cause.getMessage());
    }
  }

  /// Leaves position and limit around the whole record.
  private static int checksum(CRC32C crc, ByteBuffer bytes) {
    crc.reset();
    crc.update(bytes.position(0).limit(CRC_AT));
    bytes.clear();
    return (int) crc.getValue();
  }

  /// `rsync` replaces only the mark, which changes; `cp` may get the same inode numbers again, but
  /// not the creation time of the identity, which never changes.
  private static long files(Disk disk, String markName) throws IOException {
    FileId identity = disk.id(MemberFiles.IDENTITY);
    long multiplier = 0x9E37_79B9_7F4A_7C15L;
    return (identity.inode() * multiplier + identity.createdNs()) * multiplier
        + disk.id(markName).inode();
  }
}
