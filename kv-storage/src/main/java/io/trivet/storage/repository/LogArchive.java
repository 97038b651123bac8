package io.trivet.storage.repository;

import io.trivet.storage.frame.FrameDescriptor;
import io.trivet.storage.object.ObjectStore;
import io.trivet.storage.object.RepositoryException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The archived log in a store.
///
/// ```
///  log/HISTORY/FROM-TO-CRC    bytes of the log (LogPart)
///  histories/HISTORY          how far these reach (History); replaced after the parts are there
///  maps/HISTORY/MILLISECOND   the cluster map, whenever it changed; in the histories of shard 1
/// ```
///
/// Threads: any.
public final class LogArchive {
  /// The shard whose primary archives the cluster map. Shards are never merged, so it always
  /// exists.
  public static final int MAP_SHARD = 1;

  static final String HISTORIES = "histories";
  static final String LOG = "log/";
  private static final Pattern MILLISECOND = Pattern.compile("\\d{1,18}");
  private static final Pattern ID = Pattern.compile("\\d+-\\d{8}T\\d{6}Z-[0-9a-f]{6}");

  private final ObjectStore store;

  public LogArchive(ObjectStore store) {
    this.store = store;
  }

  /// Whether no shard has a timeline. A corrupt one counts too.
  public boolean isEmpty() throws IOException {
    return store.list(HISTORIES).stream().noneMatch(ID.asMatchPredicate());
  }

  /// The histories of all shards.
  public List<History> histories() throws IOException {
    return histories(_ -> true);
  }

  /// Those of one shard, in the order in which they began.
  public List<History> histories(int shard) throws IOException {
    return histories(id -> History.isOf(id, shard));
  }

  /// The timelines that have WAL from after a backup.
  public List<History> newerThan(BackupManifest backup) throws IOException {
    return histories().stream().filter(each -> each.isNewerThan(backup)).toList();
  }

  /// Stores bytes of the log that begin at `from`. They count once [#publish] says so.
  public void append(String history, long from, byte[] bytes) throws IOException {
    store.put(key(history, LogPart.of(from, bytes)), bytes);
  }

  /// Says how far a history reaches.
  public void publish(History history) throws IOException {
    store.put(HISTORIES + "/" + history.id(), history.encode());
  }

  /// Stores the cluster map that a history's primary knows at a time.
  public void putMap(String history, ArchivedMap map) throws IOException {
    store.put(mapKey(history, map.timeMs()), map.encode());
  }

  /// The newest map of a history from after `afterMs` up to `lastMs`; null if there is none.
  @Nullable ArchivedMap map(History history, long afterMs, long lastMs) throws IOException {
    long timeMs =
        mapTimes(history).stream().filter(each -> each <= lastMs).reduce(afterMs, Math::max);
    String key = mapKey(history.id(), timeMs);
    byte[] bytes = timeMs > afterMs ? store.get(key) : null;
    return bytes == null ? null : ArchivedMap.decode(timeMs, store.place() + "/" + key, bytes);
  }

  /// The last map of a timeline; null if it has none.
  public @Nullable ArchivedMap lastMap(History history) throws IOException {
    return map(history, 0, Long.MAX_VALUE);
  }

  /// Deletes the maps of a history from before a time.
  void deleteMapsBefore(History history, long timeMs) throws IOException {
    List<Long> old = mapTimes(history).stream().filter(each -> each < timeMs).toList();
    for (List<Long> batch : Requests.batches(old)) {
      Requests.runAll(batch, each -> store.delete(mapKey(history.id(), each)));
    }
  }

  /// What is stored behind the last frame of a history, as when its primary died before it could
  /// publish. Reading throws a [RepositoryException] unless that is one stretch of one log.
  public InputStream unpublished(History history) throws IOException {
    List<LogPart> parts = parts(history);
    long end = parts.stream().mapToLong(LogPart::to).max().orElse(0);
    return read(history, parts, history.last().sequence(), end);
  }

  /// The IDs of the timelines that contain the end of a backup.
  public List<String> continuationsOf(BackupManifest backup) throws IOException {
    List<String> ids = new ArrayList<>();
    for (History history : histories()) {
      for (BackupManifest.Shard shard : backup.shards()) {
        FrameMark last = shard.last();
        if (last != null && History.isOf(history.id(), shard.number()) && has(history, last)) {
          ids.add(history.id());
        }
      }
    }
    return ids;
  }

