package io.trivet.storage.gc;

import io.trivet.storage.disk.Disk;
import io.trivet.storage.disk.FileFailure;
import io.trivet.storage.disk.FileId;
import io.trivet.storage.disk.RealDisk;
import io.trivet.storage.frame.CorruptFrameException;
import io.trivet.storage.frame.MetadataFile;
import io.trivet.storage.object.ObjectStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A checkpoint directory's identity as a holder, and the lists that it may have published.
/// Persistent: never change.
///
/// @param origin the [FileId] of an empty file beside it, which a copied directory does not keep;
///   or [#ANYWHERE]
/// @param outbox the directory to which it moves when the checkpoint is deleted
public record HolderFile(String id, String origin, String outbox, List<String> lists) {
  public static final String NAME = "TIER-HOLDER";

  /// The origin of a restored checkpoint, which may be copied before its first start.
  static final String ANYWHERE = "anywhere";

  private static final Logger LOG = LoggerFactory.getLogger(HolderFile.class);
  private static final String ORIGIN = "TIER-ORIGIN";
  private static final int KIND = 41;
  private static final int MAX_DEPTH = 5;

  /// Null if there is none. The lists of a corrupt one stay until `kv tier forget`.
  static @Nullable HolderFile read(Disk directory, String name) throws IOException {
    try {
      ByteBuffer bytes = new MetadataFile(directory, name, KIND).read();
      if (bytes == null) {
        return null;
      }
      List<String> fields =
          List.of(StandardCharsets.UTF_8.decode(bytes).toString().split("\0", -1));
      return new HolderFile(
          fields.get(0), fields.get(1), fields.get(2), fields.subList(3, fields.size()));
    } catch (CorruptFrameException e) {
      LOG.warn(
          "ignoring a corrupt holder file; kv tier status will show its packs as abandoned reason={}",
          e.getMessage());
      return null;
    }
  }

  void write(Disk directory) throws IOException {
    String text =
        Stream.concat(Stream.of(id, origin, outbox), lists.stream())
            .collect(Collectors.joining("\0"));
    new MetadataFile(directory, NAME, KIND)
        .replace(ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)));
  }

  static String originOf(Disk directory) throws IOException {
    if (!directory.list().contains(ORIGIN)) {
      directory.create(ORIGIN).close();
    }
    FileId id = directory.id(ORIGIN);
    return id.inode() + "/" + id.createdNs();
  }

  /// Deletes a file or directory for good, and releases the packs of the checkpoints in it.
  public static void deleteAndRelease(Path doomed) throws IOException {
    for (Path checkpoint : directoriesBelow(doomed, MAX_DEPTH)) {
      try {
        Disk directory = RealDisk.at(checkpoint);
        HolderFile file = read(directory, NAME);
        if (file != null && file.origin.equals(originOf(directory))) {
          Files.move(
              checkpoint.resolve(NAME),
              Path.of(file.outbox, file.id),
              StandardCopyOption.REPLACE_EXISTING);
        }
      } catch (IOException e) {
        LOG.warn(
            "the packs of a deleted checkpoint stay until kv tier forget reason={}",
            FileFailure.text(e));
      }
    }
    RealDisk.deleteAt(doomed);
  }

  /// Publishes the final list of each deleted checkpoint.
  public static void releaseAll(Disk outbox, ObjectStore store, RandomGenerator random)
      throws IOException {
    for (String name : outbox.list()) {
      HolderFile file = read(outbox, name);
      if (file != null) {
        ReferenceList.ending(file.id, file.lists, random).publish(store);
      }
      outbox.delete(name);
    }
  }

  /// The lists of the holders in a node's `dir`, including those that are set aside or not open.
  public static Set<String> listsBelow(Path root) throws IOException {
    Set<String> names = new TreeSet<>();
    for (Path checkpoint : directoriesBelow(root.toRealPath(), MAX_DEPTH)) {
      HolderFile file = read(RealDisk.at(checkpoint), NAME);
      if (file != null) {
        names.addAll(file.lists);
      }
    }
    return names;
  }

  /// It follows no links, because a deletion does not either.
  private static List<Path> directoriesBelow(Path root, int depth) {
    if (Files.isSymbolicLink(root)) {
      return List.of();
    }
    if (Files.exists(root.resolve(NAME))) {
      return List.of(root);
    }
    String[] names = depth == 0 ? null : root.toFile().list();
    return names == null
        ? List.of()
        : Stream.of(names)
            .flatMap(name -> directoriesBelow(root.resolve(name), depth - 1).stream())
            .toList();
  }
}
