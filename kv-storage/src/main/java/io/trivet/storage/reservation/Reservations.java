package io.trivet.storage.reservation;

import io.trivet.storage.Invariant;
import io.trivet.storage.key.KeyHash;
import io.trivet.storage.reservation.Reservation.State;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The reservations of one shard, and the queue of those who wait for them (ADR 0088).
///
/// A request is granted whole or not at all, when it conflicts with no granted request and no
/// earlier one. So whoever waits here holds nothing here, and nobody starves.
///
/// A command that has met a reservation queues for an *admission*. That excludes reservations until
/// the command has run again, but neither other commands nor other admissions.
///
/// A waiting scan keeps all later writers out, so a reservation that lasts long can [let scans
/// pass][Reservation#allowScans]. An admission to the whole shard keeps nobody out while it waits
/// for such an earlier reservation. Nor does it, or a scan, behind one that is
/// [finishing][Reservation#markFinishing].
///
/// A grant takes no slot lock. A transaction that looked at a key earlier may still change it, but
/// it does so under the key's slot lock, which the holder takes for each of its own accesses.
///
/// Threads: any, also under slot locks unless a callback can run. Callbacks must not block. The
/// queue is bounded by the connections and attempts, each of which waits once (I36).
public final class Reservations {
  private static final int BUCKETS = 1 << 12;

  private final long hashSeed;
  private final Set<Reservation> queue = new LinkedHashSet<>();
  private final Group granted = new Group();
  private Group waiting = new Group();
  private long arrivals;

  /// The granted reservations that let scans pass, or are finishing.
  private final Set<Reservation> lasting = new HashSet<>();

  /// The claims of the overdue reservations, by the shard that they wait for.
  private final Map<Integer, ClaimCounts> overdueClaims = new TreeMap<>();

  private final Map<Reservation, Integer> overdue = new HashMap<>();

  /// How many granted reservations name a key of each hash: other keys need no monitor.
  private final AtomicIntegerArray buckets = new AtomicIntegerArray(BUCKETS);

  private volatile int reservationCount;
  private volatile int wholeShardCount;

  /// @param hashSeed of the hashes that [#mayCover] is given
  public Reservations(long hashSeed) {
    this.hashSeed = hashSeed;
  }

  /// Whether no reservation is granted; one volatile read.
  public boolean isEmpty() {
    return reservationCount == 0;
  }

  /// Whether a granted reservation covers the whole shard; one volatile read.
  public boolean coversShard() {
    return wholeShardCount > 0;
  }

  /// False if no granted reservation covers a key with this [KeyHash]; takes no lock.
  public boolean mayCover(long keyHash) {
    return wholeShardCount > 0 || buckets.get(bucket(keyHash)) > 0;
  }

  /// Whether a granted reservation other than `holder` is in the way of a transaction.
  public synchronized boolean excludes(Claims wanted, @Nullable Reservation holder) {
    return granted.reservations.conflicts(wanted, reservedBy(holder));
  }

  /// The same for one key.
  public synchronized boolean excludes(
      DatabaseKey key, LockMode mode, @Nullable Reservation holder) {
    return granted.reservations.conflicts(key, mode, reservedBy(holder));
  }

  /// The same for a transaction that lists or counts keys.
  public synchronized boolean excludesScan(@Nullable Reservation holder) {
    boolean isCounted = holder != null && holder.state == State.GRANTED && holder.excludesScans();
    return granted.excludingScans > (isCounted ? 1 : 0);
  }

  private static Claims reservedBy(@Nullable Reservation holder) {
    return (holder != null && holder.state == State.GRANTED && !holder.isAdmission)
        ? holder.claims
        : ClaimCounts.NONE;
  }

  /// How many reservations and admissions wait.
  public synchronized int waitingCount() {
    return queue.size();
  }

  /// A granted reservation, or null if it would have to wait.
  public @Nullable Reservation tryReserve(Claims claims) {
    return tryGrant(new Reservation(this, claims, false, _ -> {}));
  }

