package io.trivet.storage.tier;

import io.trivet.storage.Interlude;
import io.trivet.storage.disk.FileFailure;
import io.trivet.storage.disk.RealDisk;
import io.trivet.storage.gc.Holder;
import io.trivet.storage.gc.HolderFile;
import io.trivet.storage.gc.Holdings;
import io.trivet.storage.gc.ListCache;
import io.trivet.storage.gc.PackCollector;
import io.trivet.storage.object.ObjectStore;
import io.trivet.storage.pack.ImagePacks;
import io.trivet.storage.pack.PackReader;
import io.trivet.storage.time.Clock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What the copies of a node share for tiering: the store, the local size and a garbage collector.
///
/// Threads: any.
public final class Tier {
  private static final Logger LOG = LoggerFactory.getLogger(Tier.class);
  private static final long READ_AHEAD_BYTES = 8 << 20;
  private static final long POLL_MS = 200;
  private static final int MAX_ADMIN_REQUESTS = 32;
  private static final long HEAP_BYTES_PER_TRANSFER = 128L << 20;
  private static final int MAX_BACKGROUND_TRANSFERS = 12;
  private static final long FIRST_RETRY_MS = 10_000;
  private static final long MISSING_RETRY_MS = 60_000;

  private final ObjectStore store;
  private final String node;
  private final Path root;
  private final Path outbox;
  private final Supplier<TierOptions> options;
  private final Clock clock;
  private final ThreadFactory threads;
  private final TierClient client;
  private final PackReader reader;
  private final ListCache lists;
  private final PackCollector collector;
  private final RandomGenerator random = new SecureRandom();
  private final List<CopyTier> copies = new CopyOnWriteArrayList<>();
  private final Map<Path, String> refusals = new ConcurrentHashMap<>();
  private final TierLoop loop = new TierLoop();
  private final Semaphore adminRequests = new Semaphore(MAX_ADMIN_REQUESTS);
  private final Semaphore transferPermits =
      new Semaphore(
          Math.clamp(
              Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_TRANSFER - 1,
              0,
              MAX_BACKGROUND_TRANSFERS));
  private volatile boolean isRoundWanted;
  private long roundNs;
  private int failedRounds;

  /// Makes no request. [#start] follows.
  ///
  /// @param root the node's `dir`
  public Tier(
      ObjectStore store,
      String node,
      Path root,
      Supplier<TierOptions> options,
      Clock clock,
      ThreadFactory threads)
      throws IOException {
    this.store = store;
    this.node = node;
    this.root = root;
    this.options = options;
    this.clock = clock;
    this.threads = threads;
    this.outbox = root.resolve("tier/released").toAbsolutePath();
    this.client = new TierClient(store, () -> options.get().timeoutMs(), clock, threads);
    this.reader = new PackReader(client, READ_AHEAD_BYTES);
    this.lists = new ListCache(client);
    RealDisk.at(outbox);
    this.collector = new PackCollector(client, lists, clock, RealDisk.at(root.resolve("tier")));
    this.roundNs = clock.monotonicNs();
  }

  public Tier start() {
    loop.start("tier-collect", threads, this::step);
    return this;
  }

  private long step() throws IOException {
    HolderFile.releaseAll(RealDisk.at(outbox), client, random);
    long retryMs =
        failedRounds > 0
            ? FIRST_RETRY_MS * failedRounds
            : total(CopyTier::missingPacks) > 0 ? MISSING_RETRY_MS : Long.MAX_VALUE;
    long dueMs = Math.min(options().roundMs(), retryMs);
    if (client.isAvailable()
        && !copies.isEmpty()
        && (isRoundWanted || clock.monotonicNs() - roundNs >= dueMs * Clock.NS_PER_MS)) {
      isRoundWanted = false;
      roundNs = clock.monotonicNs();
      failedRounds++;
      round();
      failedRounds = 0;
    }
    return POLL_MS;
  }

  private void round() throws IOException {
    List<CopyAudit> audits =
        copies.stream().map(CopyTier::beginAudit).filter(audit -> !audit.list().isEmpty()).toList();
    long delayMs = options().deleteDelayMs();
    PackCollector.Survey survey;
    try {
      survey = collector.survey(delayMs);
    } catch (IOException e) { // uploads depend on the audits, which need no complete survey
      CopyAudit.finishAll(audits, new PackCollector.Survey(collector.packs(), lists.all()));
      throw e;
    }
    CopyAudit.finishAll(audits, survey);
    collector.collect(
        survey, audits.stream().map(CopyAudit::list).collect(Collectors.toSet()), delayMs);
  }

