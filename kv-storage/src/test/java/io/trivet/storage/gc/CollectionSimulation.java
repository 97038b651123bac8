package io.trivet.storage.gc;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.Interlude;
import io.trivet.storage.disk.SimDisk;
import io.trivet.storage.object.ObjectStore;
import io.trivet.storage.pack.PackId;
import io.trivet.storage.time.SettableClock;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Real [Holder]s and two real [PackCollector]s over a [SimBucket], with uploads, releases,
/// resyncs, splits, a restore, cloned machines and stopped nodes.
///
/// No survey may find a pack unlisted that a copy or an open image uses then or later.
final class CollectionSimulation {
  private static final long DELAY_MS = 60;
  private static final int STEPS = 60;
  private static final int MAX_COPIES = 3;

  /// A guard that is removed.
  enum Bug {
    NONE,
    ONE_LISTING,
    NO_DELAY,
    PACKS_LISTED_LAST,
    VANISHED_LIST_IGNORED,
    NO_CONFIRMATION,
    IMAGES_PIN_NOTHING,
    NAMES_NOT_RESERVED,
    COPIED_DIRECTORY_UNDETECTED,
    CLONE_NOT_NOTICED
  }

  /// A checkpoint copy for a resync or a split, or the packs that a standby has found.
  private record Image(String list, Set<PackId> packs) {}

  private final Bug bug;
  private final SplittableRandom random;
  private final SettableClock clock = new SettableClock();
  private final SimBucket bucket;
  private final List<Copy> copies = new ArrayList<>();
  private final List<Image> received = new ArrayList<>();
  private final Deque<PackCollector> idleCollectors = new ArrayDeque<>();
  private final Set<PackId> condemned = new HashSet<>();
  private final int interleavingOdds;
  private final boolean aimsAtListings;
  private final boolean stalls;
  private final long stallMs;
  private boolean isListingLists;
  private int depth;
  private int interleavingsLeft;

  private final class Copy {
    final SimDisk disk = new SimDisk(random.split());
    final Set<PackId> packs = new LinkedHashSet<>();
    final List<Image> images = new ArrayList<>();
    Holder holder;
    String list = "";
    long series;
    int next;
    boolean isBusy;
    boolean isStopped;

    void open() throws IOException {
      holder = Holder.open(disk, "", bucket, random);
      list = "";
      series = random.nextLong();
      next = 0;
    }

    Holdings holdings() {
      PackSet reserved =
          PackSet.of(
              bug == Bug.NAMES_NOT_RESERVED
                  ? List.of()
                  : IntStream.range(next, STEPS)
                      .mapToObj(number -> new PackId(series, number, 0))
                      .toList());
      return new Holdings("", 0, series, PackSet.of(packs), reserved);
    }

    void publish() throws IOException {
      list =
          holder.publish(
              holdings(),
              images.isEmpty() || bug == Bug.IMAGES_PIN_NOTHING ? holder.lists() : List.of());
    }

    void upload() throws IOException {
      if (next < STEPS) {
        PackId pack = new PackId(series, next++, 0);
        bucket.put(pack.key(), new byte[0]);
        packs.add(pack);
      }
    }
  }

  CollectionSimulation(long seed, Bug bug) throws IOException {
    this.bug = bug;
    this.random = new SplittableRandom(seed);
    this.interleavingOdds = 2 << random.nextInt(2);
    this.aimsAtListings = random.nextInt(3) > 0;
    this.stalls = random.nextBoolean();
    this.stallMs = random.nextBoolean() ? DELAY_MS : 0;
    this.bucket = new SimBucket(random, this::interleave);
    for (int i = 0; i < 2; i++) {
      ObjectStore view = new CollectorView();
      idleCollectors.add(
          new PackCollector(view, new ListCache(view), clock, new SimDisk(random.split())));
    }
  }

  void run() throws IOException {
    restore();
    for (int i = 0; i < STEPS; i++) {
      interleavingsLeft = 2;
      step();
    }
    requireEmptyOnceAllAreGone();
  }

