package io.trivet.storage.cold;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.trivet.storage.time.Clock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Threads for blocking reads: few while reads need only a processor, many while they wait for the
/// disk (ADR 0082). A pool of fixed size is either too small for a slow disk, or wakes a thread for
/// each read that the page cache answers in microseconds.
///
/// - [ReadTimes] decides how many reads run at once.
/// - If reads are queued and none has begun for [#STALL_NS], the running ones are stalled: they no
///   longer count towards that number, only towards [ReaderThreads#most]. An idle thread watches
///   for this.
/// - While the disk is slow or all turns are taken, a new [Task] is screened ahead of all queued
///   reads, by a thread that needs no turn.
///
/// Threads: any. The callers bound the queues. A thread that takes work starts a spare one if none
/// is idle, so an event loop never starts a thread; all but one end after [#IDLE_NS] without work.
public final class ReadPool implements BulkLoad.Loaders {

  static final long STALL_NS = 5 * Clock.NS_PER_MS;
  static final long IDLE_NS = 10_000 * Clock.NS_PER_MS;

  private static final Logger LOG = LoggerFactory.getLogger(ReadPool.class);

  private final String name;
  private final Clock clock;
  private final ReadTimes times = new ReadTimes();

  @GuardedBy("this")
  private final Deque<Task> unscreened = new ArrayDeque<>();

  @GuardedBy("this")
  private final Deque<Runnable> reads = new ArrayDeque<>();

  /// The one that worked last comes first, so that the others can end.
  @GuardedBy("this")
  private final Deque<Worker> idle = new ArrayDeque<>();

  @GuardedBy("this")
  private final List<Worker> workers = new ArrayList<>();

  // Threads: all of these under this lock.
  private @Nullable ThreadFactory factory;
  private ReaderThreads limits = ReaderThreads.fixed(1);
  private int mostWorkers;
  private int startedWorkers;
  private @Nullable Worker watcher;
  private int waking;
  private int screening;
  private int reading;
  private int stalled;
  private long lastBeganNs;

  private volatile boolean isClosed;

  /// Reads of which some may need no disk.
  interface Task extends Runnable {
    /// Does what needs no disk; returns whether anything is left for [#run].
    boolean screen();
  }

  private enum State {
    WAKING,
    IDLE,
    SCREENING,
    READING,
    STALLED,
    ENDED
  }

  /// Threads: its fields under the pool's lock.
  private final class Worker {
    private final Thread thread;
    private State state = State.WAKING;
    private long workedNs = clock.monotonicNs();
    private long restNs;

    Worker(ThreadFactory threads) {
      thread = threads.newThread(() -> work(this));
    }
  }

  /// A pool that only queues until [#start].
  ///
  /// @param name of its threads, before their number
  public ReadPool(String name, Clock clock) {
    this.name = name;
    this.clock = clock;
  }

  /// Starts the first thread; returns this pool.
  public synchronized ReadPool start(ReaderThreads wanted, ThreadFactory threads) {
    factory = threads;
    limits = wanted;
    mostWorkers = wanted.most() + wanted.usual();
    newWorker(threads).thread.start();
    return this;
  }

  /// Runs a read, all of which is [#timed].
  @Override
  public void execute(Runnable read) {
    BooleanSupplier whole =
        () -> {
          read.run();
          return true;
        };
    if (!submit(() -> timed(whole), 1)) {
      throw new RejectedExecutionException("storage is closing");
    }
  }

  /// Queues a new task; returns false if the pool is closed.
  boolean offer(Task task) {
    List<Worker> woken;
    synchronized (this) {
      if (isClosed) {
        return false;
      }
      if (times.isSlow() || reading + stalled >= limits.most()) {
        unscreened.add(task);
      } else {
        reads.add(task);
      }
      woken = chooseWorkers();
    }
    wake(woken);
    return true;
  }

  /// Queues a read so many times, behind all others; returns false if the pool is closed.
  boolean submit(Runnable read, int count) {
    List<Worker> woken;
    synchronized (this) {
      if (isClosed) {
        return false;
      }
      for (int i = 0; i < count; i++) {
        reads.add(read);
      }
      woken = chooseWorkers();
    }
    wake(woken);
    return true;
  }

  /// Runs a read on this thread and learns from its duration. It should wake no other thread, which
  /// could preempt this one. Returns what the read returns.
  boolean timed(BooleanSupplier read) {
    boolean hasCpuTime = times.needsCpuTime();
    long cpuNs = hasCpuTime ? clock.threadCpuNs() : 0;
    long beganNs = clock.monotonicNs();
    boolean result = read.getAsBoolean();
    long elapsedNs = clock.monotonicNs() - beganNs;
    times.add(elapsedNs, hasCpuTime ? clock.threadCpuNs() - cpuNs : elapsedNs);
    return result;
  }

  /// Whether reads wait for the disk, so that it pays to spread them over threads.
  boolean isSlow() {
    return times.isSlow();
  }

  boolean isClosed() {
    return isClosed;
  }

