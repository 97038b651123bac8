package io.trivet.server.tls;

import io.netty.util.concurrent.GlobalEventExecutor;
import java.time.Duration;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Warns once a day of a certificate that ends soon. Open connections outlive it, and would hide
/// its end until one is lost.
///
/// Threads: any.
final class ExpiryReminder implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ExpiryReminder.class);
  private static final Duration NOTICE = Duration.ofDays(30);

  private final LongSupplier validMs;
  private final String consequence;
  private final ScheduledFuture<?> daily;

  /// Looks at once for the first time.
  ///
  /// @param consequence of the certificate's end, for the log
  ExpiryReminder(LongSupplier validMs, String consequence) {
    this.validMs = validMs;
    this.consequence = consequence;
    this.daily =
        GlobalEventExecutor.INSTANCE.scheduleAtFixedRate(this::remind, 0, 1, TimeUnit.DAYS);
  }

  /// Warns now, if there is reason.
  void remind() {
    Duration valid = Duration.ofMillis(validMs.getAsLong());
    if (valid.compareTo(NOTICE) < 0) {
      LOG.warn(
          "the certificate of this node {} hours={}: after it expires, {}. Renew it",
          valid.isNegative() ? "has expired" : "expires soon",
          valid.toHours(),
          consequence);
    }
  }

  @Override
  public void close() {
    daily.cancel(false);
  }
}