  /// Queues for a reservation. `onGrant` runs once, on any thread, perhaps before this returns; it
  /// may still run after a concurrent [Reservation#release]. It also runs if the request is
  /// [refused][Reservation#unavailableShard].
  public Reservation reserve(Claims claims, Consumer<Reservation> onGrant) {
    return enqueue(new Reservation(this, claims, false, onGrant));
  }

  /// Grants the reservation of a prepared transaction again, ahead of all requests and admissions.
  public synchronized Reservation restore(Claims claims) {
    return grant(new Reservation(this, claims, false, _ -> {}));
  }

  /// A granted admission, or null if it would have to wait.
  public @Nullable Reservation tryAdmit(Claims claims) {
    return tryGrant(new Reservation(this, claims, true, _ -> {}));
  }

  /// Queues for an admission, as [#reserve] does for a reservation.
  public Reservation admit(Claims claims, Consumer<Reservation> onGrant) {
    return enqueue(new Reservation(this, claims, true, onGrant));
  }

  private Reservation enqueue(Reservation request) {
    synchronized (this) {
      if (tryGrant(request) == null && !refuseIfOverdue(request)) {
        queue.add(request);
        countWaiting(request);
        return request;
      }
    }
    request.onGrant.accept(request);
    return request;
  }

  private void countWaiting(Reservation request) {
    boolean letsOthersPass =
        request.isAdmission
            && request.claims.shard() != null
            && lasting.stream()
                .anyMatch(holder ->
                    holder.arrival < request.arrival && (holder.isFinishing || !request.isScan()));
    if (!letsOthersPass) {
      waiting.add(request, 1);
    }
  }

  private synchronized @Nullable Reservation tryGrant(Reservation request) {
    if (request.arrival == 0) {
      request.arrival = ++arrivals;
    }
    return granted.blocks(request) || waiting.blocks(request) ? null : grant(request);
  }

  private Reservation grant(Reservation request) {
    request.state = State.GRANTED;
    countGranted(request, 1);
    return request;
  }

  private boolean refuseIfOverdue(Reservation request) {
    for (Map.Entry<Integer, ClaimCounts> held : overdueClaims.entrySet()) {
      if (held.getValue().conflicts(request.claims)) {
        request.state = State.RELEASED;
        request.unavailableShard = held.getKey();
        return true;
      }
    }
    return false;
  }

  void allowScans(Reservation request, boolean isAllowed) {
    List<Reservation> next;
    synchronized (this) {
      if (request.allowsScans == isAllowed || request.state == State.RELEASED) {
        return;
      }
      Group group = request.state == State.GRANTED ? granted : waiting;
      group.count(request, -1);
      request.allowsScans = isAllowed;
      group.count(request, 1);
      noteLasting(request);
      next = queue.isEmpty() ? List.of() : grantWaiting();
    }
    next.forEach(each -> each.onGrant.accept(each));
  }

  void markFinishing(Reservation holder) {
    List<Reservation> next;
    synchronized (this) {
      if (holder.isFinishing) {
        return;
      }
      holder.isFinishing = true;
      noteLasting(holder);
      next = queue.isEmpty() ? List.of() : grantWaiting();
    }
    next.forEach(each -> each.onGrant.accept(each));
  }

  void markOverdue(Reservation holder, int shard) {
    List<Reservation> next;
    synchronized (this) {
      unmark(holder);
      if (shard == Reservation.NO_SHARD || holder.state != State.GRANTED) {
        return;
      }
      overdue.put(holder, shard);
      overdueClaims.computeIfAbsent(shard, _ -> new ClaimCounts()).add(holder.claims, 1);
      next = grantWaiting();
    }
    next.forEach(each -> each.onGrant.accept(each));
  }

  private void unmark(Reservation holder) {
    Integer shard = overdue.isEmpty() ? null : overdue.remove(holder);
    if (shard != null) {
      Objects.requireNonNull(overdueClaims.get(shard)).add(holder.claims, -1);
    }
  }

