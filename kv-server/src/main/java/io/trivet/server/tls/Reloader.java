package io.trivet.server.tls;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.trivet.server.config.BadValueException;
import io.trivet.server.config.Config;
import io.trivet.server.config.Option;
import io.trivet.storage.time.Clock;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a TLS context up to date with its files and directives. New connections use the newest
/// valid context, and open ones are not affected.
///
/// It polls, because file notifications miss a swapped symbolic link further up the path and
/// changes on network file systems. A change is loaded once two polls agree, so that a writer can
/// finish.
///
/// Threads: any; one of its own polls.
///
/// @param <T> the context
final class Reloader<T extends Reloader.Context> implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Reloader.class);
  private static final int POLL_SECONDS = 2;

  /// A failure can end without a change of the files, as when a certificate becomes valid.
  private static final int POLLS_PER_RETRY = 30;

  /// What is made from the files.
  interface Context {
    /// The certificates that this node presents.
    List<Identity> identities();
  }

  /// Reads the files as they are now.
  @FunctionalInterface
  interface Loader<T> {
    T load() throws IOException;
  }

  private final Config config;
  private final Clock clock;
  private final String subject;
  private final Loader<T> loader;
  private final ExpiryReminder reminder;
  private final ScheduledExecutorService poller =
      Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("tls-reload", true));
  private volatile T current;

  @GuardedBy("this")
  private List<String> loaded;

  @GuardedBy("this")
  private List<String> polled = List.of();

  @GuardedBy("this")
  private long stablePolls;

  /// Loads the first context.
  ///
  /// @param subject names the certificates in the log
  /// @param consequence of their expiry, for the log
  Reloader(Config config, Clock clock, String subject, String consequence, Loader<T> loader)
      throws IOException {
    this.config = config;
    this.clock = clock;
    this.subject = subject;
    this.loader = loader;
    this.loaded = TlsFiles.versions(config);
    this.current = loader.load();
    this.reminder = new ExpiryReminder(this::validMs, consequence);
  }

  /// From now on reloads when a file changes, and at CONFIG SET of one of these options.
  void watch(List<? extends Option<?>> options) {
    options.forEach(option -> config.observe(option, _ -> reload(false)));
    var _ = poller.scheduleWithFixedDelay(this::poll, POLL_SECONDS, POLL_SECONDS, TimeUnit.SECONDS);
  }

  T current() {
    return current;
  }

  /// Milliseconds until the first certificate expires; negative after that.
  long validMs() {
    return current.identities().stream().mapToLong(Identity::expiryMs).min().orElseThrow()
        - clock.wallMs();
  }

  /// Checks the files once.
  synchronized void poll() {
    List<String> versions = TlsFiles.versions(config);
    stablePolls = versions.equals(polled) ? stablePolls + 1 : 0;
    polled = versions;
    if (!versions.equals(loaded) && stablePolls % POLLS_PER_RETRY == 1) {
      try {
        reload(true);
      } catch (BadValueException _) {
        // It is logged, and no client waits for a reply.
      }
    }
  }

  private synchronized void reload(boolean isAutomatic) throws BadValueException {
    List<String> versions = TlsFiles.versions(config);
    try {
      if (isAutomatic) {
        TlsFiles.checkRenewal(config);
      }
      T next = loader.load();
      if (isAutomatic) {
        requireValidNow(next);
      }
      current = next;
      loaded = versions;
    } catch (IOException | RuntimeException e) { // the JDK's parsers throw unchecked exceptions too
      LOG.warn("cannot reload the {}; the old ones stay in use reason={}", subject, e.getMessage());
      throw new BadValueException(String.valueOf(e.getMessage()));
    }
    LOG.info("reloaded the {} validMs={}", subject, validMs());
    reminder.remind();
  }

  private void requireValidNow(T context) throws IOException {
    Instant now = Instant.ofEpochMilli(clock.wallMs());
    for (Identity identity : context.identities()) {
      Instant from = identity.certificate().getNotBefore().toInstant();
      Instant until = Instant.ofEpochMilli(identity.expiryMs());
      if (now.isBefore(from) || now.isAfter(until)) {
        throw new IOException("the certificate is valid only from %s to %s".formatted(from, until));
      }
    }
  }

  @Override
  public void close() {
    poller.shutdown();
    reminder.close();
  }
}
