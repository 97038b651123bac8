package io.trivet.raft.jraft;

import io.trivet.raft.peer.Origin;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads the [Origin] of a file that is never rewritten.
///
/// Tools that copy files cannot keep the inode number and the creation time. A volume that is made
/// from a snapshot keeps both, and has another world-wide id where Linux shows one.
///
/// Threads: any; blocks on the disk.
final class FileOrigins {

  /// Has a directory for each block device, named `MAJOR:MINOR`.
  static final Path BLOCK_DEVICES = Path.of("/sys/dev/block");

  private static final Logger LOG = LoggerFactory.getLogger(FileOrigins.class);

  /// For NVMe and SCSI disks, and for their partitions.
  private static final List<String> ID_FILES =
      List.of("wwid", "device/wwid", "../wwid", "../device/wwid");

  private FileOrigins() {}

  /// @param blockDevices see [#BLOCK_DEVICES]
  static Origin of(Path file, Path blockDevices) throws IOException {
    Map<String, Object> found = Files.readAttributes(file, "unix:ino,dev,creationTime");
    String volume =
        found.get("dev") instanceof Long device
            ? volume(blockDevices.resolve(name(device)))
            : Origin.UNKNOWN_VOLUME;
    return new Origin(found.get("ino") + "@" + found.get("creationTime"), volume);
  }

  /// `MAJOR:MINOR` of a device number, as in makedev(3).
  static String name(long device) {
    long major = ((device >>> 8) & 0xfff) | ((device >>> 32) & 0xffff_f000L);
    long minor = (device & 0xff) | ((device >>> 12) & 0xffff_ff00L);
    return major + ":" + minor;
  }

  private static String volume(Path device) {
    for (String name : ID_FILES) {
      try {
        String text = Files.readString(device.resolve(name), StandardCharsets.ISO_8859_1);
        String id = text.replaceAll("[^!-~]", "");
        if (!id.isEmpty()) {
          return id;
        }
      } catch (IOException e) {
        LOG.trace("no volume id in {}", device.resolve(name), e);
      }
    }
    return Origin.UNKNOWN_VOLUME;
  }
}