  synchronized boolean tryExtend(Reservation holder, Claims more) {
    Invariant.check(
        holder.state == State.GRANTED && !holder.isAdmission && !overdue.containsKey(holder),
        "only a granted reservation can be extended",
        reservationCount,
        queue.size());
    if (excludes(more, holder)
        || granted.admissions.conflicts(more)
        || (granted.scans > 0 && more.hasExclusive() && !holder.allowsScans)) {
      return false;
    }
    Claims before = heldPart(holder.claims, more);
    granted.count(holder, -1);
    holder.claims.addAll(more);
    granted.count(holder, 1);
    countReserved(
        heldPart(holder.claims, more), 1); // first, for those who read without the monitor
    countReserved(before, -1);
    return true;
  }

  /// What is held of the shard and of the keys that `more` names.
  private static Claims heldPart(Claims held, Claims more) {
    LockMode shard = held.shard();
    Claims part = shard == null ? new Claims() : Claims.ofShard(shard);
    for (DatabaseKey key : more.keys().keySet()) {
      LockMode mode = held.keys().get(key);
      if (mode != null) {
        part.add(key, mode);
      }
    }
    return part;
  }

  void release(Reservation request) {
    List<Reservation> next;
    synchronized (this) {
      State before = request.state;
      request.state = State.RELEASED;
      unmark(request);
      switch (before) {
        case GRANTED -> countGranted(request, -1);
        case WAITING -> queue.remove(request);
        case RELEASED -> {
          return;
        }
      }
      if (before == State.GRANTED
          && (queue.isEmpty() || (request.isAdmission && waiting.reservationCount == 0))) {
        return;
      }
      next = grantWaiting();
    }
    next.forEach(each -> each.onGrant.accept(each));
  }

  /// One pass over the queue, which counts anew those that go on waiting.
  private List<Reservation> grantWaiting() {
    List<Reservation> next = new ArrayList<>();
    waiting = new Group();
    for (Reservation request : queue) {
      if (tryGrant(request) == null && !refuseIfOverdue(request)) {
        countWaiting(request);
      } else {
        next.add(request);
      }
    }
    next.forEach(queue::remove);
    return next;
  }

  private void noteLasting(Reservation request) {
    if (request.state == State.GRANTED && (request.allowsScans || request.isFinishing)) {
      lasting.add(request);
    } else if (!lasting.isEmpty()) {
      lasting.remove(request);
    }
  }

  private void countGranted(Reservation request, int delta) {
    noteLasting(request);
    if (request.isAdmission) {
      granted.add(request, delta);
    } else {
      countReserved(request.claims, delta);
      granted.count(request, delta);
      reservationCount = granted.reservationCount;
    }
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // written under the monitor only
  private void countReserved(Claims claims, int delta) {
    granted.reservations.add(claims, delta);
    for (DatabaseKey key : claims.keys.keySet()) {
      buckets.addAndGet(bucket(KeyHash.of(key.key().array(), hashSeed)), delta);
    }
    wholeShardCount += claims.shard() == null ? 0 : delta;
  }

  private static int bucket(long keyHash) {
    return (int) keyHash & (BUCKETS - 1);
  }

  /// The claims of the requests that are in one state.
  private static final class Group {
    private final ClaimCounts reservations = new ClaimCounts();
    private final ClaimCounts admissions = new ClaimCounts();
    private int reservationCount;
    private int scans;
    private int excludingScans;

    void add(Reservation request, int delta) {
      (request.isAdmission ? admissions : reservations).add(countedClaims(request), delta);
      count(request, delta);
    }

    /// A scan's claim on the shard is counted in [#scans] instead.
    private static Claims countedClaims(Reservation request) {
      return request.isScan() ? request.claims.withoutShard() : request.claims;
    }

    void count(Reservation request, int delta) {
      reservationCount += request.isAdmission ? 0 : delta;
      scans += request.isScan() ? delta : 0;
      excludingScans += request.excludesScans() ? delta : 0;
    }

    boolean blocks(Reservation request) {
      return (excludingScans > 0 && request.isScan())
          || (scans > 0 && request.excludesScans())
          || reservations.conflicts(countedClaims(request))
          || (!request.isAdmission && admissions.conflicts(request.claims));
    }
  }
}
