package io.trivet.server.failover;

import io.trivet.raft.ConfigVersion;
import io.trivet.raft.Incarnation;
import io.trivet.raft.LogPosition;
import io.trivet.raft.group.EpochFence;
import io.trivet.storage.digest.SlotDifference;
import io.trivet.storage.disk.Disk;
import io.trivet.storage.frame.CorruptFrameException;
import io.trivet.storage.frame.MetadataFile;
import io.trivet.storage.log.GroupLog;
import io.trivet.storage.log.LogLineage;
import io.trivet.storage.member.ImageOutcome;
import io.trivet.storage.platform.BootId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What a member with data keeps of itself beside the data: which copy it is, what it promised, and
/// whether the copy was found to be another than the primary's.
///
/// A copy that differs is no copy: the next start gives it an identity that no in-sync set names,
/// so that nobody counts on it and it is not appointed, and it takes an image before it follows.
///
/// ```
/// identity   storage id: two u64
/// fence      promised epoch i32, nominated i8 (0 or 1), and if 1: epoch i32, version i64
/// difference storage id: two u64, slot i32, sequence i64, digests u64 (primary) and u64 (own);
///            no bytes: there is none
/// origin     i32: the newest epoch of the log that was here before the node became a member; 0 when
///            there was none, and as soon as the log is the group's
/// boot       boot id of the machine: two u64, boot id that the copy has on it: two u64, clean i8 (0
///            or 1), and if 1 the end of the log: epoch i32, sequence i64
/// log-end    no MetadataFile: see LogEndMark
/// awaits-data  no MetadataFile, and empty: the group is to begin with the data of the other copy
/// ```
///
/// A copy is vouched for under the boot id that it had when it acknowledged. It keeps that id over
/// a new start of the machine if it had stopped with everything synced: `clean` says so, of the
/// very log that ended there, from the end of a process to the beginning of the next. A log that
/// ends elsewhere is other data or has lost some, and the copy takes the machine's new boot id.
///
/// Epochs name frames within one group only (I1). A log that was begun without the group must
/// therefore not be compared with one of the group's: it may found a group, whose epochs are above
/// its own, and it follows nobody.
///
/// A corrupt or missing file does not stop the start. Whatever it may have said, the copy is safe
/// under a new identity, which no in-sync set names; it is admitted again when it has caught up.
///
/// Persistent, little-endian, each a [MetadataFile]: never change, never reuse.
///
/// Threads: one at a time. Blocks on the disk.
///
/// This file is long because it alone knows these formats, and so also repairs them.
final class MemberFiles {

  static final String IDENTITY = "identity";

  private static final Logger LOG = LoggerFactory.getLogger(MemberFiles.class);

  private static final String FENCE = "fence";
  private static final String DIFFERENCE = "difference";
  private static final String ORIGIN = "origin";
  private static final String BOOT = "boot";
  private static final String AWAITS_DATA = "awaits-data";

  private static final int IDENTITY_KIND = 3;
  private static final int FENCE_KIND = 4;
  private static final int DIFFERENCE_KIND = 5;
  private static final int ORIGIN_KIND = 7;
  private static final int BOOT_KIND = 15;
  private static final int BOOT_BYTES = 4 * Long.BYTES + 1 + Integer.BYTES + Long.BYTES;
  private static final int FENCE_BYTES = Integer.BYTES + 1 + Integer.BYTES + Long.BYTES;

  private static final int DIFFERENCE_BYTES = 5 * Long.BYTES + Integer.BYTES;

  private final Disk disk;
  private final MetadataFile fenceFile;
  private final MetadataFile differenceFile;
  private final MetadataFile bootFile;
  private final MetadataFile originFile;
  private final LogEndMark logEnd;
  private final Boot boot;
  private UUID storageId; // final once the start has returned
  private volatile int originEpoch;
  private volatile boolean awaitsData;
  private EpochFence fence;
  private boolean wasCorrupt;
  private @Nullable GroupDataMark groupData;
  private volatile @Nullable SlotDifference difference;

