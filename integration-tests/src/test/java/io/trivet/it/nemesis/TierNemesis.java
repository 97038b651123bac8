package io.trivet.it.nemesis;

import io.trivet.it.wire.WireReply;
import io.trivet.storage.disk.RealDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Adds outages of a tier's directory to another nemesis. The history's values are too small to
/// move, so it appends to large ones itself.
final class TierNemesis implements Nemesis {
  private static final int KEYS = 192;
  private static final int CLIENTS = 6;

  /// Together they exceed `maxmemory`.
  private static final int VALUE_BYTES = 64 << 10;

  private static final int LIST_ELEMENTS = 8;
  private static final Pattern TOKEN = Pattern.compile("<(\\d+)>");

  private final Nemesis other;
  private final Random random;
  private final List<List<Integer>> acknowledged =
      Stream.<List<Integer>>generate(ArrayList::new).limit(KEYS).toList();
  private final Set<Integer> inDoubt = ConcurrentHashMap.newKeySet();
  private final AtomicInteger tokens = new AtomicInteger();
  private Path store;
  private final AtomicInteger refused = new AtomicInteger();
  private int outages;

  TierNemesis(Nemesis other, long seed) {
    this.other = other;
    this.random = new Random(seed);
  }

  /// Creates the store, and returns the nodes' directives.
  List<String> settings(Path folder) {
    store = folder.resolve("tier-store").toAbsolutePath();
    store.toFile().mkdirs();
    return List.of(
        "tier-to " + store,
        "tier-local-size 1",
        "maxmemory 4mb",
        "tier-delete-delay-ms 4000",
        "checkpoint-interval-ms 500");
  }

  @Override
  public void haunt(Scene scene, long untilNs) throws InterruptedException {
    ClusterRequests requests = new ClusterRequests(scene);
    long startNs = System.nanoTime();
    if (outages == 0) {
      load(scene, requests);
    }
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      long endNs = untilNs + System.nanoTime() - startNs;
      List<Future<Boolean>> tasks =
          new ArrayList<>(List.of(threads.submit(() -> interruptStore(scene, endNs))));
      IntStream.range(0, CLIENTS)
          .forEach(client -> tasks.add(threads.submit(() -> append(requests, client, endNs))));
      other.haunt(scene, endNs);
      for (Future<Boolean> task : tasks) {
        task.get();
      }
    } catch (ExecutionException e) {
      throw new IllegalStateException(e);
    }
  }

  private static void load(Scene scene, ClusterRequests requests) throws InterruptedException {
    new Ballast(scene).write();
    for (int key = 0; key < KEYS; key++) {
      String padding = "x".repeat(VALUE_BYTES);
      requests.insist(
          key % 2 == 0
              ? List.of("SET", name(key), padding)
              : Command.behind(
                  List.of("RPUSH", name(key)),
                  Collections.nCopies(
                      LIST_ELEMENTS, padding.substring(0, VALUE_BYTES / LIST_ELEMENTS))));
    }
  }

  private boolean append(ClusterRequests requests, int client, long untilNs)
      throws InterruptedException {
    while (System.nanoTime() < untilNs) {
      int token = tokens.incrementAndGet();
      int key = client + CLIENTS * random.nextInt(KEYS / CLIENTS);
      WireReply reply =
          requests.ask(
              1 + random.nextInt(3),
              List.of(key % 2 == 0 ? "APPEND" : "RPUSH", name(key), "<" + token + ">"));
      if (reply != null && !reply.isError()) {
        acknowledged.get(key).add(token);
      } else if (reply != null && reply.text().startsWith("TIERDOWN")) {
        refused.incrementAndGet();
      } else {
        inDoubt.add(token);
      }
      if (reply != null && reply.text().startsWith("TIERCORRUPT")) {
        requests.scene().note(name(key) + ": " + reply.text());
      }
      Nemesis.last(100);
    }
    return true;
  }

  private boolean interruptStore(Scene scene, long untilNs)
      throws IOException, InterruptedException {
    Path away = store.resolveSibling("tier-store-away");
    for (; System.nanoTime() < untilNs; outages++) {
      Nemesis.last(2_000 + random.nextInt(4_000));
      scene.record("the object store fails");
      Files.move(store, away);
      Nemesis.last(1_000 + random.nextInt(5_000));
      RealDisk.deleteAt(store); // an upload that was in flight may have created it again
      Files.move(away, store);
    }
    return true;
  }

  /// Each acknowledged token must be there once and in order, and no refused one.
  @Override
  public void inspect(Scene scene) throws InterruptedException {
    new Ballast(scene).verify();
    for (int key = 0; key < KEYS; key++) {
      WireReply reply =
          new ClusterRequests(scene)
              .insist(
                  key % 2 == 0
                      ? List.of("GET", name(key))
                      : List.of("LRANGE", name(key), "0", "-1"));
      String text = reply.text();
      List<Integer> found =
          TOKEN
              .matcher(text)
              .results()
              .map(match -> Integer.valueOf(match.group(1)))
              .filter(token -> !inDoubt.contains(token))
              .toList();
      if (text.length() < VALUE_BYTES || !found.equals(acknowledged.get(key))) {
        scene.note(
            "%s has %s instead of %s: %.100s"
                .formatted(name(key), found, acknowledged.get(key), text));
      }
    }
    if (refused.get() == 0) {
      scene.note("no command has met an outage of the store");
    }
  }

  @Override
  public String summary() {
    return "%d store outages, %d appends, %d TIERDOWN"
        .formatted(outages, acknowledged.stream().mapToInt(List::size).sum(), refused.get());
  }

  private static String name(int key) {
    return "tiered:" + key;
  }
}
