package io.trivet.cli.mirror;

import io.trivet.server.link.BrokenLinkException;
import io.trivet.server.link.LinkChangedException;
import io.trivet.server.link.LinkReport;
import io.trivet.server.link.LinkRole;
import io.trivet.server.link.LinkState;
import io.trivet.server.link.reader.Change;
import io.trivet.server.link.runner.Delivery;
import io.trivet.server.link.runner.LinkEnd;
import io.trivet.server.link.runner.LinkSurvey;
import io.trivet.server.link.runner.MirrorTarget;
import io.trivet.server.link.runner.Ownership;
import io.trivet.storage.disk.FileFailure;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Keeps a link running: it seeds, follows, completes changes of the owner, and retries after every
/// failure.
final class LinkRunner {
  private static final long POLL_MS = 200;
  private static final long MAX_RETRY_MS = 2_000;
  private static final long BROKEN_RETRY_MS = 5_000;
  private static final long TAKEOVER_MS = 5_000;
  private static final long MAX_TAKEOVER_MS = 600_000;

  /// A link that has followed for so long is healthy again.
  private static final long STABLE_NS = TimeUnit.SECONDS.toNanos(2);

  private final String name;
  private final SiteAddress from;
  private final SiteAddress to;
  private final Path scratch;
  private final Consumer<String> lines;
  private final long id = new SecureRandom().nextLong(1, Long.MAX_VALUE);

  /// Doubles with each takeover that brings no progress, or two runners would interrupt each
  /// other's long steps for ever.
  private long takeoverMs = TAKEOVER_MS;

  /// The holders that have timed out, until this runner has claimed the link or it has advanced.
  private Set<Long> abandoned = Set.of();

  private long abandonedEpoch;
  private long abandonedBatch;
  private long retryMs = POLL_MS;
  private long seedRetryMs;
  private boolean wasBroken;
  private String lastLine = "";

  LinkRunner(String name, SiteAddress from, SiteAddress to, Path scratch, Consumer<String> lines) {
    this.name = name;
    this.from = from;
    this.to = to;
    this.scratch = scratch;
    this.lines = lines;
  }

  /// Returns when the link has nothing more to deliver, or the thread is interrupted.
  void run() {
    try {
      for (long pauseMs = 0; pauseMs >= 0; pauseMs = attempt()) {
        LinkAttempt.sleep(pauseMs);
      }
    } catch (InterruptedIOException _) {
      tell("stopped");
    }
  }

  /// Returns the pause before the next attempt, or -1 at the end.
  private long attempt() {
    try (LinkAttempt attempt = new LinkAttempt(name)) {
      return continues(attempt, attempt.open(from, to)) ? POLL_MS : -1;
    } catch (BrokenLinkException e) {
      if (!wasBroken) { // see LinkAttempt.repeat
        wasBroken = true;
        return POLL_MS;
      }
      tell("broken: " + e.getMessage());
      recordProblem(String.valueOf(e.getMessage()));
      return BROKEN_RETRY_MS + seedRetryMs;
    } catch (IOException e) {

      tell(
          e instanceof LinkChangedException
              ? "reconnecting: a command, a runner or a split has changed the link"
              : "waiting: " + FileFailure.text(e));
      retryMs = Math.min(MAX_RETRY_MS, retryMs + POLL_MS / 2);
      return retryMs + seedRetryMs;
    } finally {
      seedRetryMs = 0;
    }
  }

  private boolean continues(LinkAttempt attempt, OpenLink link) throws IOException {
    if (!awaitTurn(link)) {
      return true;
    }
    if (link.completeChange()) {
      tell(link.target().name() + " is the owner now");
      return link.target() instanceof MirrorTarget;
    }
    Change.Restart position = link.claim(id);
    abandoned = Set.of();
    LinkSurvey source = link.source().known();
    if (link.target().known().any(LinkRole.SEEDING)) {
      seed(link);
    } else if (source.any(LinkRole.RELEASED)) {
      tell("completing the failover to " + link.target().name());
      Ownership.switchOver(link.source(), link.target(), link.deliver(attempt, position, scratch));
    } else if (source.all(LinkRole.MOVED)) {
      link.deliver(attempt, position, scratch).deliverThrough(source.marks());
      link.handBack();
      if (link.source().reports().getFirst().isStranded(source.state())) {
        throw new BrokenLinkException(LinkReport.STRANDED);
      }
      tell(
          "all changes of %s are delivered, and another site owns the keys now. If that is a Trivet, run the link with --from that site, and remove it here. Otherwise remove it at both ends"
              .formatted(link.source().name()));
      return false;
    } else {
      follow(link, link.deliver(attempt, position, scratch));
    }
    return true;
  }