  /// What was found, and of which copy.
  private record Found(UUID storageId, SlotDifference difference) {}

  /// @param machine the start of the machine
  /// @param copy the boot id that the copy has on it
  /// @param cleanEnd where the log ended when all of it was synced and the process stopped; null
  ///   while a process runs, and after one that did not stop by itself
  private record Boot(UUID machine, UUID copy, @Nullable LogPosition cleanEnd) {}

  private MemberFiles(
      Disk disk,
      MetadataFile fenceFile,
      MetadataFile differenceFile,
      MetadataFile bootFile,
      MetadataFile originFile,
      Boot boot,
      UUID storageId,
      int originEpoch,
      EpochFence fence,
      @Nullable SlotDifference difference)
      throws IOException {
    this.disk = disk;
    this.awaitsData = disk.list().contains(AWAITS_DATA);
    this.fenceFile = fenceFile;
    this.differenceFile = differenceFile;
    this.bootFile = bootFile;
    this.originFile = originFile;
    this.logEnd = new LogEndMark(disk);
    this.boot = boot;
    this.storageId = storageId;
    this.originEpoch = originEpoch;
    this.fence = fence;
    this.difference = difference;
  }

  /// Opens the files of a member that starts. A copy that may have lost anything it acknowledged or
  /// promised gets a new identity first, durably (I6).
  ///
  /// @param log recovered, and not written to yet
  /// @param image what this start did with an image
  /// @param machineBootId of this start of the machine
  static MemberFiles start(
      Disk disk, RandomGenerator random, GroupLog log, ImageOutcome image, UUID machineBootId)
      throws IOException {
    if (BootId.isSubstitute(machineBootId)) {
      LOG.warn(
          "this system reports no boot id, so every crash of this process counts as a power cut:"
              + " afterwards this copy needs the other copy before it can be promoted");
    }
    LogEndMark.Found mark = LogEndMark.read(disk);
    boolean wasCorrupt = areIn(disk) && repair(disk, random, log.lineage(), mark);
    if (areIn(disk) && image != ImageOutcome.INSTALLED) {
      wasCorrupt |= renewIfSuspect(disk, random, log, mark, machineBootId);
    }
    renewAfterLoss(disk, random, log);
    MemberFiles files = open(disk, random, log.lineage(), machineBootId);
    files.started(image);
    files.wasCorrupt = wasCorrupt;
    if (!disk.list().contains(FENCE)) {
      files.fenceFile.replace(encode(files.fence)); // beside a mark, a missing one was deleted
    }
    files.logEnd.begin(
        files.storageId, machineBootId, log.writtenSequence(), mark != null && mark.hasPeer());
    return files;
  }

  /// [#start] under `persistence none`. The copy has lost everything, so it gets a new identity at
  /// each start (I6). That identity is never written, so no later process can have it, whatever its
  /// settings or its release. The end of the log is not recorded either.
  ///
  /// Only the start that takes over the slots of a split keeps the identity from [#inherit].
  static MemberFiles startVolatile(
      Disk disk, RandomGenerator random, GroupLog log, ImageOutcome image, UUID machineBootId)
      throws IOException {
    boolean wasCorrupt = areIn(disk) && repair(disk, random, log.lineage(), LogEndMark.read(disk));
    MemberFiles files = open(disk, random, log.lineage(), machineBootId);
    boolean isSplitOff = image == ImageOutcome.NONE && log.appendedSequence() > 0;
    if (!isSplitOff) {
      files.storageId = Incarnation.renewedOnSameDisk(files.storageId, random);
    }
    files.started(image);
    files.wasCorrupt = wasCorrupt;
    files.logEnd.advance(log);
    return files;
  }

  /// Gives a copy of the group's data whose files were all deleted a new identity, before [#start]
  /// would take the data for a single node's. Returns whether it did.
  static boolean replaceIfDeleted(Disk disk, RandomGenerator random, GroupDataMark groupData)
      throws IOException {
    if (areIn(disk) || !groupData.isSet()) {
      return false;
    }
    renew(disk, random);
    warnOfNewIdentity(disk, "its member files were deleted");
    return true;
  }

