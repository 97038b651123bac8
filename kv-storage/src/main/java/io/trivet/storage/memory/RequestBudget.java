package io.trivet.storage.memory;

import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The memory that the requests of a node may hold, each alone and all together (I36, ADR 0105).
///
/// Each part of a request, such as its transaction, its coordinator or a branch, has an [Account].
/// Nothing waits here, because whoever asks may hold locks.
///
/// Threads: any; an account is used by one at a time.
public final class RequestBudget {
  /// The limit of a node: half of the heap.
  public static final long NODE_BYTES = Runtime.getRuntime().maxMemory() / 2;

  /// The limit of one reply, which must also fit into its client's output buffer.
  public static final long REPLY_BYTES = Math.min(1L << 30, NODE_BYTES / 2);

  /// An account up to this size is not counted, so small requests take no lock and never fail.
  public static final long SMALL_BYTES = 96 << 10;

  /// How long a request waits for others to release memory before it is refused.
  public static final long MAX_WAIT_MS = 10_000;

  /// The answer to a request for memory.
  public enum Verdict {
    GRANTED,

    /// Other requests hold the memory, so a later attempt can succeed.
    CONTENDED,

    /// The request alone exceeds the limit.
    TOO_LARGE
  }

  private final long limitBytes;
  private final Set<Account> counted = new HashSet<>();
  private long usedBytes;

  public RequestBudget(long limitBytes) {
    this.limitBytes = limitBytes;
  }

  public long limitBytes() {
    return limitBytes;
  }

  /// What all accounts and messages hold.
  public synchronized long usedBytes() {
    return usedBytes;
  }

  /// Counts a message that is between two accounts, or stops that if the bytes are negative.
  ///
  /// @return whether the total is within the limit
  public synchronized boolean add(long bytes) {
    usedBytes += bytes;
    return usedBytes <= limitBytes;
  }

  /// An account that holds nothing yet.
  public Account newAccount() {
    return new Account();
  }

  /// What one part of a request holds.
  public final class Account {
    private volatile @Nullable Object request;
    private long heldBytes;

    private Account() {}

    /// Accounts with equal values belong to one request; null if this is its only one.
    public void belongTo(@Nullable Object id) {
      request = id;
    }

    /// Holds so many bytes in all from now on, if that is granted. A decrease always is.
    public Verdict tryHold(long bytes) {
      if (bytes <= Math.max(SMALL_BYTES, heldBytes)) {
        hold(bytes);
        return Verdict.GRANTED;
      }
      synchronized (RequestBudget.this) {
        if (usedBytes - heldBytes + bytes > limitBytes) {
          return bytes + heldByOtherParts() > limitBytes ? Verdict.TOO_LARGE : Verdict.CONTENDED;
        }
        hold(bytes);
        return Verdict.GRANTED;
      }
    }

    private long heldByOtherParts() {
      Object id = request;
      return counted.stream()
          .filter(other -> other != this && id != null && id.equals(other.request))
          .mapToLong(other -> other.heldBytes)
          .sum();
    }

    /// The same even beyond the limit, for work that can no longer be refused. 0 releases all.
    public void hold(long bytes) {
      long next = bytes <= SMALL_BYTES ? 0 : bytes;
      if (next != heldBytes) {
        synchronized (RequestBudget.this) {
          usedBytes += next - heldBytes;
          heldBytes = next;
          var _ = next == 0 ? counted.remove(this) : counted.add(this);
        }
      }
    }
  }
}
