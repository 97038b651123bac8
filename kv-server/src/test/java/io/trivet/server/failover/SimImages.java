package io.trivet.server.failover;

import io.trivet.storage.checkpoint.CheckpointCopy;
import io.trivet.storage.disk.Disk;
import io.trivet.storage.disk.SimDisk;
import io.trivet.storage.image.DumpImage;
import io.trivet.storage.image.ImageFile;
import io.trivet.storage.image.ImageManifest;
import io.trivet.storage.image.PinnedImage;
import io.trivet.storage.image.SpooledLog;
import io.trivet.storage.log.LogBeginning;
import io.trivet.storage.log.LogPin;
import io.trivet.storage.member.ImageMark;
import io.trivet.storage.member.ImageOutcome;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/// The images of a simulated copy. The real link carries them, and the real sink and spool store
/// them; but their files are only bytes that are drawn from the image's id, and the rows of the
/// store are handed over beside them when the image is installed.
///
/// In a group that does not [SimulatedGroup#transferImages], whoever needs one is told so by an
/// `ImageWanted`.
final class SimImages implements ImageStore {
  private static final List<ImageFile> FILES =
      List.of(new ImageFile("a", 40_000), new ImageFile("b", 0), new ImageFile("c", 25_000));

  /// The images that the running process has made and not closed.
  final List<PinnedImage> open = new ArrayList<>();

  /// How often an installed image came with a spool.
  int spools;

  /// How many dumps were installed.
  int installs;

  private final SimCopy copy;
  private final SplittableRandom fate;
  private SimDisk incoming;
  private SimDisk installed;

  SimImages(SimCopy copy) {
    this.copy = copy;
    this.fate = new SplittableRandom(copy.index);
    this.incoming = new SimDisk(fate.split());
    this.installed = new SimDisk(fate.split());
  }

  @Override
  public PinnedImage make(RandomGenerator random, long maxPinnedBytes) throws IOException {
    requireTransfers();
    SimServer server = Objects.requireNonNull(copy.server());
    if (copy.group.isVolatile()) {
      return DumpImage.make(server.storage(), new SimDisk(fate.split()), random, maxPinnedBytes);
    }
    CheckpointCopy made = copy.store.image(server.storage().log(), server.committed());
    long id = random.nextLong();
    copy.group.imageRows.put(id, copy.store.copy(fate.split()));
    ImageManifest manifest =
        new ImageManifest(
            id, made.redoSequence(), made.redoEpoch(), made.endSequence(), made.epochs(), FILES);
    Outgoing image = new Outgoing(manifest, made.pin());
    open.add(image);
    return image;
  }

  @Override
  public Disk incoming() {
    requireTransfers();
    return incoming;
  }

  @Override
  public Disk installed() {
    return installed;
  }

  @Override
  public long spareBytes() {
    return Long.MAX_VALUE;
  }

  @Override
  public long syncBytes() {
    return 4_000;
  }

  void forgetIncoming() {
    incoming = new SimDisk(fate.split());
  }

  /// The copy's data is gone.
  void forgetAll() {
    forgetIncoming();
    installed = new SimDisk(fate.split());
  }

  /// Puts a complete image in the place of the data, as a start does.
  ImageOutcome install() throws IOException {
    open.clear();
    ImageMark mark = ImageMark.read(incoming);
    if (copy.group.isVolatile()) {
      return installDump(mark != null);
    }
    if (mark == null) {
      return ImageOutcome.NONE;
    }
    for (int file = 0; file < FILES.size(); file++) {
      SimWatch.check(
          Arrays.equals(incoming.bytes(FILES.get(file).name()), content(mark.id(), file)),
          "I14: %s installs other bytes than were sent",
          copy);
    }
    copy.store = Objects.requireNonNull(copy.group.imageRows.get(mark.id())).copy(fate.split());
    copy.log = new SimDisk(fate.split());
    new LogBeginning(mark.redoSequence(), mark.endSequence()).replaceLog(copy.log, mark.epochs());
    installed = incoming;
    forgetIncoming();
    spools += new SpooledLog(installed).isEmpty() ? 0 : 1;
    return ImageOutcome.INSTALLED;
  }

  /// Nothing is left of the former process but the image, which the start loads itself.
  private ImageOutcome installDump(boolean isComplete) {
    copy.log = new SimDisk(fate.split());
    if (!isComplete) {
      installed = new SimDisk(fate.split());
      return ImageOutcome.NONE;
    }
    installed = incoming;
    installs++;
    forgetIncoming();
    return ImageOutcome.INSTALLED;
  }

  void killed() {
    incoming.crashProcess();
    installed.crashProcess();
  }

  void losePower() {
    incoming.losePower(fate.split());
    installed.losePower(fate.split());
  }

  private void requireTransfers() {
    if (!copy.group.transfersImages()) {
      var _ = Objects.requireNonNull(copy.server()).storage().incomingDirectory();
    }
  }

  private static byte[] content(long id, int file) {
    byte[] bytes = new byte[(int) FILES.get(file).bytes()];
    new SplittableRandom(id + file).nextBytes(bytes);
    return bytes;
  }

  private final class Outgoing implements PinnedImage {
    private final ImageManifest manifest;
    private final LogPin pin;

    Outgoing(ImageManifest manifest, LogPin pin) {
      this.manifest = manifest;
      this.pin = pin;
    }

    @Override
    public ImageManifest manifest() {
      return manifest;
    }

    @Override
    public int read(int file, long offset, ByteBuffer into) throws IOException {
      if (isVoid()) {
        throw new IOException("the image is void");
      }
      byte[] bytes = content(manifest.id(), file);
      int count = (int) Math.min(into.remaining(), bytes.length - offset);
      into.put(bytes, (int) offset, count);
      return count;
    }

    @Override
    public void keepLogFrom(long sequence) {
      pin.moveTo(sequence);
    }

    @Override
    public boolean isVoid() {
      return pin.isExpired() || !open.contains(this);
    }

    @Override
    public void close() {
      pin.close();
      open.remove(this);
    }
  }
}
