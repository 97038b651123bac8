package io.trivet.server.link.runner;

import io.trivet.server.link.LinkRecord;
import io.trivet.server.link.LinkReport;
import io.trivet.server.link.LinkRequest;
import io.trivet.server.link.LinkState;
import io.trivet.server.link.ShardPosition;
import io.trivet.server.link.SourcePosition;
import io.trivet.server.link.reader.Change;
import io.trivet.server.link.reader.ChangeReader;
import io.trivet.storage.time.Clock;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Moves changes from a source to a target that this runner has claimed, and acknowledges them.
public final class Delivery implements Closeable {
  private static final long MIN_BATCH_NS = TimeUnit.MILLISECONDS.toNanos(10);
  private static final long MAX_BATCH_NS = TimeUnit.MILLISECONDS.toNanos(250);

  /// Between acknowledgements, and between the batches of an idle link.
  private static final long HEARTBEAT_NS = TimeUnit.SECONDS.toNanos(1);

  private record Stored(long atNs, SourcePosition position) {}

  /// Ends of the WALs, which renew the leases once a later batch includes them.
  private record LeaseRequest(long batch, List<LinkReport> ends) {}

  private final SiteLink source;
  private final LinkState link;
  private final LinkTarget target;
  private final Clock clock;
  private final ChangeReader reader;
  private final long heartbeatNs;

  /// The positions within the target's rollback window, and one before it.
  private final List<Stored> recent = new ArrayList<>();

  private @Nullable LeaseRequest lease;
  private long committedNs;
  private long acknowledgedNs;
  private boolean hasUnapplied;
  private boolean hasSourceChanged;

  /// A delivery that has yet to [#start].
  ///
  /// @param scratch a directory for large values
  public Delivery(SiteLink source, LinkTarget target, Path scratch, Clock clock) {
    this.source = source;
    this.link = source.known().state();
    this.target = target;
    this.clock = clock;
    this.reader = new ChangeReader(link, source.site().primaries(), scratch);
    this.heartbeatNs = link.definition().fenceAfterMs() > 0 ? MAX_BATCH_NS : HEARTBEAT_NS;
    this.committedNs = clock.monotonicNs() - heartbeatNs;
    this.acknowledgedNs = committedNs;
  }

  /// Begins to read where [LinkTarget#resolve] has said.
  public void start(Change.Restart from) throws IOException {
    target.sourceLinks(source.reports().getFirst().links());
    reader.start(from.position(), from.shard());
  }

  /// Delivers one batch, or waits briefly for changes.
  public void step() throws IOException {
    fill();
    boolean isBehind = target.isFull();
    boolean hasChanges = isBehind || !target.isEmpty();
    if (hasChanges || clock.monotonicNs() - committedNs >= heartbeatNs) {
      commit();
    }
    hasUnapplied |= hasChanges;
    if (hasUnapplied && !isBehind) {
      target.settle();
      hasUnapplied = false;
    }
    if (clock.monotonicNs() - acknowledgedNs >= heartbeatNs) {
      acknowledge();
    }
  }

  private void fill() throws IOException {
    long startNs = clock.monotonicNs();

    while (!target.isFull()) {
      Change change = reader.poll();
      if (change != null) {
        target.add(change);

      } else if (clock.monotonicNs() - startNs
              >= (reader.isCaughtUp() ? MIN_BATCH_NS : MAX_BATCH_NS)
          || !reader.receive()) {
        break;
      }
    }
  }

  private void commit() throws IOException {
    target.commit(reader.position());
    reader.releaseChanges();
    committedNs = clock.monotonicNs();
  }

  /// Tells the source how far the target is.
  public void acknowledge() throws IOException {
    target.awaitStored();
    acknowledgedNs = clock.monotonicNs();
    LinkRecord.Inbound stored = target.known().newestComplete();
    SourcePosition safe = safePosition(stored.position());
    Map<Integer, LinkReport.WalEnd> confirmed = confirmedEnds(stored);
    source.sendToAll(shard -> {
      ShardPosition own = safe.of(shard.shard());
      return new LinkRequest.Ack(
          link.name(),
          link.epoch().id(),
          own == null ? 0 : own.resume(),
          stored.position().timeMs(),
          stored.batch(),
          confirmed.getOrDefault(shard.shard(), LinkReport.WalEnd.NONE));
    });
    List<LinkReport> reports = source.site().receiveAll();
    if (lease == null || !confirmed.isEmpty()) {
      lease = new LeaseRequest(stored.batch(), reports);
    }
    target.sourceLinks(reports.getFirst().links());
    hasSourceChanged =
        reports.stream().anyMatch(shard -> shard.link(link.name()).state().role() != link.role());
  }

  private SourcePosition safePosition(SourcePosition stored) {
    long windowNs = TimeUnit.MILLISECONDS.toNanos(target.rollbackWindowMs());
    recent.add(new Stored(acknowledgedNs, stored));
    while (recent.size() > 1 && acknowledgedNs - recent.get(1).atNs >= windowNs) {
      recent.removeFirst();
    }
    return acknowledgedNs - recent.getFirst().atNs >= windowNs
        ? recent.getFirst().position
        : SourcePosition.NONE;
  }

  private Map<Integer, LinkReport.WalEnd> confirmedEnds(LinkRecord.Inbound stored) {
    if (lease == null
        || stored.batch() <= lease.batch
        || !lease.ends.stream()
            .allMatch(shard -> stored.position().includes(shard.shard(), shard.end().sequence()))) {
      return Map.of();
    }
    return lease.ends.stream().collect(Collectors.toMap(LinkReport::shard, LinkReport::end));
  }

  /// Whether the source's role was another at the last acknowledgement than at the start.
  public boolean hasSourceChanged() {
    return hasSourceChanged;
  }

  /// Whether the source had nothing more to send when it last replied.
  public boolean isCaughtUp() {
    return reader.isCaughtUp();
  }

  /// Returns once the target has applied everything up to a position.
  public void deliverThrough(SourcePosition end) throws IOException {
    deliverUntil(position -> position.includes(end));
  }

  /// Returns once the target has exactly the data of a backup point.
  ///
  /// @param sequences of each shard; the reader must not have passed them
  public void deliverExactly(Map<Integer, Long> sequences) throws IOException {
    reader.limit(sequences);
    deliverUntil(position ->
        sequences.entrySet().stream()
            .allMatch(each -> position.includes(each.getKey(), each.getValue())));
  }

  private void deliverUntil(Predicate<SourcePosition> isReached) throws IOException {
    while (!isReached.test(reader.position())) {
      step();
    }
    if (!isReached.test(target.known().newestComplete().position())) {
      commit();
    }
    target.settle();
  }

  @Override
  public void close() throws IOException {
    reader.close();
  }
}
