package io.trivet.storage.gc;

import io.trivet.storage.disk.Disk;
import io.trivet.storage.object.ObjectStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Publishes the reference lists of one checkpoint directory.
///
/// Threads: one at a time.
public final class Holder {
  private final Disk directory;
  private final ObjectStore store;
  private final RandomGenerator random;
  private volatile HolderFile file;

  /// A list whose upload has failed. An outage would otherwise add a name with every attempt.
  private @Nullable ReferenceList attempted;

  private Holder(Disk directory, ObjectStore store, RandomGenerator random, HolderFile file) {
    this.directory = directory;
    this.store = store;
    this.random = random;
    this.file = file;
  }

  /// A copied directory becomes a new holder, which leaves the original's lists alone. Makes no
  /// request.
  public static Holder open(
      Disk directory, String outbox, ObjectStore store, RandomGenerator random) throws IOException {
    String origin = HolderFile.originOf(directory);
    HolderFile found = HolderFile.read(directory, HolderFile.NAME);
    return new Holder(
        directory,
        store,
        random,
        found != null && List.of(origin, HolderFile.ANYWHERE).contains(found.origin())
            ? new HolderFile(found.id(), origin, outbox, found.lists())
            : new HolderFile(newId(random), origin, outbox, List.of()));
  }

  /// A holder that the first node to start on the checkpoint takes over.
  public static Holder restored(Disk directory, ObjectStore store, RandomGenerator random) {
    return new Holder(
        directory,
        store,
        random,
        new HolderFile(newId(random), HolderFile.ANYWHERE, "", List.of()));
  }

  private static String newId(RandomGenerator random) {
    return HexFormat.of().toHexDigits(random.nextLong());
  }

  public String id() {
    return file.id();
  }

  /// The lists that it has not superseded, oldest first.
  public List<String> lists() {
    return file.lists();
  }

  /// Publishes a list, and returns its name.
  ///
  /// @param superseded those of its [#lists] on which nothing depends any more (O4)
  public String publish(Holdings holdings, List<String> superseded) throws IOException {
    ReferenceList list = attempted;
    if (list == null
        || !Arrays.equals(
            list.encode(),
            new ReferenceList(list.name(), holdings, list.superseded(), false).encode())
        || !superseded.containsAll(list.superseded())) {
      list = new ReferenceList(ReferenceList.newName(id(), random), holdings, superseded, false);
      save(Stream.concat(lists().stream(), Stream.of(list.name())).toList());
      attempted = list;
    }
    list.publish(store);
    attempted = null;
    List<String> left = new ArrayList<>(lists());
    left.removeAll(list.superseded());
    save(left);
    return list.name();
  }

  /// Publishes a list with packs from another holder's list. They may be used on return: that one
  /// still existed afterwards, so no collector has seen them unlisted.
  public String acquire(Holdings holdings, String source) throws IOException {
    String name = publish(holdings, List.of());
    var _ = ReferenceList.read(store, source);
    return name;
  }

  /// [#acquire] for a directory that holds only one image. All attempts publish the same list, also
  /// after a restart.
  public void acquireImage(Holdings holdings, String source) throws IOException {
    var _ = ReferenceList.read(store, source); // or it is another store
    attempted =
        lists().isEmpty() ? null : new ReferenceList(lists().getLast(), holdings, List.of(), false);
    acquire(holdings, source);
  }

  private void save(List<String> lists) throws IOException {
    HolderFile next = new HolderFile(file.id(), file.origin(), file.outbox(), List.copyOf(lists));
    next.write(directory);
    file = next;
  }
}
