package io.trivet.storage.pack;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.trivet.storage.disk.FileFailure;
import io.trivet.storage.store.TierException;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads values from packs and checks them. Consecutive reads of a pack fetch ahead.
///
/// Threads: any.
public final class PackReader {
  private static final int MAX_WINDOW_BYTES = 1 << 20;
  private static final int MAX_WINDOWS = 1024;
  private static final int GROWTH = 4;

  /// A read that skips no more than this still counts as consecutive.
  private static final int MAX_GAP_BYTES = 16 << 10;

  private final PackSource source;
  private final long maxBytes;

  @GuardedBy("this")
  private final LinkedHashMap<PackId, Window> windows = new LinkedHashMap<>(16, 0.75f, true);

  @GuardedBy("this")
  private long bufferedBytes;

  @GuardedBy("this")
  private int buffers;

  /// The last request for a pack.
  ///
  /// @param buffer empty unless it fetched ahead
  private record Window(int offset, int length, Bytes buffer) {
    boolean has(Stub stub) {
      return stub.offset() >= offset && stub.offset() + stub.length() <= offset + buffer.length();
    }
  }

  /// @param maxBytes of all that is fetched ahead
  public PackReader(PackSource source, long maxBytes) {
    this.source = source;
    this.maxBytes = maxBytes;
  }

  /// A reader for a tool, which may use much of the heap.
  public static PackReader forBulkReads(PackSource source) {
    return new PackReader(source, Runtime.getRuntime().maxMemory() / 16);
  }

  /// The value that a stub points to.
  public byte[] read(Stub stub) throws TierException {
    Window window = last(stub.pack());
    if (window == null || !window.has(stub)) {
      window = fetch(stub, requestBytes(window, stub));
    }
    int from = stub.offset() - window.offset;
    if (!window.has(stub)
        || Stub.checksum(window.buffer.array(), from, stub.length()) != stub.checksum()) {
      forget(stub.pack());
      throw TierException.corrupt(stub.pack().toString());
    }
    return Arrays.copyOfRange(window.buffer.array(), from, from + stub.length());
  }

  private Window fetch(Stub stub, int length) throws TierException {
    byte[] bytes;
    try {
      bytes = source.read(stub.pack(), stub.offset(), length);
    } catch (IOException e) {
      throw TierException.unavailable(FileFailure.text(e));
    }
    Window fetched =
        new Window(stub.offset(), length, bytes == null ? Bytes.EMPTY : Bytes.of(bytes));
    remember(
        stub.pack(),
        length > stub.length() ? fetched : new Window(stub.offset(), length, Bytes.EMPTY));
    return fetched;
  }

  private synchronized @Nullable Window last(PackId pack) {
    return windows.get(pack);
  }

  /// A walk in key order alternates between many packs, which share the memory.
  private synchronized int requestBytes(@Nullable Window last, Stub stub) {
    if (last == null
        || stub.offset() <= last.offset
        || stub.offset() > last.offset + last.length + MAX_GAP_BYTES) {
      return stub.length();
    }
    long share = Math.min(MAX_WINDOW_BYTES, 2 * maxBytes / (buffers + 2));
    return (int) Math.max(stub.length(), Math.min(share, (long) GROWTH * last.length));
  }

  private synchronized void remember(PackId pack, Window window) {
    forget(pack);
    windows.put(pack, window);
    count(window, 1);
    while (bufferedBytes > maxBytes || windows.size() > MAX_WINDOWS) {
      forget(windows.keySet().iterator().next());
    }
  }

  private synchronized void forget(PackId pack) {
    Window old = windows.remove(pack);
    if (old != null) {
      count(old, -1);
    }
  }

  private synchronized void count(Window window, int sign) {
    bufferedBytes += (long) sign * window.buffer.length();
    buffers += window.buffer.isEmpty() ? 0 : sign;
  }

  /// Frees the buffers and any connection; it stays usable.
  public void release() throws IOException {
    synchronized (this) {
      List.copyOf(windows.keySet()).forEach(this::forget);
    }
    source.disconnect();
  }
}