  /// Replaces files that are corrupt or were deleted; returns whether there were any.
  private static boolean repair(
      Disk disk, RandomGenerator random, LogLineage log, LogEndMark.@Nullable Found mark)
      throws IOException {
    List<String> names = disk.list();
    boolean isIdentityLost = !names.contains(IDENTITY) || isCorrupt(disk, IDENTITY, IDENTITY_KIND);
    boolean isFenceLost = names.contains(FENCE) ? isCorrupt(disk, FENCE, FENCE_KIND) : mark != null;
    if (isIdentityLost && mark == null) {
      renew(disk, random);
    } else if (isIdentityLost || isFenceLost) {
      UUID before = isIdentityLost && mark != null ? mark.storageId() : storageId(disk);
      identify(disk, Incarnation.renewedOnSameDisk(before, random));
    }
    MetadataFile fence = new MetadataFile(disk, FENCE, FENCE_KIND);
    if (isIdentityLost || isFenceLost) {
      warnOfNewIdentity(disk, (isIdentityLost ? IDENTITY : FENCE) + " is corrupt or missing");
    }
    if (isFenceLost) {
      fence.replace(encode(EpochFence.OPEN)); // the agent reads the quorum before it follows
    }
    boolean isBootLost = isCorrupt(disk, BOOT, BOOT_KIND);
    if (isBootLost) {
      disk.delete(BOOT); // the copy takes the boot id of the machine
    }
    boolean isOriginLost = isCorrupt(disk, ORIGIN, ORIGIN_KIND);
    if (isOriginLost) {
      int lastEpoch = log.epochs().lastEpoch();
      boolean isOfGroup =
          !decode(fence.read()).equals(EpochFence.OPEN) || !log.epochs().isOwn(lastEpoch);
      new MetadataFile(disk, ORIGIN, ORIGIN_KIND)
          .replace(allocate(Integer.BYTES).putInt(isOfGroup ? 0 : lastEpoch).flip());
    }
    boolean isDifferenceLost = isCorrupt(disk, DIFFERENCE, DIFFERENCE_KIND);
    if (isDifferenceLost) {
      new MetadataFile(disk, DIFFERENCE, DIFFERENCE_KIND)
          .replace(encode(new Found(storageId(disk), new SlotDifference(0, 0, 0, 0))));
    }
    return isIdentityLost || isFenceLost || isBootLost || isOriginLost || isDifferenceLost;
  }

  private static boolean isCorrupt(Disk disk, String name, int kind) throws IOException {
    try {
      ByteBuffer _ = new MetadataFile(disk, name, kind).read();
      return false;
    } catch (CorruptFrameException _) {
      LOG.warn("member file is corrupt and is replaced file={}", disk.describe(name));
      return true;
    }
  }

  /// Returns whether the WAL is certain to have lost frames.
  private static boolean renewIfSuspect(
      Disk disk,
      RandomGenerator random,
      GroupLog log,
      LogEndMark.@Nullable Found mark,
      UUID machineBootId)
      throws IOException {
    Boot before = boot(new MetadataFile(disk, BOOT, BOOT_KIND).read());
    boolean isSameBoot =
        mark != null
            && mark.bootId().equals(machineBootId)
            && (before == null || before.machine.equals(machineBootId));
    long end = log.writtenSequence();
    String reason = SuspectedLoss.reason(mark, isSameBoot, end, log.recovery().cutTail());
    if (reason == null
        && mark != null
        && (BootId.isSubstitute(machineBootId) || BootId.isSubstitute(mark.bootId()))) {
      // The machine may or may not have restarted, so the copy must pass the checks of both cases.
      reason = SuspectedLoss.reason(mark, true, end, log.recovery().cutTail());
    }
    if (reason != null) {
      identify(disk, Incarnation.renewedOnSameDisk(storageId(disk), random));
      warnOfNewIdentity(disk, reason);
    }
    return mark != null && end < (isSameBoot ? mark.writtenSequence() : mark.durableSequence());
  }

