package io.trivet.storage.memory;

import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Reports the replies and the Lua memory of the request that the current thread runs. Both grow
/// deep inside code that knows neither the request nor its [RequestBudget].
///
/// It keeps the largest reply, not the sum: a script drops each reply, and EXEC reports its total.
///
/// Threads: each has its own.
public final class RequestMeter {
  private static final ThreadLocal<RequestMeter> CURRENT =
      ThreadLocal.withInitial(RequestMeter::new);

  private final Thread thread = Thread.currentThread();
  private @Nullable LongConsumer listener;
  private long replyBytes;
  private long luaBytes;

  private RequestMeter() {}

  /// The meter of this thread.
  public static RequestMeter current() {
    return CURRENT.get();
  }

  /// [#current], without a lookup if that is this one.
  public RequestMeter orCurrent() {
    return Thread.currentThread().equals(thread) ? this : current();
  }

  /// A request begins.
  ///
  /// @param total gets the sum whenever it has grown noticeably, and throws to refuse the request
  public void begin(LongConsumer total) {
    listener = total;
    replyBytes = 0;
    luaBytes = 0;
  }

  /// The request has ended.
  public void end() {
    listener = null;
  }

  /// A reply, a result that will be stored, or a value that a script converts, has reached this
  /// size.
  public static void reply(long bytes) {
    if (bytes > RequestBudget.SMALL_BYTES) {
      RequestMeter meter = current();
      meter.grow(bytes, meter.luaBytes);
    }
  }

  /// A script's interpreter has grown by this much. It counts half, because the rest may be
  /// garbage, and never so much that a script could not use its `script-max-memory`.
  public static void lua(long bytes) {
    if (bytes > RequestBudget.SMALL_BYTES) {
      RequestMeter meter = current();
      meter.grow(meter.replyBytes, Math.min(bytes, RequestBudget.NODE_BYTES) / 2);
    }
  }

  private void grow(long reply, long lua) {
    if (listener != null && reply + lua > replyBytes + luaBytes + RequestBudget.SMALL_BYTES) {
      replyBytes = reply;
      luaBytes = lua;
      listener.accept(reply + lua);
    }
  }
}