  /// Compares the copies with the store soon.
  public void requestRound() {
    isRoundWanted = true;
  }

  /// Makes a received or cloned checkpoint a holder of its packs. It may be installed only
  /// afterwards.
  public void acquire(Path image, int shard) throws IOException {
    ImagePacks named = ImagePacks.in(image);
    if (named.packs().isEmpty()) {
      return;
    }
    if (named.list().isEmpty() || !client.isAvailable()) {
      throw new IOException(
          "the copy has values in %s, which is unavailable or has not been reached yet"
              .formatted(client.place()));
    }
    try {
      holder(image).acquireImage(Holdings.of(node, shard, named.packs()), named.list());
    } catch (IOException e) {
      throw new IOException(
          "cannot take over the remote values of the copy. Check that tier-to is equal on all nodes: "
              + FileFailure.text(e),
          e);
    }
  }

  Holder holder(Path checkpoint) throws IOException {
    return Holder.open(RealDisk.at(checkpoint), outbox.toString(), client, random);
  }

  /// The lists of the checkpoints on this node. Reads the disk.
  public Set<String> localLists() throws IOException {
    Set<String> names = HolderFile.listsBelow(root);
    copies.forEach(copy -> names.addAll(copy.lists()));
    return names;
  }

  /// The open copies.
  public List<CopyTier> copies() {
    return Collections.unmodifiableList(copies);
  }

  void add(CopyTier copy) {
    copies.add(copy);
  }

  void remove(CopyTier copy) {
    copies.remove(copy);
  }

  /// The local bytes of one copy.
  long shareBytes() {
    return Math.ceilDiv(options().localBytes(), Math.max(1, copies.size()));
  }

  /// The sum of a figure over all copies.
  public long total(ToLongFunction<CopyTier> figure) {
    return copies.stream().mapToLong(figure).sum();
  }

  /// Of its copy of a shard, as far as it knows.
  public boolean canReadAllValues(int shard) {
    return client.isAvailable()
        && total(copy -> copy.shard() == shard ? copy.missingPacks() + copy.deferredKeys() : 0)
            == 0;
  }

  /// Notes why the copy in a directory cannot open; an empty reason if it can.
  void refused(Path checkpoint, String reason) {
    refusals.compute(checkpoint, (_, _) -> reason.isEmpty() ? null : reason);
  }

  /// What keeps values from moving now; empty if nothing does.
  public String problem() {
    refusals.keySet().removeIf(Files::notExists);
    return refusals.values().stream().findAny().orElseGet(this::runningProblem);
  }

  private String runningProblem() {
    return client.isAvailable()
        ? copies.stream()
            .map(CopyTier::problem)
            .filter(text -> !text.isEmpty())
            .findFirst()
            .orElse(loop.problem())
        : client.lastError();
  }

  /// Runs an administrative request that may wait for the store, on a thread of its own. Returns
  /// false if too many are running.
  public boolean tryExecute(Runnable request) {
    if (!adminRequests.tryAcquire()) {
      return false;
    }
    threads
        .newThread(() -> {
          try {
            request.run();
          } finally {
            adminRequests.release();
          }
        })
        .start();
    return true;
  }

  public TierOptions options() {
    return options.get();
  }

  public TierClient client() {
    return client;
  }

  public PackReader reader() {
    return reader;
  }

  public ListCache lists() {
    return lists;
  }

  String node() {
    return node;
  }

  ThreadFactory threads() {
    return threads;
  }

  /// Bounds the packs on the heap, beyond one for each copy.
  Semaphore transferPermits() {
    return transferPermits;
  }

  Clock clock() {
    return clock;
  }

  RandomGenerator random() {
    return random;
  }

  /// Deletes more checkpoints, and makes one attempt to release the packs of all deleted ones.
  public void releaseAfterClose(Interlude<IOException> deletion) {
    TierClient last = new TierClient(store, () -> options().timeoutMs(), clock, threads);
    try {
      deletion.run();
      HolderFile.releaseAll(RealDisk.at(outbox), last, random);
    } catch (IOException e) {
      LOG.warn("the packs of this node stay until kv tier forget reason={}", FileFailure.text(e));
    } finally {
      last.close();
    }
  }

  /// Ends the collector and all requests.
  public void close() {
    client.close();
    try {
      loop.stop(true);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