  /// The gaps in all timelines, by the names of their parts. Reads no WAL.
  public List<ArchiveGap> gaps() throws IOException {
    List<ArchiveGap> gaps = new ArrayList<>();
    for (History history : histories()) {
      List<LogPart> parts = parts(history);
      long end = history.last().sequence();
      long position = parts.isEmpty() ? history.last().start() : parts.getFirst().from();
      for (LogPart part : parts) {
        if (position < Math.min(part.from(), end)) {
          gaps.add(new ArchiveGap(history, position, part.from()));
        }
        position = Math.max(position, part.to());
      }
      if (position < end) {
        gaps.add(new ArchiveGap(history, position, end));
      }
    }
    return gaps;
  }

  /// The last time to which a timeline can be replayed after a backup. Reads all that WAL.
  public long reachableMs(History history, BackupManifest backup) throws IOException {
    ArchivedSplit origin = history.origin();
    long from =
        backup.shards().stream()
            .filter(each -> History.isOf(history.id(), each.number()))
            .mapToLong(BackupManifest.Shard::sequence)
            .findFirst()
            .orElse(origin == null ? 0 : origin.split().sequence());
    long timeMs = 0;
    var frames = new FramesUntil(read(history, from), from, new Moment.Latest());
    try (DependencyReader reader = new DependencyReader(new PieceStream(frames))) {
      for (FrameMark frame = reader.next(); frame != null; frame = reader.next()) {
        timeMs = frame.timeMs() - 1; // a replay stops at the first later frame
      }
      return history.reachMs();
    } catch (RepositoryException _) {
      return timeMs;
    }
  }

  /// Whether a history has this very frame.
  boolean has(History history, FrameMark frame) throws IOException {
    List<LogPart> parts = parts(history);
    if (frame.sequence() > history.last().sequence()
        || parts.stream().noneMatch(part -> part.holds(frame.start()))) {
      return false;
    }
    long headerEnd = frame.start() + FrameDescriptor.HEADER_BYTES;
    byte[] header = read(history, parts, frame.start(), headerEnd).readAllBytes();
    return FrameMark.of(ByteBuffer.wrap(header)).equals(frame);
  }

  /// The log from `from` to the end of the history. Reading throws a [RepositoryException] where
  /// bytes are missing, damaged, or there twice and not the same.
  InputStream read(History history, long from) throws IOException {
    return read(history, parts(history), from, history.last().sequence());
  }

  /// Deletes the parts that end at or below `sequence`; returns their bytes.
  long deleteBefore(History history, long sequence) throws IOException {
    List<LogPart> old = parts(history).stream().filter(part -> part.to() <= sequence).toList();
    for (List<LogPart> batch : Requests.batches(old)) {
      Requests.runAll(batch, part -> store.delete(key(history.id(), part)));
    }
    return old.stream().mapToLong(part -> part.to() - part.from()).sum();
  }

  /// Deletes a history; returns its bytes.
  long delete(History history) throws IOException {
    long bytes = deleteBefore(history, history.last().sequence());
    deleteMapsBefore(history, Long.MAX_VALUE);
    store.delete(HISTORIES + "/" + history.id());
    return bytes;
  }

  /// The bytes of a part.
  byte[] get(History history, LogPart part) throws IOException {
    byte[] bytes = store.get(key(history.id(), part));
    if (bytes == null || !LogPart.of(part.from(), bytes).equals(part)) {
      throw new RepositoryException(
          "%s/%s is corrupt: the WAL can be replayed up to sequence %d",
          store.place(), key(history.id(), part), part.from());
    }
    return bytes;
  }

  private InputStream read(History history, List<LogPart> parts, long from, long end) {
    return new PieceStream(new HistoryReader(this, history, parts, from, end));
  }

  private List<History> histories(Predicate<String> isWanted) throws IOException {
    List<History> all = new ArrayList<>();
    for (String id : store.list(HISTORIES)) {
      String key = HISTORIES + "/" + id;
      byte[] bytes = ID.matcher(id).matches() && isWanted.test(id) ? store.get(key) : null;
      if (bytes != null) {
        all.add(History.decode(id, store.place() + "/" + key, bytes));
      }
    }
    all.sort(Comparator.comparingLong(History::begunMs));
    return all;
  }

  /// In the order of their beginnings.
  List<LogPart> parts(History history) throws IOException {
    return store.list(LOG + history.id()).stream()
        .map(LogPart::parse)
        .filter(Objects::nonNull)
        .toList();
  }

  private List<Long> mapTimes(History history) throws IOException {
    return store.list("maps/" + history.id()).stream()
        .filter(MILLISECOND.asMatchPredicate())
        .map(Long::valueOf)
        .toList();
  }

  private static String mapKey(String history, long timeMs) {
    return "maps/" + history + "/" + timeMs;
  }

  private static String key(String history, LogPart part) {
    return LOG + history + "/" + part.name();
  }
}
