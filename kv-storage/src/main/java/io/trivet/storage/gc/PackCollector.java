package io.trivet.storage.gc;

import io.trivet.storage.disk.Disk;
import io.trivet.storage.frame.CorruptFrameException;
import io.trivet.storage.frame.MetadataFile;
import io.trivet.storage.object.ObjectStore;
import io.trivet.storage.pack.PackId;
import io.trivet.storage.time.Clock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Deletes the packs that no reference list names, and the lists that were superseded for the
/// delay. Any number of collectors may run at once.
///
/// A paged listing can miss both lists of a pack that changes hands, so a round lists twice. At the
/// instant between the two, some list names the pack. That list exists for at least the delay, and
/// so throughout one of the listings.
///
/// Threads: one.
public final class PackCollector {
  /// Collectors whose delays differ are safe if each is at least twice this.
  private static final long MAX_LISTING_MS = 30_000;

  /// An unlisted pack stays for this part of the delay, in which a running holder replaces a list
  /// that somebody has deleted.
  private static final int GRACES_PER_DELAY = 6;

  private static final int MAX_SAVED_AGES = 10_000;
  private static final int AGES_KIND = 42;

  private final ObjectStore store;
  private final ListCache cache;
  private final Clock clock;
  private final MetadataFile agesFile;

  /// Since when each list or pack is known to be obsolete. Only running time counts, so no wall
  /// clock can shorten the delay.
  private final Map<String, Long> obsoleteSinceMs = new TreeMap<>();

  /// What a round has seen.
  public record Survey(Set<PackId> packs, List<ReferenceList> lists) {}

  /// @param directory keeps the ages of obsolete lists across restarts
  public PackCollector(ObjectStore store, ListCache cache, Clock clock, Disk directory)
      throws IOException {
    this.store = store;
    this.cache = cache;
    this.clock = clock;
    this.agesFile = new MetadataFile(directory, "list-ages", AGES_KIND);
    try {
      ByteBuffer saved = agesFile.read();
      if (saved != null) {
        StandardCharsets.UTF_8
            .decode(saved)
            .toString()
            .lines()
            .map(line -> line.split(" ", 2))
            .forEach(words -> obsoleteSinceMs.put(words[1], nowMs() - Long.parseLong(words[0])));
      }
    } catch (CorruptFrameException _) {
      // The delay starts again.
    }
  }

  /// The first half of a round. Packs come first, because each is listed before its upload (O3).
  public Survey survey(long delayMs) throws IOException {
    Set<PackId> packs = packs();
    long startMs = nowMs();
    long startWallMs = clock.wallMs(); // this one also counts a suspension of the machine
    Set<String> names = new HashSet<>(store.list(ReferenceList.FOLDER));
    names.addAll(store.list(ReferenceList.FOLDER));
    long elapsedMs = Math.max(nowMs() - startMs, clock.wallMs() - startWallMs);
    if (elapsedMs > Math.min(MAX_LISTING_MS, delayMs / 2)) {
      throw new IOException(
          "listing the reference lists took %d ms, which is too long to delete anything"
              .formatted(elapsedMs));
    }
    return new Survey(packs, cache.read(names, false));
  }

  /// The packs in the store.
  public Set<PackId> packs() throws IOException {
    Set<PackId> packs = new LinkedHashSet<>();
    store.list(PackId.FOLDER).stream()
        .map(PackId::parse)
        .filter(Objects::nonNull)
        .forEach(packs::add);
    return packs;
  }

  /// The second half.
  ///
  /// @param ownLists published before the survey. If one is absent, the store has lost lists, and
  ///   nothing is deleted
  public void collect(Survey survey, Set<String> ownLists, long delayMs) throws IOException {
    Set<String> names = new TreeSet<>();
    PackSet held = new PackSet();
    for (ReferenceList list : survey.lists) {
      names.add(list.name());
      held.addAll(list.holdings().all());
    }
    if (ownLists.isEmpty() || !names.containsAll(ownLists)) {
      obsoleteSinceMs.clear();
      return;
    }
    Set<String> obsolete = new TreeSet<>(names);
    ReferenceList.current(survey.lists).forEach(list -> obsolete.remove(list.name()));
    List<PackId> unused = survey.packs.stream().filter(pack -> !held.contains(pack)).toList();
    unused.forEach(pack -> obsolete.add(pack.key()));
    age(obsolete);
    for (PackId pack : unused) {
      if (isDue(pack.key(), delayMs / GRACES_PER_DELAY)) {
        store.delete(pack.key());
      }
    }
    deleteLists(survey.lists, names, delayMs);
  }

  private void age(Set<String> obsolete) throws IOException {
    obsoleteSinceMs.keySet().retainAll(obsolete);
    obsolete.forEach(name -> obsoleteSinceMs.putIfAbsent(name, nowMs()));
    String text =
        obsoleteSinceMs.entrySet().stream()
            .limit(MAX_SAVED_AGES)
            .map(each -> (nowMs() - each.getValue()) + " " + each.getKey() + "\n")
            .collect(Collectors.joining());
    agesFile.replace(ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)));
  }

  /// Oldest first: a list whose successor is gone would look current for ever.
  private void deleteLists(List<ReferenceList> lists, Set<String> left, long delayMs)
      throws IOException {
    for (int before = -1; before != left.size(); ) {
      before = left.size();
      for (ReferenceList list : lists) {
        if (isDue(list.name(), delayMs)
            && Collections.disjoint(left, list.superseded())
            && left.remove(list.name())) {
          store.delete(ReferenceList.key(list.name()));
        }
      }
    }
  }

  private boolean isDue(String name, long delayMs) {
    Long sinceMs = obsoleteSinceMs.get(name);
    return sinceMs != null && nowMs() - sinceMs >= delayMs;
  }

  private long nowMs() {
    return clock.monotonicNs() / Clock.NS_PER_MS;
  }
}
