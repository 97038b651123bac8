package io.trivet.server.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trivet.storage.platform.BootId;
import io.trivet.storage.repository.FolderStore;
import io.trivet.storage.repository.History;
import io.trivet.storage.time.Clock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a restored or copied member out of an archive that its original still writes (ADR-0044).
///
/// A member notes in its directory where it ran and which history it archived:
///
/// ```
/// archive-claim:  HOME HISTORY       HOME is the machine's boot id and the directory's inode
///                 restored *         written by kv restore
///                 confirmed *        restored, and since backed up to backup-to without archiving
/// ```
///
/// With a note from another home, it first watches that history. A primary publishes each turn even
/// when it is idle, so a history that stands still for two turns has no writer, and one that goes
/// on has. The log is kept meanwhile; after a reboot or a real disaster the archive is only late.
///
/// Threads: the archiver's; [#isGranted] any.
public final class ArchiveClaim {
  private static final Logger LOG = LoggerFactory.getLogger(ArchiveClaim.class);

  private static final String FILE = "archive-claim";
  private static final String ANY_HISTORY = "*";
  private static final String RESTORED = "restored " + ANY_HISTORY;

  /// Added to two turns, for a slow store.
  private static final long SLACK_MS = 2_000;

  /// By which two machines' clocks may differ before an old history looks recent, or the reverse.
  private static final long SKEW_MS = 600_000;

  private final FolderStore directory;
  private final String home;
  private final Clock clock;
  private final String watched;
  private String note;
  private volatile boolean isGranted;
  private boolean isWatching;
  private boolean hasRival;
  private long lastReachMs;
  private long watchedSinceNs;
  private long stillSinceNs;

  /// @param home differs for a copy of the directory, and on another machine
  ArchiveClaim(FolderStore directory, String home, Clock clock) throws IOException {
    byte[] noted = directory.get(FILE);
    this.directory = directory;
    this.home = home;
    this.clock = clock;
    this.note = noted == null ? "" : new String(noted, UTF_8);
    this.isGranted = note.isEmpty() || note.startsWith(home + " ");
    this.watched = note.substring(note.lastIndexOf(' ') + 1);
  }

  /// That of the member with this directory.
  static ArchiveClaim of(Path directory, Clock clock) throws IOException {
    String boot = BootId.current().toString();
    Object inode = Files.readAttributes(directory, BasicFileAttributes.class).fileKey();
    return new ArchiveClaim(new FolderStore(directory), boot + inode, clock);
  }

  /// Marks a member's directory as restored from a backup. Durable on return.
  public static void markRestored(Path directory) throws IOException {
    new FolderStore(directory).put(FILE, RESTORED.getBytes(UTF_8));
  }

  /// Whether a member's directory was restored, and has archived nothing since.
  static boolean isRestored(FolderStore directory) throws IOException {
    return Arrays.equals(directory.get(FILE), RESTORED.getBytes(UTF_8));
  }

  /// Ends [#isRestored]. The member still watches before it first archives. Durable on return.
  static void confirmRestore(FolderStore directory) throws IOException {
    directory.put(FILE, ("confirmed " + ANY_HISTORY).getBytes(UTF_8));
  }

  /// Whether this member was restored, and knows of no timeline with its WAL since.
  boolean followsRestore() {
    return note.endsWith(" " + ANY_HISTORY);
  }

  /// Whether this member may write without [#watch].
  boolean isGranted() {
    return isGranted;
  }

  /// Takes one look at the shard's histories, as a primary.
  ///
  /// @param intervalMs between two turns, taken to be the original's too
  /// @throws IOException if another server writes them; that holds until the next start
  void watch(List<History> histories, long intervalMs) throws IOException {
    long reachMs =
        histories.stream()
            .filter(each -> watched.equals(ANY_HISTORY) || each.id().equals(watched))
            .mapToLong(History::reachMs)
            .max()
            .orElse(0);
    long nowNs = clock.monotonicNs();
    long windowMs = 2 * intervalMs + SLACK_MS;
    if (!isWatching) {
      isWatching = true;
      watchedSinceNs = nowNs;
      stillSinceNs = nowNs;
    } else if (reachMs != lastReachMs) {
      stillSinceNs = nowNs;
      // A predecessor's last turn may still arrive, but not for so long.
      hasRival |= nowNs - watchedSinceNs > 2 * windowMs * Clock.NS_PER_MS;
    }
    lastReachMs = reachMs;
    if (hasRival) {
      throw new IOException(
          "another server writes this archive, and this node is a restored or copied one, so it"
              + " archives nothing. Give it a backup-to of its own; if it replaces"
              + " that server, stop that server and restart this node");
    }
    isGranted =
        clock.wallMs() - reachMs > windowMs + SKEW_MS
            || nowNs - stillSinceNs >= windowMs * Clock.NS_PER_MS;
  }

  /// This member is no primary: what the archive gains now may come from its own group.
  void pause() {
    isWatching = false;
    hasRival = false;
  }

  /// This member's log is archived in that history, by itself or by its primary.
  void archivedIn(History history) {
    String next = home + " " + history.id();
    if (isGranted && !next.equals(note)) {
      try {
        directory.put(FILE, next.getBytes(UTF_8));
        note = next;
      } catch (IOException e) {
        LOG.debug("cannot write {}; the next archive run retries", FILE, e);
      }
    }
  }
}
