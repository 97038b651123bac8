package io.trivet.server.node;

import io.trivet.server.config.Config;
import io.trivet.server.config.DurabilityOptions;
import io.trivet.server.execute.ColdLoadQueue;
import io.trivet.server.failover.CloneSource;
import io.trivet.server.failover.GroupNode;
import io.trivet.server.failover.ImageStore;
import io.trivet.server.failover.QuorumMember;
import io.trivet.server.failover.StoredClones;
import io.trivet.server.failover.StoredImages;
import io.trivet.server.member.CopyUpkeep;
import io.trivet.server.member.DataFiles;
import io.trivet.server.member.MemberDisks;
import io.trivet.storage.disk.DirectoryLockedException;
import io.trivet.storage.disk.Disk;
import io.trivet.storage.disk.RealDisk;
import io.trivet.storage.member.AccessHistoryFile;
import io.trivet.storage.member.CorruptCopy;
import io.trivet.storage.member.FinalizedMark;
import io.trivet.storage.member.Storage;
import io.trivet.storage.member.StorageListener;
import io.trivet.storage.member.StorageOptions;
import io.trivet.storage.member.VolatileClones;
import io.trivet.storage.member.VolatileStorage;
import io.trivet.storage.platform.BootId;
import io.trivet.storage.tier.Tier;
import io.trivet.storage.tier.Tiering;
import io.trivet.storage.time.Clock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.ThreadFactory;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The directory of a member on the file system.
record MemberDirectory(
    Config config,
    Clock clock,
    ThreadFactory threads,
    VolatileClones volatileClones,
    @Nullable Tier tier)
    implements MemberDisks {
  private static final Logger LOG = LoggerFactory.getLogger(MemberDirectory.class);

  @Override
  public Path path() {
    return config.get(DurabilityOptions.DIR);
  }

  @Override
  public Disk root() throws IOException {
    return RealDisk.at(path());
  }

  @Override
  public Disk memberFiles() throws IOException {
    return RealDisk.at(path().resolve(GroupNode.MEMBER));
  }

  @Override
  public boolean hasVote() {
    return Files.exists(path().resolve(QuorumMember.DIRECTORY));
  }

  @Override
  public UUID bootId() {
    return BootId.current();
  }

  @Override
  public Storage recover(StorageOptions options, StorageListener listener) throws IOException {
    RedisFiles.check(config);
    try {
      return DurabilityOptions.isVolatile(config)
          ? VolatileStorage.open(
              path(), volatileClones, options, clock, new SplittableRandom(), listener)
          : Storage.open(
              path(),
              options.withRocks(options.rocks().withThreads(threads)),
              Tiering.of(tier, ShardDirectories.shardOf(path())),
              clock,
              new SplittableRandom(),
              listener);
    } catch (DirectoryLockedException e) {
      throw new IOException("dir: " + e.getMessage(), e);
    }
  }

  @Override
  public boolean isCopyOfGroup() throws IOException {
    return GroupNode.hasCopyOfGroup(path());
  }

  @Override
  public void setAside() throws IOException {
    GroupNode.forgetCopy(path(), new SecureRandom());
    CorruptCopy.setAside(path());
    LOG.warn(
        "corrupt copy is set aside; a full resync from the primary follows dir={}",
        path().resolve(CorruptCopy.NAME));
  }

  @Override
  public void start(Storage storage, LongSupplier committedSequence, BooleanSupplier mayWrite)
      throws IOException {
    storage.start(committedSequence, mayWrite, threads);
  }

  @Override
  public boolean hasUnfinalizedData() {
    return new DataFiles(path()).areThere() && !FinalizedMark.isIn(path());
  }

  @Override
  public void markFinalized() throws IOException {
    FinalizedMark.writeTo(path());
  }

  @Override
  public void saveHints(Storage storage) {
    AccessHistoryFile.save(path(), storage, clock.wallMs());
  }

  @Override
  public void start(CopyUpkeep upkeep) {
    upkeep.start(threads);
  }

  @Override
  public ColdLoadQueue.Reader coldReader(Storage storage) {
    return (keys, maxBytes, completion) ->
        storage.coldReader().load(keys, maxBytes, completion::done);
  }

  @Override
  public ImageStore images(Storage storage) {
    return new StoredImages(storage);
  }

  @Override
  public CloneSource clones(int shard, Storage storage, LongSupplier committedSequence) {
    return new StoredClones(
        shard,
        storage,
        committedSequence,
        child -> ShardDirectories.beside(path(), child),
        volatileClones,
        clock,
        new SecureRandom(),
        threads);
  }
}
