package io.trivet.storage.table;

import io.trivet.storage.key.DatabaseMap;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Which space each numbered database has.
///
/// A log begins by giving each database of its founder the space of its own number, so that every
/// copy has the same ones whatever it has configured. A log of an earlier version says nothing of
/// them: until the first assignment they are *assumed* for the databases that are configured here.
///
/// Threads: read under any slot lock, changed under all of them. Who only wants to count may look
/// without a lock, and sees the space of now or of a moment ago.
///
/// Invariants: a living space belongs to one database; space numbers are never reused.
public final class Databases {

  private final WatchedKeys watchedKeys = new WatchedKeys();
  private final int count;
  private volatile Space[] byNumber; // more than the count, if a primary has more
  private boolean[] placed;
  private final Map<Integer, Space> spaces = new ConcurrentHashMap<>();
  private final Space libraries;
  private final Space records;
  private final Space staging;
  private final List<Space> changed = new ArrayList<>(2);
  private final LongAdder nativeBytes = new LongAdder();
  private final LongAdder dirtyEntries = new LongAdder();
  private int nextSpaceId;
  private long version;
  private boolean isAssumed;
  private boolean isFounding; // within the frame that gives the first spaces

  /// @param numbered the spaces of the first databases; the rest is new in the configuration. None:
  ///   they are assumed
  public Databases(int count, List<Integer> numbered) {
    this.count = count;
    byNumber = new Space[count];
    placed = new boolean[count];
    this.libraries = new Space(Space.LIBRARIES_ID, nativeBytes, dirtyEntries);
    spaces.put(Space.LIBRARIES_ID, libraries);
    this.records = new Space(Space.RECORDS_ID, nativeBytes, dirtyEntries);
    spaces.put(Space.RECORDS_ID, records);
    this.staging = new Space(Space.STAGING_ID, nativeBytes, dirtyEntries);
    spaces.put(Space.STAGING_ID, staging);
    placeAll(numbered);
  }

  public int count() {
    return count;
  }

  /// How many there are with those that the configuration leaves out.
  public int length() {
    return byNumber.length;
  }

  public Space space(int database) {
    return byNumber[database];
  }

  /// The sequence of the frame that changed the assignment last; under any slot lock.
  long version() {
    return version;
  }

  /// Ends the changes of a frame.
  public void version(long sequence) {
    version = Math.max(version, sequence);
    changed.forEach(space -> space.assignedSequence(sequence));
    changed.clear();
    if (isFounding) {
      isFounding = false;
      withdrawAssumed();
    }
  }

  /// The founder has fewer databases, and gives the numbers of the rest to those that it flushes.
  private void withdrawAssumed() {
    for (int i = 0; i < byNumber.length; i++) {
      if (!placed[i]) {
        byNumber[i].database(Space.NONE);
        place(i, known(standIn(i)));
      }
    }
  }

  /// Whether nothing shows yet which databases there are: no assignment and no key.
  public boolean isBlank() {
    return isAssumed && spaces.values().stream().allMatch(space -> space.liveKeys() == 0);
  }

  /// Whether keys of a flushed database or of a dropped slot are still to be freed.
  public boolean hasFlushedKeys() {
    return spaces.values().stream().anyMatch(Space::hasKeysToFree);
  }

  /// The space with this number, living or dead, or null if it is forgotten or never was.
  public @Nullable Space knownOrNull(int id) {
    return spaces.get(id);
  }

  /// The space of the function libraries, which is never dropped.
  public Space libraries() {
    return libraries;
  }

  /// The space of the transaction records, which is never dropped.
  public Space records() {
    return records;
  }

  /// The space of the staged values, which is never dropped.
  public Space staging() {
    return staging;
  }

  /// The space with this number, which it takes note of if it is new.
  public Space known(int id) {
    Space known = spaces.get(id);
    if (known != null) {
      return known;
    }
    Space space =
        spaces.computeIfAbsent(id, number -> new Space(number, nativeBytes, dirtyEntries));
    nextSpaceId = Math.max(nextSpaceId, id + 1);
    return space;
  }

