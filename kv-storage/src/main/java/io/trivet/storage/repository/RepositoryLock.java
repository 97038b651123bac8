package io.trivet.storage.repository;

import io.trivet.storage.object.ObjectStore;
import io.trivet.storage.object.RepositoryException;
import io.trivet.storage.object.SealedText;
import io.trivet.storage.time.Clock;
import java.io.Closeable;
import java.io.IOException;
import java.time.Instant;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Keeps a prune from deleting chunks on which a backup counts that has no manifest yet.
///
/// Each side puts an object into `locks/` and then looks for one of the other side, so that at
/// least one of two sees the other. Backups may run side by side. A lock that was not renewed for
/// [#STALE_MS] is that of a process that died. Until it is first renewed it is empty, with its time
/// in its name, so that a prune can begin on a disk that is full.
///
/// Threads: any.
public final class RepositoryLock implements Closeable {

  /// Who takes a lock.
  public enum Purpose {
    BACKUP,
    PRUNE;

    private String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  static final long STALE_MS = TimeUnit.MINUTES.toMillis(15);

  private static final long RENEW_MS = TimeUnit.MINUTES.toMillis(1);
  private static final String LOCKS = "locks";
  private static final String KIND = "lock";
  private static final Pattern NAME = Pattern.compile("[a-z]+-(\\d{1,18})-\\p{XDigit}+");

  private final ObjectStore store;
  private final Clock clock;
  private final String key;
  private long renewedMs; // under this
  private volatile boolean isClosed;

  /// A change of the store that the other side must not meet.
  @FunctionalInterface
  public interface Step {
    void run() throws IOException;
  }

  private RepositoryLock(ObjectStore store, Clock clock, String key, long takenMs) {
    this.renewedMs = takenMs;
    this.store = store;
    this.clock = clock;
    this.key = key;
  }

  /// Takes a lock.
  ///
  /// @throws RepositoryException if the other side has one
  public static RepositoryLock take(
      ObjectStore store, Purpose purpose, Clock clock, RandomGenerator random) throws IOException {
    long nowMs = clock.wallMs();
    String name = "%s-%d-%08x".formatted(purpose.word(), nowMs, random.nextInt());
    RepositoryLock lock = new RepositoryLock(store, clock, LOCKS + "/" + name, nowMs);
    // A cancelled PUT could still arrive, and leave a lock that has no owner.
    Requests.runUninterruptibly(lock.key, key -> store.put(key, new byte[0]));
    try {
      lock.requireNone(purpose == Purpose.BACKUP ? Purpose.PRUNE : Purpose.BACKUP);
      return lock;
    } catch (IOException e) {
      lock.close();
      throw e;
    }
  }

  /// Whether an object's key is that of a lock.
  static boolean isLock(String key) {
    return key.startsWith(LOCKS + "/");
  }

  /// Says that the work goes on. Cheap: meant for each step.
  ///
  /// @throws RepositoryException if others may have taken the lock for stale
  public synchronized void renew() throws IOException {
    if (isClosed) {
      throw new RepositoryException("the process is exiting");
    }
    long ageMs = clock.wallMs() - renewedMs;
    if (ageMs > STALE_MS) {
      throw new RepositoryException("the operation stalled for so long that %s expired", key);
    }
    if (ageMs > RENEW_MS) {
      write();
    }
  }

  /// Renews it and makes a step, during which it is not given back.
  public synchronized void holding(Step step) throws IOException {
    renew();
    step.run();
  }

  /// Also works on an interrupted thread, since a leftover lock blocks others until it is stale.
  @Override
  public void close() throws IOException {
    isClosed = true; // first, or one step after another could keep it waiting
    synchronized (this) {
      Requests.runUninterruptibly(key, store::delete);
    }
  }

  private synchronized void write() throws IOException {
    renewedMs = clock.wallMs();
    store.put(key, new SealedText(KIND).line("time", Instant.ofEpochMilli(renewedMs)).seal());
  }

  private void requireNone(Purpose other) throws IOException {
    for (String name : store.list(LOCKS)) {
      String otherKey = LOCKS + "/" + name;
      byte[] bytes = name.startsWith(other.word()) ? store.get(otherKey) : null;
      if (bytes == null) {
        continue;
      }
      Matcher named = NAME.matcher(name);
      Instant renewed =
          bytes.length == 0 && named.matches()
              ? Instant.ofEpochMilli(Long.parseLong(named.group(1)))
              : SealedText.read(
                  KIND, otherKey, bytes, lines -> Instant.parse(SealedText.word(lines, "time")));
      if (clock.wallMs() - renewed.toEpochMilli() <= STALE_MS) {
        throw new RepositoryException(
            "a %s is running in %s, last seen at %s: try again later, or delete %s if it has"
                + " died",
            other.word(), store.place(), renewed, otherKey);
      }
      store.delete(otherKey);
    }
  }
}
