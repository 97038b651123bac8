package io.trivet.server.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.trivet.storage.object.ObjectStore;
import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Remembers across restarts that a member's repository has had contents, which tells an empty
/// mount point from a new `backup-to` (ADR 0179).
///
/// The file `backup-repository` is UTF-8: the member's timeline if it has one, a line feed, and the
/// repository's absolute path. Any other content counts as another repository.
///
/// Threads: the archiver's and the schedule's.
final class KnownRepository {
  private static final Logger LOG = LoggerFactory.getLogger(KnownRepository.class);

  /// Persistent: never change, never reuse.
  private static final String FILE = "backup-repository";

  private final ObjectStore directory;
  private final String path;

  @GuardedBy("this")
  private boolean isUsed;

  @GuardedBy("this")
  private String timeline;

  /// @param directory the member's
  /// @param place the value of `backup-to`; only a directory is remembered
  KnownRepository(ObjectStore directory, String place) throws IOException {
    this.directory = directory;
    this.path =
        Places.isDirectory(place) ? Path.of(place).toAbsolutePath().normalize().toString() : "";
    byte[] stored = path.isEmpty() ? null : directory.get(FILE);
    String[] lines = (stored == null ? "" : new String(stored, UTF_8)).split("\n", 2);
    this.isUsed = lines.length == 2 && lines[1].equals(path);
    this.timeline = isUsed ? lines[0] : "";
  }

  /// Whether this member has seen a backup or a timeline there.
  synchronized boolean isUsed() {
    return isUsed;
  }

  /// Whether it is a directory in which this member has seen nothing yet.
  synchronized boolean isNew() {
    return !isUsed && !path.isEmpty();
  }

  /// The timeline that last had this member's WAL there; empty if there is none.
  synchronized String timeline() {
    return timeline;
  }

  /// Notes that the repository has a backup.
  synchronized void noteBackup() {
    noteTimeline(timeline);
  }

  /// Notes the member's timeline. If the file cannot be written, the next call retries.
  synchronized void noteTimeline(String id) {
    if (path.isEmpty() || (isUsed && id.equals(timeline))) {
      return;
    }
    try {
      directory.put(FILE, (id + "\n" + path).getBytes(UTF_8));
      isUsed = true;
      timeline = id;
    } catch (IOException e) {
      LOG.debug("cannot write {}", FILE, e);
    }
  }
}
