package io.trivet.storage.gc;

import io.trivet.storage.object.ObjectStore;
import io.trivet.storage.object.RepositoryException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/// Reads each reference list once.
///
/// Threads: any. Bounded by the lists that exist.
public final class ListCache {
  private static final Pattern NAME = Pattern.compile("\\w+-\\p{XDigit}+");

  private final ObjectStore store;
  private final Map<String, ReferenceList> known = new ConcurrentHashMap<>();

  public ListCache(ObjectStore store) {
    this.store = store;
  }

  /// The lists of one listing, which may miss those that come and go meanwhile. Corrupt ones are
  /// left out.
  public List<ReferenceList> all() throws IOException {
    return read(Set.copyOf(store.list(ReferenceList.FOLDER)), true);
  }

  /// @throws IOException also if one is corrupt, or has been deleted before it was read
  List<ReferenceList> read(Set<String> names, boolean skipsCorrupt) throws IOException {
    known.keySet().retainAll(names);
    List<ReferenceList> lists = new ArrayList<>();
    for (String name : new TreeSet<>(names)) {
      ReferenceList cached = known.get(name);
      try {
        if (NAME.matcher(name).matches()) {
          lists.add(cached == null ? ReferenceList.read(store, name) : cached);
          known.put(name, lists.getLast());
        }
      } catch (RepositoryException e) {
        if (!skipsCorrupt) {
          throw e;
        }
      }
    }
    return lists;
  }
}
