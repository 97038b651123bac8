package io.trivet.storage.gc;

import io.trivet.storage.object.ObjectStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/// An object store in one thread. Other actors run before each request and between the pages of a
/// listing. A failed request may still take effect, also much later.
final class SimBucket implements ObjectStore {
  final TreeMap<String, byte[]> objects = new TreeMap<>();

  private final RandomGenerator random;
  private final Runnable others;
  private final List<Runnable> late = new ArrayList<>();
  private final List<Runnable> lateLists = new ArrayList<>();
  private boolean isReliable;

  SimBucket(RandomGenerator random, Runnable others) {
    this.random = random;
    this.others = others;
  }

  /// Ends all faults and interleaving.
  SimBucket reliable() {
    isReliable = true;
    late.forEach(Runnable::run);
    late.clear();
    deliverLists();
    return this;
  }

  void deliverOne() {
    if (!late.isEmpty()) {
      late.remove(random.nextInt(late.size())).run();
    }
  }

  /// The protocol assumes that the upload of a list takes less than the delay.
  void deliverLists() {
    lateLists.forEach(Runnable::run);
    lateLists.clear();
  }

  @Override
  public void put(String key, byte[] bytes) throws IOException {
    change(() -> objects.put(key, bytes), key.startsWith(ReferenceList.FOLDER) ? lateLists : late);
  }

  @Override
  public void delete(String key) throws IOException {
    change(() -> objects.remove(key), late);
  }

  private void change(Runnable change, List<Runnable> inFlight) throws IOException {
    interleave();
    int fate = isReliable ? -1 : random.nextInt(30);
    if (fate == 0 || fate == 1) {
      inFlight.add(change);
    }
    if (fate == 1 || fate == 2) {
      throw new IOException("timeout");
    }
    change.run();
  }

  @Override
  public byte[] get(String key) {
    interleave();
    return objects.get(key);
  }

  @Override
  public SortedMap<String, Long> sizes(String folder) {
    SortedMap<String, Long> found = new TreeMap<>();
    interleave();
    for (String key = objects.higherKey(folder);
        key != null && key.startsWith(folder);
        key = objects.higherKey(key)) {
      found.put(key.substring(folder.length() + 1), 0L);
      interleave();
    }
    return found;
  }

  private void interleave() {
    if (!isReliable) {
      others.run();
    }
  }

  @Override
  public String place() {
    return "simulation";
  }
}