  private static void warnOfNewIdentity(Disk disk, String reason) {
    LOG.warn(
        "this copy may have lost acknowledged writes: {}. It is not eligible for promotion until it"
            + " has caught up with the other copy file={}",
        reason,
        disk.describe(IDENTITY));
  }

  /// Reads the files; a directory without them is that of a new copy, and gets an id of its own
  /// (I6). The mark of a clean stop is gone on return, durably.
  ///
  /// @param log as it is beside them, before anything is written to it
  /// @param machineBootId of this start of the machine
  /// @throws io.trivet.storage.frame.CorruptFrameException if they are not what was written
  static MemberFiles open(Disk disk, RandomGenerator random, LogLineage log, UUID machineBootId)
      throws IOException {
    MetadataFile identity = new MetadataFile(disk, IDENTITY, IDENTITY_KIND);
    MetadataFile fence = new MetadataFile(disk, FENCE, FENCE_KIND);
    MetadataFile differenceFile = new MetadataFile(disk, DIFFERENCE, DIFFERENCE_KIND);
    Found found = found(differenceFile.read());
    ByteBuffer known = identity.read();
    UUID storageId = known == null ? null : uuid(known);
    MetadataFile origin = new MetadataFile(disk, ORIGIN, ORIGIN_KIND);
    if (storageId == null) {
      origin.replace(allocate(Integer.BYTES).putInt(log.epochs().lastEpoch()).flip());
    }
    if (storageId == null || (found != null && found.storageId.equals(storageId))) {
      storageId = renew(disk, random);
    }
    ByteBuffer before = origin.read();
    MetadataFile bootFile = new MetadataFile(disk, BOOT, BOOT_KIND);
    Boot boot = begun(boot(bootFile.read()), end(log), machineBootId);
    bootFile.replace(encode(boot));
    return new MemberFiles(
        disk,
        fence,
        differenceFile,
        bootFile,
        origin,
        boot,
        storageId,
        before == null ? 0 : before.getInt(),
        decode(fence.read()),
        found == null ? null : found.difference);
  }

  /// A copy whose log has lost what it may have acknowledged is another one from the next [#open]
  /// on (I6). Once for each loss: an operator may appoint it as what it is then, and it may die
  /// before its log goes on. A cut tail, which the caller has judged, also counts once: after a
  /// reboot, the torn write of a kill would look like a loss.
  static void renewAfterLoss(Disk disk, RandomGenerator random, GroupLog log) throws IOException {
    if (log.recovery().isDamaged() && areIn(disk)) {
      renew(disk, random);
    }
    log.lossIsKnown();
  }

  /// Whether the data beside these files is a copy of the group's, which a resync can replace.
  static boolean areOfGroup(Disk disk) throws IOException {
    try {
      ByteBuffer origin = new MetadataFile(disk, ORIGIN, ORIGIN_KIND).read();
      return areIn(disk) && (origin == null || origin.getInt() == 0);
    } catch (CorruptFrameException _) {
      return false;
    }
  }

  /// Writes the files of a copy whose log was synced through `end` in another group, from which
  /// this one is split. It is as if the copy had stopped cleanly there. Durable on return.
  static void inherit(Disk disk, Incarnation copy, LogPosition end) throws IOException {
    if (disk.list().contains(ORIGIN)) {
      disk.delete(ORIGIN); // without it, the log counts as the group's
    }
    if (!disk.list().contains(FENCE)) {
      new MetadataFile(disk, FENCE, FENCE_KIND).replace(encode(EpochFence.OPEN));
    }
    identify(disk, copy.storageId());
    new MetadataFile(disk, BOOT, BOOT_KIND)
        .replace(encode(new Boot(copy.bootId(), copy.bootId(), end)));
    try (LogEndMark mark = new LogEndMark(disk)) {
      mark.begin(copy.storageId(), copy.bootId(), end.sequence(), false);
    }
  }

