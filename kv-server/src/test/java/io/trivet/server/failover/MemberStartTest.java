package io.trivet.server.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.raft.Incarnation;
import io.trivet.raft.group.EpochFence;
import io.trivet.storage.disk.SimDisk;
import io.trivet.storage.frame.CorruptFrameException;
import io.trivet.storage.log.GroupLog;
import io.trivet.storage.log.LogListener;
import io.trivet.storage.log.LogOptions;
import io.trivet.storage.member.ImageOutcome;
import io.trivet.storage.platform.BootId;
import java.io.IOException;
import java.util.SplittableRandom;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Which starts keep a standby's identity, and so its right to be promoted (I6, ADR-0038).
final class MemberStartTest {
  private static final String SEGMENT = "00000000000000000000.wal";
  private static final int HEADER_BYTES = 4096;
  private static final long FILLED = 30_000;

  private final SplittableRandom random = new SplittableRandom(1);
  private final SimDisk wal = new SimDisk(random.split());
  private SimDisk member = new SimDisk(random.split());
  private UUID boot = new UUID(1, 1);
  private LogEndMark mark;
  private Incarnation before;
  private int end;

  @BeforeEach
  void receiveFrames() throws IOException {
    GroupLog log = recover();
    MemberFiles files = MemberFiles.start(member, random, log, ImageOutcome.NONE, boot);
    files.save(new EpochFence(1, null));
    SomeFrames.fill(log, FILLED);
    mark = files.logEnd();
    mark.peer(true);
    mark.sync();
    mark.advance(log);
    before = files.incarnation();
    end = HEADER_BYTES + (int) log.writtenSequence();
    kill(log);
  }

  @Test
  void killAloneChangesNothing() throws IOException {
    assertThat(start().incarnation()).isEqualTo(before);
    assertThat(start().incarnation()).isEqualTo(before);
  }

  @Test
  void tornWriteBehindTheMarkChangesNothing() throws IOException {
    wal.rot(SEGMENT, end + 3, 0x55);
    assertThat(start().incarnation()).isEqualTo(before);
  }

  /// The copy gets no write between its starts, as while its group has no primary.
  @Test
  void tornWriteOfAKillIsNotJudgedAgainAfterAReboot() throws IOException {
    wal.rot(SEGMENT, end + 3, 0x55);
    start().logEnd().sync();
    cutPower();
    assertThat(start().incarnation().storageId()).isEqualTo(before.storageId());
  }

  @Test
  void tornWriteOfAPowerCutRenewsTheIdentityOnce() throws IOException {
    cutPower();
    wal.rot(SEGMENT, end + 3, 0x55);
    MemberFiles files = start();
    assertRenewed(files);
    files.logEnd().sync();
    cutPower();
    assertThat(start().incarnation().storageId()).isEqualTo(files.incarnation().storageId());
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "OLDER_DIRECTORY")
  void lossOfTheLastFrameRenewsTheIdentityOnce(SimDamage damage) throws IOException {
    damage.apply(wal, SEGMENT, end - 8, random);
    MemberFiles files = start();
    assertRenewed(files);
    assertThat(files.wasCorrupt()).isTrue();
    assertThat(start().incarnation()).isEqualTo(files.incarnation());
  }

  @Test
  void copyOfTheDirectoryIsRenewed() throws IOException {
    member = SimDamage.copyOf(member, random);
    assertRenewed(start());
  }

  @Test
  void withoutABootIdAKillCountsAsAPowerCut() throws IOException {
    boot = BootId.substitute(1);
    Incarnation first = start().incarnation();
    boot = BootId.substitute(2);
    Incarnation second = start().incarnation();
    assertThat(second.storageId()).isEqualTo(before.storageId());
    assertThat(second.bootId()).isNotIn(before.bootId(), first.bootId());
  }

  @Test
  void withoutABootIdACopyOfTheDirectoryIsStillRenewed() throws IOException {
    boot = BootId.substitute(1);
    member = SimDamage.copyOf(member, random);
    assertRenewed(start());
  }

  @Test
  void withoutABootIdALostEndShowsAgainstTheWrittenMark() throws IOException {
    boot = BootId.substitute(1);
    for (int at = HEADER_BYTES; at < end; at += 512) {
      SimDamage.ZEROED_SECTOR.apply(wal, SEGMENT, at, random);
    }
    assertRenewed(start());
  }

  @Test
  void powerCutWithoutATornTailKeepsTheStorageId() throws IOException {
    cutPower();
    assertThat(start().incarnation().storageId()).isEqualTo(before.storageId());
  }

  /// The mark was not synced, and the first start is killed when it has cut the log.
  @Test
  void cutAfterAPowerCutIsRememberedOverASecondStart() throws IOException {
    cutPower();
    wal.rot(SEGMENT, end - 8, 1);
    kill(recover());
    cutPower();
    assertRenewed(start());
  }

  @Test
  void zeroedLastFrameAfterAPowerCutShowsAgainstTheSyncedMark() throws IOException {
    mark.sync();
    cutPower();
    for (int at = HEADER_BYTES; at < end; at += 512) {
      SimDamage.ZEROED_SECTOR.apply(wal, SEGMENT, at, random);
    }
    assertRenewed(start());
  }

