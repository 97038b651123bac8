package io.trivet.storage.cold;

import io.trivet.storage.store.StoreException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/// Bounds the memory of requests that have some of their keys and wait for the others.
///
/// What a request has read cannot be evicted until its command has run. If many requests were half
/// done, they could fill memory so that none finishes. So together they may hold [#SHARED_BYTES],
/// and no large value. Beyond that a request needs one of [#PERMITS], and waits for it without a
/// thread.
///
/// Threads: any; all mutable fields under this lock. Bounded by the requests in flight.
final class PartialLoads {

  private static final long SHARED_BYTES = 4 << 20;
  private static final int PERMITS = 2;

  private final Deque<Share> waiting = new ArrayDeque<>();
  private long sharedBytes;
  private int holders;
  private boolean isClosed;

  private enum State {
    SHARING,
    WAITING,
    PERMITTED
  }

  /// The part of one request, until [Share#end].
  final class Share {
    private final Runnable resume;
    private long bytes;
    private volatile State state = State.SHARING;

    private Share(Runnable resume) {
      this.resume = resume;
    }

    /// Whether the request may read another key; if not, it is resumed when it may.
    boolean mayRead(boolean isLarge) {
      synchronized (PartialLoads.this) {
        if (state == State.SHARING && (isLarge || sharedBytes >= SHARED_BYTES)) {
          if (holders < PERMITS || isClosed) {
            permit();
          } else {
            state = State.WAITING;
            waiting.add(this);
          }
        }
        return state != State.WAITING;
      }
    }

    boolean isWaiting() {
      return state == State.WAITING;
    }

    /// The request has read so many bytes more.
    void add(long read) {
      synchronized (PartialLoads.this) {
        if (state != State.PERMITTED) {
          bytes += read;
          sharedBytes += read;
        }
      }
    }

    /// The request is complete.
    void end() {
      Share next = null;
      synchronized (PartialLoads.this) {
        sharedBytes -= bytes;
        if (state == State.WAITING) {
          waiting.remove(this);
        } else if (state == State.PERMITTED) {
          holders--;
          next = waiting.poll();
          if (next != null) {
            next.permit();
          }
        }
      }
      if (next != null) {
        next.resume.run();
      }
    }

    private void permit() {
      holders++;
      sharedBytes -= bytes;
      bytes = 0;
      state = State.PERMITTED;
    }
  }

  /// The room for the read of one key, which refuses a large value while the request has to wait.
  static final class GatedRoom implements ReadRoom {
    private final Share share;
    private final ReadRoom room;
    private boolean hasRefused;

    GatedRoom(Share share, ReadRoom room) {
      this.share = share;
      this.room = room;
    }

    boolean hasRefused() {
      return hasRefused;
    }

    /// A request that has a permit keeps it, so a refusal comes before any room was taken.
    @Override
    public void take(long bytes, boolean isCollection) throws StoreException {
      requirePermit();
      room.take(bytes, isCollection);
    }

    @Override
    public boolean admitsPages(long bytes, boolean isOnHeap) throws StoreException {
      requirePermit();
      return room.admitsPages(bytes, isOnHeap);
    }

    private void requirePermit() throws StoreException {
      if (!share.mayRead(true)) {
        hasRefused = true;
        throw new StoreException("a large value waits for other requests", null);
      }
    }

    @Override
    public void giveBack(long bytes, boolean isCollection) {
      if (!hasRefused) {
        room.giveBack(bytes, isCollection);
      }
    }

    @Override
    public void beginLarge() {
      room.beginLarge();
    }

    @Override
    public void endLarge() {
      room.endLarge();
    }

    @Override
    public void beginKey() throws StoreException {
      room.beginKey();
    }

    @Override
    public void goOn() throws StoreException {
      room.goOn();
    }
  }

  /// @param resume runs, on any thread, when a wait for a permit has ended
  Share share(Runnable resume) {
    return new Share(resume);
  }

  /// Resumes all requests that wait; none waits from now on.
  void close() {
    List<Share> resumed;
    synchronized (this) {
      isClosed = true;
      resumed = new ArrayList<>(waiting);
      waiting.clear();
      resumed.forEach(Share::permit);
    }
    resumed.forEach(share -> share.resume.run());
  }
}