  /// The data is about to be set aside: the empty copy that follows is another one (I6), and keeps
  /// only the promises. Durable on return.
  static void forgetCopy(Disk disk, RandomGenerator random) throws IOException {
    renew(disk, random);
    for (String name : disk.list()) {
      if (name.equals(LogEndMark.NAME) || name.equals(DIFFERENCE)) {
        disk.delete(name);
      }
    }
    disk.syncDirectory();
  }

  /// Gives the copy an identity that has nothing in common with its last one; durable on return.
  private static UUID renew(Disk disk, RandomGenerator random) throws IOException {
    UUID storageId = new UUID(random.nextLong(), random.nextLong());
    identify(disk, storageId);
    return storageId;
  }

  private static void identify(Disk disk, UUID storageId) throws IOException {
    new MetadataFile(disk, IDENTITY, IDENTITY_KIND)
        .replace(put(allocate(2 * Long.BYTES), storageId).flip());
  }

  private static UUID storageId(Disk disk) throws IOException {
    return uuid(Objects.requireNonNull(new MetadataFile(disk, IDENTITY, IDENTITY_KIND).read()));
  }

  /// Whether a directory has files of a member in it.
  static boolean areIn(Disk disk) throws IOException {
    List<String> names = disk.list();
    return names.contains(IDENTITY) || names.contains(BOOT);
  }

  /// Notes in the directory of a new copy that the other one has data; durable on return.
  static void awaitData(Disk disk) throws IOException {
    disk.create(AWAITS_DATA).close();
    disk.syncDirectory();
  }

  /// Whether a directory has that note.
  static boolean awaitsData(Path directory) {
    return Files.exists(directory.resolve(AWAITS_DATA));
  }

  /// Whether the group must not begin empty, since the other copy is to bring restored data.
  ///
  /// Threads: any.
  boolean awaitsData() {
    return awaitsData;
  }

  /// Whether a log with this newest epoch was begun without the group, and has not founded it.
  ///
  /// Threads: any.
  boolean isOfNoGroup(int lastEpoch) {
    return originEpoch > 0 && lastEpoch <= originEpoch;
  }

  /// The log is the group's from now on, also when it is cut to where the group began; durable on
  /// return.
  void ofGroup() throws IOException {
    if (awaitsData) {
      disk.delete(AWAITS_DATA);
      disk.syncDirectory();
      awaitsData = false;
    }
    if (originEpoch > 0) {
      originFile.replace(allocate(Integer.BYTES).putInt(0).flip());
      originEpoch = 0;
      if (groupData != null) {
        groupData.set();
      }
    }
  }

  /// Keeps this mark set whenever the log is the group's, from now on.
  void maintain(GroupDataMark mark) throws IOException {
    groupData = mark;
    if (originEpoch == 0) {
      mark.set();
    } else {
      mark.clear();
    }
  }

  /// Whether this start found a corrupt member file, or a WAL that has lost frames.
  boolean wasCorrupt() {
    return wasCorrupt;
  }

  /// How far the log reaches.
  ///
  /// Threads: any.
  LogEndMark logEnd() {
    return logEnd;
  }

  /// This copy as it now is.
  Incarnation incarnation() {
    return new Incarnation(storageId, boot.copy);
  }

  /// The process is about to end: all of the log is synced, and nothing enters it any more. Durable
  /// on return.
  void stopped(LogLineage log) throws IOException {
    bootFile.replace(encode(new Boot(boot.machine, boot.copy, end(log))));
  }

  /// What was promised last.
  EpochFence fence() {
    return fence;
  }

  /// Promises; durable on return.
  void save(EpochFence promised) throws IOException {
    if (promised.equals(fence)) {
      return;
    }
    fenceFile.replace(encode(promised));
    fence = promised;
  }