  /// Runs what is still queued on the calling thread, and waits until the threads have ended.
  @Override
  public void close() {
    List<Runnable> left = new ArrayList<>();
    List<Worker> ending;
    synchronized (this) {
      isClosed = true;
      left.addAll(unscreened);
      left.addAll(reads);
      unscreened.clear();
      reads.clear();
      ending = List.copyOf(workers);
    }
    wake(ending);
    left.forEach(Runnable::run);
    try {
      for (Worker worker : ending) {
        worker.thread.join();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void work(Worker self) {
    Runnable screened = null;
    while (true) {
      Runnable job;
      State state;
      List<Worker> woken;
      Worker spare;
      synchronized (this) {
        if (screened != null && isClosed) {
          break;
        }
        job = next(self, screened);
        state = self.state;
        woken = chooseWorkers();
        spare = job == null ? null : spareIfNone();
      }
      wake(woken);
      if (spare != null) {
        startSpare(spare);
      }
      screened = null;
      if (state == State.ENDED) {
        return;
      } else if (job == null) {
        LockSupport.parkNanos(this, self.restNs);
      } else if (state == State.SCREENING) {
        screened = ((Task) job).screen() ? job : null;
      } else {
        job.run();
      }
    }
    screened.run(); // as close() has done with the queued ones
  }

  /// Gives a worker its next state, and returns its work if that state has any.
  ///
  /// @param screened what is left of the task that it has just screened
  @GuardedBy("this")
  private @Nullable Runnable next(Worker self, @Nullable Runnable screened) {
    long nowNs = clock.monotonicNs();
    leaveState(self, nowNs);
    if (screened != null) {
      reads.add(screened);
    }
    if (!unscreened.isEmpty() && screening < limits.usual()) {
      screening++;
      self.state = State.SCREENING;
      return unscreened.remove();
    }
    if (mayStall() && nowNs - lastBeganNs >= STALL_NS) {
      stallAll();
    }
    if (!reads.isEmpty() && freeTurns() > 0) {
      reading++;
      lastBeganNs = nowNs;
      self.state = State.READING;
      return reads.remove();
    }
    rest(self, nowNs);
    return null;
  }

  @GuardedBy("this")
  private void leaveState(Worker self, long nowNs) {
    if (self.state != State.IDLE) {
      self.workedNs = nowNs;
    }
    switch (self.state) {
      case WAKING -> waking--;
      case IDLE -> leaveIdle(self);
      case SCREENING -> screening--;
      case READING -> reading--;
      case STALLED -> stalled--;
      case ENDED -> throw new IllegalStateException("a reader that has ended asks for work");
    }
  }

  @GuardedBy("this")
  private void leaveIdle(Worker worker) {
    idle.remove(worker);
    if (worker.equals(watcher)) {
      watcher = null;
    }
  }

  @GuardedBy("this")
  private void stallAll() {
    for (Worker worker : workers) {
      if (worker.state == State.READING) {
        worker.state = State.STALLED;
      }
    }
    stalled += reading;
    reading = 0;
  }

  @GuardedBy("this")
  private void rest(Worker self, long nowNs) {
    long leftNs = IDLE_NS - (nowNs - self.workedNs);
    self.state = State.IDLE;
    if (watcher == null && mayStall()) {
      watcher = self;
      self.restNs = STALL_NS;
      idle.addLast(self);
    } else if (isClosed || (leftNs <= 0 && !idle.isEmpty())) {
      self.state = State.ENDED;
      workers.remove(self);
      mostWorkers = limits.most() + limits.usual();
    } else {
      self.restNs = leftNs > 0 ? leftNs : Long.MAX_VALUE;
      idle.addFirst(self);
    }
  }

  /// Takes as many idle workers as there is work for, or one to watch for a stall.
  @GuardedBy("this")
  private List<Worker> chooseWorkers() {
    int wanted =
        Math.min(unscreened.size(), limits.usual() - screening)
            + Math.min(reads.size(), freeTurns())
            + (watcher == null && mayStall() ? 1 : 0);
    List<Worker> chosen = new ArrayList<>(0);
    for (; waking < wanted && !idle.isEmpty(); waking++) {
      Worker worker = idle.getFirst();
      leaveIdle(worker);
      worker.state = State.WAKING;
      chosen.add(worker);
    }
    return chosen;
  }

  @GuardedBy("this")
  private int freeTurns() {
    int wanted = limits.usual() * times.threadsPerProcessor();
    return Math.max(0, Math.min(wanted, limits.most() - stalled) - reading);
  }

  /// Whether queued reads would get a turn if the running ones were stalled.
  @GuardedBy("this")
  private boolean mayStall() {
    return !reads.isEmpty() && freeTurns() == 0 && reading + stalled < limits.most();
  }

  @GuardedBy("this")
  private @Nullable Worker spareIfNone() {
    boolean isNeeded = idle.isEmpty() && waking == 0 && workers.size() < mostWorkers;
    return isNeeded && factory != null ? newWorker(factory) : null;
  }

  @GuardedBy("this")
  private Worker newWorker(ThreadFactory threads) {
    Worker worker = new Worker(threads);
    worker.thread.setName(name + "-" + startedWorkers++);
    workers.add(worker);
    waking++;
    return worker;
  }

  /// A limit on threads must not end the process: the pool goes on with those that it has.
  private void startSpare(Worker spare) {
    try {
      spare.thread.start();
    } catch (OutOfMemoryError e) {
      int count;
      List<Worker> woken;
      synchronized (this) {
        waking--;
        workers.remove(spare);
        count = workers.size();
        mostWorkers = count;
        woken = chooseWorkers();
      }
      wake(woken);
      LOG.warn(
          "cannot start another thread, so fewer keys are read from disk at once; raise the limit"
              + " on threads (TasksMax, ulimit -u) pool={} threads={} reason={}",
          name,
          count,
          e.getMessage());
    }
  }

  private static void wake(List<Worker> woken) {
    for (Worker worker : woken) {
      LockSupport.unpark(worker.thread);
    }
  }
}