  /// Native memory of the entries of all spaces and of their tables.
  public long nativeBytes() {
    return nativeBytes.sum();
  }

  public long dirtyEntries() {
    return dirtyEntries.sum();
  }

  /// Counts values that have left their tables and are not free yet; from any thread.
  public void addNativeBytes(long bytes) {
    nativeBytes.add(bytes);
  }

  public Space fresh() {
    return known(nextSpaceId);
  }

  /// Gives a database another space; [#version] follows.
  public void assign(int database, Space space) {
    // No flush and no exchange gives a database the space that it has.
    if (isAssumed && database == 0 && space.id() == 0) {
      isFounding = true;
      Arrays.fill(placed, false);
    }
    isAssumed = false;
    restore(database, space);
    changed.add(space);
  }

  /// Gives a database the space that it has had before.
  public void restore(int database, Space space) {
    if (database >= byNumber.length) {
      grow(database + 1);
    }
    if (byNumber[database].database() == database) {
      byNumber[database].database(Space.NONE);
    }
    place(database, space);
    placed[database] = true;
  }

  /// A database without a space has a stand-in that stays empty. Its number is none that a log ever
  /// gives: any other may be, or become, that of a database which was flushed.
  private void placeAll(List<Integer> numbered) {
    libraries.database(Space.OF_LIBRARIES);
    records.database(Space.OF_RECORDS);
    staging.database(Space.OF_STAGING);
    isAssumed = numbered.isEmpty();
    List<Integer> ids = isAssumed ? IntStream.range(0, count).boxed().toList() : numbered;
    for (int i = 0; i < byNumber.length; i++) {
      placed[i] = i < ids.size();
      place(i, known(placed[i] ? ids.get(i) : standIn(i)));
    }
  }

  private static int standIn(int database) {
    return -1 - database;
  }

  private void grow(int length) {
    Space[] more = Arrays.copyOf(byNumber, length);
    for (int i = byNumber.length; i < length; i++) {
      more[i] = known(standIn(i));
      more[i].database(i);
    }
    placed = Arrays.copyOf(placed, length);
    byNumber = more;
  }

  private void place(int database, Space space) {
    byNumber[database] = space;
    space.database(database);
  }

  /// The assignment becomes that of a checkpoint; under all slot locks.
  ///
  /// @param numbered the spaces of the first databases; the rest never had one
  public void takeBack(List<Integer> numbered) {
    spaces.values().forEach(space -> space.database(Space.NONE));
    placeAll(numbered);
    version = 0;
    spaces.values().forEach(Space::forgetAssignment);
  }

  /// The watched keys of all numbered databases, which outlast their spaces.
  public WatchedKeys watchedKeys() {
    return watchedKeys;
  }

  /// Whether the database was ever given a space.
  public boolean isPlaced(int database) {
    return placed[database];
  }

  /// The assignment as it is now; under any slot lock.
  ///
  /// A space is left only for one with a higher number. An empty one above all that live is not
  /// dead, but may be still to come: its frame waits for a cold key, or a flush was refused here
  /// and the next primary gives the same number.
  public DatabaseMap map() {
    List<Integer> numbered = new ArrayList<>();
    for (int i = 0; i < byNumber.length && placed[i]; i++) {
      numbered.add(byNumber[i].id());
    }
    List<Integer> dead = new ArrayList<>();
    int newest = Arrays.stream(byNumber).mapToInt(Space::id).max().orElseThrow();
    for (Space space : spaces.values()) {
      boolean mayCome = space.id() > newest && space.liveKeys() == 0;
      if (space.database() == Space.NONE && !mayCome) {
        dead.add(space.id());
      }
    }
    return new DatabaseMap(version, isBlank() ? List.of() : numbered, dead);
  }

  /// Forgets a space whose tables and rows are gone.
  public void forget(int id) {
    spaces.remove(id);
  }
}
