package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;

import io.trivet.raft.agent.SimWorld;
import io.trivet.server.execute.ColdLoadQueue;
import io.trivet.server.member.CopyUpkeep;
import io.trivet.server.member.MemberDisks;
import io.trivet.storage.disk.Disk;
import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.member.ImageOutcome;
import io.trivet.storage.member.Scrub;
import io.trivet.storage.member.SimStorage;
import io.trivet.storage.member.Storage;
import io.trivet.storage.member.StorageListener;
import io.trivet.storage.member.StorageOptions;
import io.trivet.storage.memory.MemoryBudget;
import io.trivet.storage.store.StoreException;
import io.trivet.storage.txn.KeyspaceTxn;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The disks of a [SimCopy] during one run of its member, and the storage's background work in
/// steps.
final class SimDisks implements MemberDisks {
  private final SimCopy copy;
  private final SimulatedGroup group;
  private final SimMachine machine;
  private final SimWorld world;
  private final SimRuntime runtime;
  private final SimRun run;

  // Set once the data is recovered, and started.
  private Storage storage;
  private StorageListener listener;
  private SimStorage background;

  SimDisks(SimCopy copy, SimRuntime runtime) {
    this.copy = copy;
    this.group = copy.group;
    this.machine = copy.machine;
    this.world = machine.world;
    this.runtime = runtime;
    this.run = runtime.run;
  }

  @Override
  public Path path() {
    return SimProcess.DIRECTORY;
  }

  @Override
  public Disk root() {
    return copy.directory;
  }

  @Override
  public Disk memberFiles() {
    return copy.promises;
  }

  @Override
  public boolean hasVote() {
    return true;
  }

  @Override
  public UUID bootId() {
    return machine.bootId();
  }

  /// {@inheritDoc} The group's options are smaller than any that can be configured.
  @Override
  public Storage recover(StorageOptions configured, StorageListener real) throws IOException {
    ImageOutcome image = copy.installImage();
    StorageOptions options = group.storageOptions().withMemory(MemoryBudget.unlimited());
    Runnable forget = copy.images::forgetIncoming;
    listener =
        group.plant == SimPlant.PRIMARY_COUNTS_WHAT_IT_HAS_NOT_SYNCED
            ? durableWhenWritten(real)
            : real;
    if (group.isVolatile()) {
      Disk dump = image == ImageOutcome.INSTALLED ? copy.images.installed() : null;
      storage =
          SimStorage.startVolatile(
              copy.log, dump, options, machine, runtime.random(), listener, forget);
    } else {
      storage =
          SimStorage.recover(
              copy.log, copy.store, options, machine, runtime.random(), listener, image, forget);
    }
    cutAtStart();
    return storage;
  }

  private static StorageListener durableWhenWritten(StorageListener real) {
    return Spy.on(
        StorageListener.class,
        real,
        "written",
        (written, arguments) -> {
          written.get();
          real.durable((long) arguments[0]);
          return null;
        });
  }

  @Override
  public boolean isCopyOfGroup() throws IOException {
    return copy.isCorrupted && MemberFiles.areOfGroup(copy.promises);
  }

  @Override
  public void setAside() throws IOException {
    copy.setAside();
  }

  @Override
  public void start(Storage started, LongSupplier committedSequence, BooleanSupplier mayWrite) {
    boolean isPlanted = group.plant == SimPlant.STANDBY_CHECKPOINTS_WHAT_IS_NOT_COMMITTED;
    background =
        SimStorage.start(
            storage, isPlanted ? storage.log()::writtenSequence : committedSequence, mayWrite);
    syncOften();
    checkpointOften();
    keepHouseOften();
  }

  /// {@inheritDoc} The real pace would leave most histories without a pass.
  @Override
  public void start(CopyUpkeep upkeep) {
    if (copy.isCorrupted) {
      scrubOften();
    }
  }

  /// {@inheritDoc} A worker would block until they are read, so it reads them itself.
  @Override
  public ColdLoadQueue.Reader coldReader(Storage opened) {
    return (keys, _, completion) -> {
      Executor reader = run.isOn(runtime.workerThread) ? Runnable::run : runtime.readerThread;
      reader.execute(() -> completion.done(load(keys)));
      return true;
    };
  }

  private @Nullable IOException load(List<ColdKey> keys) {
    try {
      storage.coldReader().loadNow(keys);
      return null;
    } catch (IOException e) {
      return e;
    }
  }

  @Override
  public ImageStore images(Storage opened) {
    return copy.images;
  }

  @Override
  public CloneSource clones(int shard, Storage opened, LongSupplier committedSequence) {
    return Objects.requireNonNull(copy.clones());
  }

  /// Frees the memory, and leaves the disks as they are.
  void abandon() {
    try {
      if (background != null) {
        background.abandon();
      }
    } catch (IOException e) {
      throw new AssertionError("memory not given back", e);
    }
  }

  private void checkpointOften() {
    run.later(
        world.delayNs(16 * MS, 100 * MS),
        () ->
            step(() -> {
              long before = storage.lastCheckpoint().redoSequence();
              int most = 1 + world.random.nextInt(12);
              for (int i = 0; i < most && background.steps().checkpoint(); i++) {}
              if (storage.lastCheckpoint().redoSequence() != before) {
                group.watch.checkpointed(
                    Objects.requireNonNull(copy.server()), storage.lastCheckpoint());
              }
              checkpointOften();
            }));
  }

  private void keepHouseOften() {
    run.later(
        world.delayNs(100 * MS, 300 * MS),
        () -> {
          Objects.requireNonNull(copy.server()).rememberAnOlderWord();
          step(() -> background.steps().keepHouse());
          background.evictSome(world.random.split(), machine.wallMs());
          keepHouseOften();
        });
  }

  private void syncOften() {
    boolean isIdle = storage.log().durableSequence() == storage.log().appendedSequence();
    long waitNs = world.delayNs(isIdle ? 4 * MS : MS, 30 * MS);
    long stalledNs = machine.stalledUntilNs - world.nowNs();
    run.later(
        Math.max(waitNs, stalledNs),
        () -> {
          if (machine.stalledUntilNs <= world.nowNs()) {
            step(() -> background.steps().sync(machine.monotonicNs()));
          }
          syncOften();
        });
  }

  /// Checks all its files now and then, from now on.
  void scrubOften() {
    copy.health.scrubIsOn(true);
    scrubLater(new Scrub(storage));
  }

  private void scrubLater(Scrub scrub) {
    run.later(
        world.between(300 * MS, 1500 * MS),
        () -> {
          step(() -> {
            long reports = copy.health.beginScrub();
            scrub.begin();
            while (scrub.hasNext()) {
              long _ = scrub.checkNext();
            }
            if (scrub.isCheckpointSound()) {
              copy.health.scrubbedClean(reports);
            }
          });
          scrubLater(scrub);
        });
  }

  private void cutAtStart() throws IOException {
    long mark = copy.lastCommitMark;
    if (group.plant == SimPlant.START_CUTS_TO_THE_OWN_COMMIT_MARK
        && mark > KeyspaceTxn.INITIAL_STATE
        && mark < storage.log().appendedSequence()) {
      try {
        String _ = storage.truncateAfter(mark);
      } catch (StoreException e) {
        // the checkpoint shows more than that
        copy.lastCommitMark = 0;
      }
    }
  }

  private void step(Simulation.Chapter step) {
    try {
      step.tell();
    } catch (IOException e) {
      listener.storageFailed(e);
    }
  }
}