  /// What this copy was found to differ in; null if nothing is known against it.
  ///
  /// Threads: any.
  @Nullable SlotDifference difference() {
    return difference;
  }

  /// The copy is not what the primary's is; durable on return. Its identity is given up at the next
  /// start.
  void differs(SlotDifference found) throws IOException {
    differenceFile.replace(encode(new Found(storageId, found)));
    difference = found;
  }

  /// What was found of this copy is forgotten if the start has put another one in its place;
  /// durable on return.
  void started(ImageOutcome image) throws IOException {
    if (difference != null && image == ImageOutcome.INSTALLED) {
      differenceFile.delete();
      disk.syncDirectory();
      difference = null;
    }
  }

  /// What holds from the beginning of a process on.
  private static Boot begun(@Nullable Boot before, LogPosition logEnd, UUID machineBootId) {
    if (before == null) {
      return new Boot(machineBootId, machineBootId, null);
    }
    boolean isSame = before.machine.equals(machineBootId) || logEnd.equals(before.cleanEnd);
    return new Boot(machineBootId, isSame ? before.copy : machineBootId, null);
  }

  private static LogPosition end(LogLineage log) {
    return new LogPosition(log.epochs().epochOf(log.endSequence()), log.endSequence());
  }

  private static @Nullable Boot boot(@Nullable ByteBuffer bytes) {
    if (bytes == null) {
      return null;
    }
    UUID machine = uuid(bytes);
    UUID copy = uuid(bytes);
    boolean isClean = bytes.get() == 1;
    return new Boot(
        machine, copy, isClean ? new LogPosition(bytes.getInt(), bytes.getLong()) : null);
  }

  private static ByteBuffer encode(Boot boot) {
    ByteBuffer bytes = put(put(allocate(BOOT_BYTES), boot.machine), boot.copy);
    LogPosition end = boot.cleanEnd;
    bytes.put((byte) (end == null ? 0 : 1));
    if (end != null) {
      bytes.putInt(end.epoch()).putLong(end.sequence());
    }
    return bytes.flip();
  }

  private static ByteBuffer encode(EpochFence promised) {
    ByteBuffer bytes = allocate(FENCE_BYTES).putInt(promised.promisedEpoch());
    ConfigVersion nomination = promised.nominatedOn();
    bytes.put((byte) (nomination == null ? 0 : 1));
    if (nomination != null) {
      bytes.putInt(nomination.epoch()).putLong(nomination.version());
    }
    return bytes.flip();
  }

  private static ByteBuffer encode(Found found) {
    SlotDifference difference = found.difference;
    ByteBuffer bytes = put(allocate(DIFFERENCE_BYTES), found.storageId);
    bytes.putInt(difference.slot()).putLong(difference.sequence());
    return bytes.putLong(difference.primaryDigest()).putLong(difference.ownDigest()).flip();
  }

  private static @Nullable Found found(@Nullable ByteBuffer bytes) {
    if (bytes == null || !bytes.hasRemaining()) {
      return null;
    }
    return new Found(
        uuid(bytes),
        new SlotDifference(bytes.getInt(), bytes.getLong(), bytes.getLong(), bytes.getLong()));
  }

  private static UUID uuid(ByteBuffer bytes) {
    return new UUID(bytes.getLong(), bytes.getLong());
  }

  /// Appends an id to a record.
  static ByteBuffer put(ByteBuffer bytes, UUID id) {
    return bytes.putLong(id.getMostSignificantBits()).putLong(id.getLeastSignificantBits());
  }

  private static EpochFence decode(@Nullable ByteBuffer bytes) {
    if (bytes == null) {
      return EpochFence.OPEN;
    }
    int promisedEpoch = bytes.getInt();
    boolean isNominated = bytes.get() == 1;
    return new EpochFence(
        promisedEpoch, isNominated ? new ConfigVersion(bytes.getInt(), bytes.getLong()) : null);
  }

  private static ByteBuffer allocate(int bytes) {
    return ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }
}
