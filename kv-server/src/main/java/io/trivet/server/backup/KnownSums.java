package io.trivet.server.backup;

import io.trivet.storage.image.ImageFile;
import io.trivet.storage.image.ImageManifest;
import io.trivet.storage.object.Chunk;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The sums of chunks that an earlier backup has asked for, so that files which did not change are
/// not read again. A file is summed only after it has passed the check of its image.
///
/// It lasts as long as one storage is open. Only for so long does the name of a table file say what
/// is in it: another member, or this one after it began anew, gives the same names to other files.
///
/// Threads: any. Bounded by the files of the last image.
final class KnownSums {
  private record Place(ImageFile file, int index) {}

  private final Map<Place, Chunk> sums = new ConcurrentHashMap<>();

  @Nullable Chunk of(ImageFile file, int index) {
    return sums.get(new Place(file, index));
  }

  /// Only files that never change are noted.
  void note(ImageFile file, int index, Chunk chunk) {
    if (file.name().endsWith(".sst") || file.name().endsWith(".blob")) {
      sums.put(new Place(file, index), chunk);
    }
  }

  /// Forgets the files that are gone.
  void keepOnly(ImageManifest image) {
    Set<ImageFile> files = Set.copyOf(image.files());
    sums.keySet().removeIf(place -> !files.contains(place.file));
  }
}