  private void restore() throws IOException {
    Copy copy = new Copy();
    PackId pack = new PackId(1, 0, 0);
    depth = 2;
    insist(() ->
        Holder.restored(copy.disk, bucket, random)
            .publish(new Holdings("", 0, 0, PackSet.of(List.of(pack)), new PackSet()), List.of()));
    insist(() -> bucket.put(pack.key(), new byte[0]));
    depth = 0;
    copy.packs.add(pack);
    copy.open();
    copies.add(copy);
  }

  /// Most seeds aim at the listings of lists, where the races are rare.
  private void interleave() {
    if (depth != 1
        || (aimsAtListings && !isListingLists)
        || random.nextInt(interleavingOdds) > 0
        || interleavingsLeft-- <= 0) {
      return;
    }
    if (stalls) {
      Copy moved = copies.getLast();
      act(() -> asCopy(moved, () -> move(moved)));
      act(this::collect);
      advance(stallMs);
    } else {
      step();
      act(this::receive);
    }
    act(this::collect);
  }

  private void move(Copy copy) throws IOException {
    received.add(new Image(copy.list, new LinkedHashSet<>(copy.packs)));
    int before = copies.size();
    receive();
    if (copies.size() > before) {
      delete(copy);
    }
  }

  private void delete(Copy copy) {
    copies.remove(copy);
    insist(
        () -> ReferenceList.ending(copy.holder.id(), copy.holder.lists(), random).publish(bucket));
  }

  private void step() {
    Copy copy = copies.get(random.nextInt(copies.size()));
    act(() -> {
      switch (random.nextInt(16)) {
        case 0 -> collect();
        case 2, 8 -> {
          collect();
          if (depth == 1) {
            collect();
            advance(DELAY_MS);
            interleavingsLeft = 2;
            collect();
          }
        }
        case 3 -> bucket.deliverOne();
        case 4 -> receive();
        case 7 -> copy.isStopped = !copy.isStopped && random.nextBoolean();
        default -> asCopy(copy, () -> change(copy));
      }
    });
  }

  private void change(Copy copy) throws IOException {
    switch (copy.list.isEmpty() ? -1 : random.nextInt(12)) {
      case 0, 1, 2 -> copy.upload();
      case 3, 4 -> {
        Image image = new Image(copy.list, new LinkedHashSet<>(copy.packs));
        received.add(image);
        if (random.nextBoolean()) {
          copy.images.add(image);
        } else {
          copy.packs.clear();
          copy.publish();
        }
      }
      case 5, 6, 7 -> {
        copy.images.removeIf(_ -> random.nextInt(4) > 0);
        copy.packs.removeIf(_ -> random.nextBoolean());
        copy.publish();
      }
      case 8 -> {
        copy.images.clear();
        copy.disk.losePower();
        copy.open();
      }
      case 9 -> duplicate(copy, random.nextBoolean());
      case 10, 11 -> {
        if (copies.size() > 1) {
          delete(copy);
        }
      }
      default -> copy.publish();
    }
  }

  /// The sender may have closed the image long ago.
  private void receive() throws IOException {
    if (received.isEmpty() || copies.size() > MAX_COPIES) {
      return;
    }
    Image image = received.getLast();
    Copy copy = new Copy();
    copy.open();
    copy.packs.addAll(image.packs);
    try {
      copy.list =
          bug == Bug.NO_CONFIRMATION
              ? copy.holder.publish(copy.holdings(), List.of())
              : copy.holder.acquire(copy.holdings(), image.list);
      copies.add(copy);
    } catch (IOException _) {
      ReferenceList.ending(copy.holder.id(), copy.holder.lists(), random).publish(bucket);
    }
  }

