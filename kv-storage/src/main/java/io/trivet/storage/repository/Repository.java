package io.trivet.storage.repository;

import io.trivet.storage.object.Chunk;
import io.trivet.storage.object.ObjectStore;
import io.trivet.storage.object.RepositoryException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The backups in a store.
///
/// ```
///  chunks/SHA256    pieces of files and of the log
///  backups/ID       a manifest
/// ```
///
/// Threads: any.
public final class Repository {
  static final String CHUNKS = "chunks";
  static final String BACKUPS = "backups";

  private static final DateTimeFormatter ID_TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);
  private static final Pattern ID = Pattern.compile("\\d{8}T\\d{6}Z-[0-9a-f]{6}");
  private static final int ID_CHOICES = 1 << 24;

  private final ObjectStore store;

  public Repository(ObjectStore store) {
    this.store = store;
  }

  /// A name for a backup or a history that begins at a time.
  public static String newId(long timeMs, RandomGenerator random) {
    return "%s-%06x"
        .formatted(ID_TIME.format(Instant.ofEpochMilli(timeMs)), random.nextInt(ID_CHOICES));
  }

  public ObjectStore store() {
    return store;
  }

  /// The log beside the backups.
  public LogArchive archive() {
    return new LogArchive(store);
  }

  /// All backups, the oldest first.
  ///
  /// @throws RepositoryException if a manifest is damaged
  public List<BackupManifest> backups() throws IOException {
    List<BackupManifest> all = new ArrayList<>();
    for (String id : store.list(BACKUPS)) {
      if (ID.matcher(id).matches()) {
        try {
          all.add(backup(id));
        } catch (RepositoryException e) {
          throw new RepositoryException(
              "%s. Without that file the others can be used", e.getMessage());
        }
      }
    }
    all.sort(Comparator.comparingLong(BackupManifest::timeMs));
    return all;
  }

  /// [#backups] where there must be one.
  ///
  /// @throws RepositoryException if there is none
  public List<BackupManifest> someBackups() throws IOException {
    List<BackupManifest> all = backups();
    if (all.isEmpty()) {
      throw new RepositoryException("%s has no backup", store.place());
    }
    return all;
  }

  /// The backup with the last name, without reading the others; null if there is none.
  ///
  /// @throws RepositoryException if its manifest is damaged
  public @Nullable BackupManifest newest() throws IOException {
    List<String> ids = store.list(BACKUPS).stream().filter(ID.asMatchPredicate()).toList();
    return ids.isEmpty() ? null : backup(ids.getLast());
  }

  /// The time of each backup by its id, rounded down to a second, the oldest first. It reads only
  /// names, so a corrupt manifest does not matter.
  public SortedMap<String, Long> timesMs() throws IOException {
    SortedMap<String, Long> times = new TreeMap<>();
    for (String id : store.list(BACKUPS).stream().filter(ID.asMatchPredicate()).toList()) {
      try {
        long timeMs = ID_TIME.parse(id.substring(0, id.indexOf('-')), Instant::from).toEpochMilli();
        times.put(id, timeMs);
      } catch (DateTimeException _) {
        // No backup has that name.
      }
    }
    return times;
  }

  /// One backup.
  ///
  /// @throws RepositoryException if there is no such backup, or its manifest is damaged
  public BackupManifest backup(String id) throws IOException {
    String key = BACKUPS + "/" + id;
    byte[] bytes = ID.matcher(id).matches() ? store.get(key) : null;
    if (bytes == null) {
      throw new RepositoryException("%s has no backup %s", store.place(), id);
    }
    return BackupManifest.decode(id, store.place() + "/" + key, bytes);
  }

  /// The chunks that are there, with the bytes that the store has of each.
  public Map<Chunk, Long> chunks() throws IOException {
    return store.sizes(CHUNKS).entrySet().stream()
        .filter(object -> object.getKey().matches("[0-9a-f]{64}"))
        .collect(Collectors.toMap(object -> new Chunk(object.getKey()), Map.Entry::getValue));
  }

  /// Stores the bytes of a chunk.
  public void put(Chunk chunk, byte[] bytes) throws IOException {
    store.put(key(chunk), bytes);
  }

  /// Makes a backup of chunks that were put.
  ///
  /// @throws RepositoryException if one is not there
  public void commit(BackupManifest backup) throws IOException {
    if (!chunks().keySet().containsAll(backup.chunks())) {
      throw new RepositoryException("chunks were deleted from %s during the backup", store.place());
    }
    store.put(BACKUPS + "/" + backup.id(), backup.encode());
  }

  /// The bytes of chunks, one behind the other. Reading throws a [RepositoryException] at one that
  /// is missing or damaged, before any of its bytes.
  public InputStream read(List<Chunk> chunks) {
    FetchWindow<Chunk> window = new FetchWindow<>(chunks, _ -> Chunk.BYTES, this::get);
    Iterator<Integer> rest = IntStream.range(0, chunks.size()).iterator();
    return new PieceStream(
        () -> rest.hasNext() ? ByteBuffer.wrap(window.advanceTo(rest.next())) : null);
  }

  void delete(BackupManifest backup) throws IOException {
    store.delete(BACKUPS + "/" + backup.id());
  }

  void delete(Chunk chunk) throws IOException {
    store.delete(key(chunk));
  }

  /// The verified bytes of a chunk.
  public byte[] get(Chunk chunk) throws IOException {
    byte[] bytes = store.get(key(chunk));
    if (bytes == null || !Chunk.of(bytes).equals(chunk)) {
      throw new RepositoryException(
          "%s/%s is %s. Other backups may not need it; kv backup --full makes one that is whole",
          store.place(), key(chunk), bytes == null ? "missing" : "corrupt");
    }
    return bytes;
  }

  static String key(Chunk chunk) {
    return CHUNKS + "/" + chunk.sha256();
  }
}