  @Test
  void lastCopyWithATornTailKeepsTheStorageId() throws IOException {
    mark.peer(false);
    mark.sync();
    cutPower();
    wal.rot(SEGMENT, end + 3, 0x55);
    assertThat(start().incarnation().storageId()).isEqualTo(before.storageId());
  }

  /// As after an upgrade.
  @Test
  void withoutAMarkOnlyValidFramesBehindAHoleCount() throws IOException {
    member.delete(LogEndMark.NAME);
    assertThat(start().incarnation()).isEqualTo(before);
    member.delete(LogEndMark.NAME);
    wal.rot(SEGMENT, HEADER_BYTES + 10_000, 1);
    kill(recover());
    assertRenewed(start());
  }

  @Test
  void truncationOnPurposeIsNoLoss() throws IOException {
    GroupLog log = recover();
    MemberFiles files = MemberFiles.start(member, random, log, ImageOutcome.NONE, boot);
    files.logEnd().holdAt(0);
    files.logEnd().advance(log);
    String _ = log.truncateAfter(0);
    kill(log);
    assertThat(start().incarnation()).isEqualTo(before);
  }

  @ParameterizedTest
  @ValueSource(strings = {"identity", "fence"})
  void lostIdentityOrPromiseRenewsTheIdentity(String name) throws IOException {
    SimDisk intact = member.copy(random);
    member.rot(name, 17, 1);
    assertRenewed(start());
    member = intact;
    member.delete(name);
    assertRenewed(start());
  }

  @ParameterizedTest
  @ValueSource(strings = {"boot", "origin", LogEndMark.NAME})
  void otherCorruptMemberFilesAreReplaced(String name) throws IOException {
    member.rot(name, 17, 1);
    MemberFiles files = start();
    assertThat(files.incarnation()).isEqualTo(before);
    assertThat(files.isOfNoGroup(1)).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"identity, true", "fence, true", "boot, false", "origin, false", "log-end, false"})
  void badSectorInAMemberFileIsCorruption(String name, boolean isRenewed) throws IOException {
    badSector(member, name);
    assertThat(start().incarnation().equals(before)).isEqualTo(!isRenewed);
  }

  @ParameterizedTest
  @ValueSource(strings = {SEGMENT, "epochs"})
  void badSectorInTheWalIsCorruptionAndCutsNothing(String name) {
    byte[] frames = wal.bytes(SEGMENT);
    badSector(wal, name);
    assertThatThrownBy(this::recover)
        .isInstanceOf(CorruptFrameException.class)
        .hasMessageContaining(name);
    assertThat(wal.bytes(SEGMENT)).isEqualTo(frames);
  }

  @Test
  void deletedMemberDirectoryIsReplacedWhereTheDataIsMarkedAsTheGroups() throws IOException {
    GroupDataMark groupData = new GroupDataMark(new SimDisk(random.split()));
    start().maintain(groupData);
    member = new SimDisk(random.split());

    assertThat(MemberFiles.replaceIfDeleted(member, random, groupData)).isTrue();

    MemberFiles files = start();
    assertThat(files.isOfNoGroup(1)).isFalse();
    assertThat(files.incarnation().isOnDiskOf(before)).isFalse();
    assertThat(MemberFiles.replaceIfDeleted(member, random, groupData)).isFalse();
  }

  @Test
  void dataOfASingleNodeIsMarkedOnlyWhenItHasBootstrappedTheGroup() throws IOException {
    GroupDataMark groupData = new GroupDataMark(new SimDisk(random.split()));
    member = new SimDisk(random.split());
    MemberFiles files = start();
    files.maintain(groupData);
    assertThat(files.isOfNoGroup(1)).isTrue();
    assertThat(MemberFiles.replaceIfDeleted(new SimDisk(random), random, groupData)).isFalse();

    files.ofGroup();

    assertThat(MemberFiles.replaceIfDeleted(new SimDisk(random), random, groupData)).isTrue();
  }

  /// Reads of the file fail until it is replaced.
  private static void badSector(SimDisk disk, String file) {
    disk.onCall((operation, name) -> {
      if (name.startsWith(file) && (operation.equals("rename") || operation.equals("delete"))) {
        disk.onCall((_, _) -> {});
      } else if (name.equals(file) && operation.equals("read")) {
        throw new IOException("Input/output error");
      }
    });
  }

  private void assertRenewed(MemberFiles files) {
    assertThat(files.incarnation().storageId()).isNotEqualTo(before.storageId());
    assertThat(files.incarnation().isOnDiskOf(before)).isTrue();
    assertThat(files.isOfNoGroup(1)).isFalse();
  }

  private MemberFiles start() throws IOException {
    GroupLog log = recover();
    MemberFiles files = MemberFiles.start(member, random, log, ImageOutcome.NONE, boot);
    kill(log);
    return files;
  }

  private GroupLog recover() throws IOException {
    LogOptions options = LogOptions.defaults().withRingBytes(1 << 16).withSegmentBytes(1 << 16);
    return GroupLog.open(wal, options, 0, (_, _, _, _, _) -> {}, new LogListener() {});
  }

  private void kill(GroupLog log) {
    log.abandon();
    wal.crashProcess();
  }

  private void cutPower() {
    wal.losePower();
    member.losePower();
    boot = new UUID(1, boot.getLeastSignificantBits() + 1);
  }
}