  /// A copied directory has new files. A cloned machine looks like its original, which must notice
  /// within the delay.
  private void duplicate(Copy original, boolean isMachine) throws IOException {
    if (copies.size() >= MAX_COPIES || !original.images.isEmpty()) {
      return;
    }
    Copy copy = new Copy();
    boolean looksAlike = isMachine || bug == Bug.COPIED_DIRECTORY_UNDETECTED;
    new HolderFile(
            original.holder.id(),
            looksAlike ? HolderFile.originOf(copy.disk) : "elsewhere",
            "",
            original.holder.lists())
        .write(copy.disk);
    copy.open();
    copy.packs.addAll(original.packs);
    depth++;
    insist(copy::publish);
    copies.add(copy);
    if (isMachine && bug != Bug.CLONE_NOT_NOTICED) {
      original.open();
      insist(original::publish);
    }
    depth--;
  }

  private void collect() throws IOException {
    PackCollector collector = idleCollectors.poll();
    try {
      PackCollector.Survey survey = collector.survey(DELAY_MS);
      if (bug == Bug.PACKS_LISTED_LAST) {
        bucket.list(PackId.FOLDER).forEach(name -> survey.packs().add(PackId.parse(name)));
      }
      PackSet held = new PackSet();
      survey.lists().forEach(list -> held.addAll(list.holdings().all()));
      survey.packs().stream().filter(pack -> !held.contains(pack)).forEach(condemned::add);
      collector.collect(
          survey,
          survey.lists().stream().map(ReferenceList::name).collect(Collectors.toSet()),
          bug == Bug.NO_DELAY ? 0 : DELAY_MS);
    } finally {
      idleCollectors.add(collector);
    }
  }

  private void advance(long ms) {
    bucket.deliverLists();
    clock.advanceMs(ms);
  }

  private void asCopy(Copy copy, Interlude<IOException> work) throws IOException {
    if (!copy.isBusy && !copy.isStopped) {
      copy.isBusy = true;
      try {
        work.run();
      } finally {
        copy.isBusy = false;
      }
    }
  }

  private void act(Interlude<IOException> work) {
    depth++;
    attempt(work);
    depth--;
    for (Copy copy : copies) {
      Stream.concat(
              copy.packs.stream(), copy.images.stream().flatMap(image -> image.packs.stream()))
          .forEach(pack -> {
            if (condemned.contains(pack) || !bucket.objects.containsKey(pack.key())) {
              throw new AssertionError("a used pack is unprotected: " + pack);
            }
          });
    }
  }

  private static boolean attempt(Interlude<IOException> work) {
    try {
      work.run();
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  private static void insist(Interlude<IOException> work) {
    while (!attempt(work)) {}
  }

  private void requireEmptyOnceAllAreGone() throws IOException {
    bucket.reliable();
    ReferenceList.ending("all", bucket.list(ReferenceList.FOLDER), random).publish(bucket);
    Copy last = new Copy();
    last.open();
    last.publish();
    for (int round = 0; round < 6; round++) {
      collect();
      advance(DELAY_MS);
    }
    assertThat(bucket.objects).containsOnlyKeys(ReferenceList.key(last.list));
  }

  /// Plants the bugs of a collector's requests.
  private final class CollectorView implements ObjectStore {
    private boolean hasListed;

    @Override
    public SortedMap<String, Long> sizes(String folder) {
      boolean isSecond = hasListed && folder.equals(ReferenceList.FOLDER);
      hasListed = folder.equals(ReferenceList.FOLDER);
      boolean outer = isListingLists;
      isListingLists = hasListed;
      try {
        return isSecond && bug == Bug.ONE_LISTING ? new TreeMap<>() : bucket.sizes(folder);
      } finally {
        isListingLists = outer;
      }
    }

    @Override
    public byte[] get(String key) {
      byte[] found = bucket.get(key);
      return found == null && bug == Bug.VANISHED_LIST_IGNORED
          ? ReferenceList.ending("", List.of(), random).encode()
          : found;
    }

    @Override
    public void put(String key, byte[] bytes) {
      throw new AssertionError("a collector writes " + key);
    }

    @Override
    public void delete(String key) throws IOException {
      bucket.delete(key);
    }

    @Override
    public String place() {
      return bucket.place();
    }
  }
}
