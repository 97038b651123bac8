package io.trivet.storage.image;

import io.trivet.storage.disk.Disk;
import io.trivet.storage.disk.DiskFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// A sealed file of a [LogSpool]: whole WAL frames from `startSequence` on, with nothing around
/// them.
///
/// Its name is `spool-` and the start sequence as 16 hexadecimal digits. Persistent: never change,
/// never reuse. RocksDB ignores such files in its directory.
record SpoolFile(long startSequence, long endSequence) {
  /// The file that is being written. It is not durable, and is never read.
  static final String OPEN = "spool-open";

  private static final String PREFIX = "spool-";
  private static final Pattern NAME = Pattern.compile(PREFIX + "[0-7][0-9a-f]{15}");

  /// The sealed files in a directory, oldest first.
  static List<SpoolFile> in(Disk directory) throws IOException {
    List<SpoolFile> files = new ArrayList<>();
    for (String name : directory.list()) {
      if (NAME.matcher(name).matches()) {
        long start = Long.parseLong(name.substring(PREFIX.length()), 16);
        try (DiskFile file = directory.open(name)) {
          files.add(new SpoolFile(start, start + file.size()));
        }
      }
    }
    return files;
  }

  String name() {
    return PREFIX + "%016x".formatted(startSequence);
  }
}