  /// Waits while another process holds the target. Returns false if the link must be opened again.
  private boolean awaitTurn(OpenLink link) throws IOException {
    LinkSurvey seen = link.target().known();
    LinkState.Epoch epoch = seen.state().epoch();
    if (epoch.id() != abandonedEpoch || seen.newestComplete().batch() != abandonedBatch) {
      abandoned = Set.of();
    }
    if (!isHeld(seen)) {
      return true;
    }
    tell("standing by: another runner or command holds the link");
    for (long sinceNs = System.nanoTime();
        System.nanoTime() - sinceNs < TimeUnit.MILLISECONDS.toNanos(takeoverMs); ) {
      LinkAttempt.sleep(POLL_MS);
      LinkSurvey now = link.target().refresh();
      if (!isHeld(now) || !now.state().epoch().equals(epoch)) {
        return false;
      }
      if (now.newestComplete().position().timeMs() > seen.newestComplete().position().timeMs()) {
        takeoverMs = TAKEOVER_MS;
      }
      sinceNs = now.equals(seen) ? sinceNs : System.nanoTime();
      seen = now;
    }
    link.source().refresh();
    takeoverMs = Math.min(MAX_TAKEOVER_MS, 2 * takeoverMs);
    abandonedEpoch = epoch.id();
    abandonedBatch = seen.newestComplete().batch();
    abandoned = seen.states().map(LinkState::runner).collect(Collectors.toSet());
    return true;
  }

  private boolean isHeld(LinkSurvey target) {
    return target
        .states()
        .anyMatch(state ->
            state.runner() != 0 && state.runner() != id && !abandoned.contains(state.runner()));
  }

  /// A seed loads the source, so one that fails is not repeated at once.
  private void seed(OpenLink link) throws IOException {
    tell("seeding %s from %s".formatted(link.target().name(), link.source().name()));
    long startNs = System.nanoTime();
    try {
      new LinkSeed(link, lines).run(scratch);
    } finally {
      seedRetryMs =
          Math.min(MAX_TAKEOVER_MS, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs));
    }
  }

  private void follow(OpenLink link, Delivery delivery) throws IOException {
    long startNs = System.nanoTime();
    boolean isStable = false;
    while (!delivery.hasSourceChanged() && !Thread.currentThread().isInterrupted()) {
      delivery.step();
      if (!isStable && System.nanoTime() - startNs > STABLE_NS && link.target().isEmpty()) {
        isStable = true;
        tell(
            "the site of %s is following the site of %s"
                .formatted(link.target().name(), link.source().name()));
        takeoverMs = TAKEOVER_MS;
        retryMs = POLL_MS;
        wasBroken = false;
        setProblem(link, "");
      }
    }
  }

  private void recordProblem(String problem) {
    try (LinkAttempt attempt = new LinkAttempt(name)) {
      OpenLink link = attempt.open(from, to);
      if (!isHeld(link.target().known()) || link.target().known().any(LinkRole.DIVERGED)) {
        setProblem(link, problem);
      }
    } catch (IOException _) {
      // The next attempt tries again.
    }
  }

  private static void setProblem(OpenLink link, String problem) throws IOException {
    for (LinkEnd end : List.of(link.source(), link.target())) {
      if (end.known().exists()
          && end.known().states().anyMatch(state -> !state.withProblem(problem).equals(state))) {
        end.update(state -> state.withProblem(problem));
      }
    }
  }

  private void tell(String line) {
    if (!line.equals(lastLine)) {
      lastLine = line;
      lines.accept(line);
    }
  }
}
