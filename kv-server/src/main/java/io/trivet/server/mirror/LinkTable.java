package io.trivet.server.mirror;

import io.trivet.server.link.LinkRecord;
import io.trivet.server.link.LinkReport;
import io.trivet.server.link.LinkRequest;
import io.trivet.server.link.LinkRole;
import io.trivet.server.link.LinkState;
import io.trivet.server.link.MirrorFields;
import io.trivet.server.link.ShardPosition;
import io.trivet.server.link.SourcePosition;
import io.trivet.server.link.WalLayout;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.storage.effect.SlotSpan;
import io.trivet.storage.key.KeyScope;
import io.trivet.storage.keyspace.LinkConflictException.Reason;
import io.trivet.storage.keyspace.LinkScopes;
import io.trivet.storage.keyspace.SlotTransfer;
import io.trivet.storage.txn.LinkRecords;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.txn.TransactionRecords;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A primary's link records, in memory and in its data, and the restrictions that follow from them.
///
/// Threads: the shard's; [#all] from any.
final class LinkTable {
  private static final Logger LOG = LoggerFactory.getLogger(LinkTable.class);
  private static final int MAX_LINKS = 16;

  /// An acknowledgement is stored only this often, to keep the WAL of an idle shard short.
  private static final long SAVE_ACK_MS = 5_000;

  private final LinkContext context;
  private final LinkFrames frames;
  private final Map<String, LinkRecord> links = new ConcurrentSkipListMap<>();

  /// Until when each link with `--fence-after` permits writes. A new primary has no entry.
  private final Map<String, Long> leaseEndsNs = new ConcurrentHashMap<>();

  private long changedSequence;

  LinkTable(LinkContext context, LinkFrames frames, List<LinkRecord> stored) {
    this.context = context;
    this.frames = frames;
    this.changedSequence = context.storage().log().appendedSequence();
    stored.forEach(link -> links.put(link.state().name(), link));
    publishScopes();
  }

  List<LinkRecord> all() {
    return List.copyOf(links.values());
  }

  /// The WAL up to here has all changes of the records.
  long changedSequence() {
    return changedSequence;
  }

  /// The record that a request assumes.
  ///
  /// @throws CommandError if the token, the slots or the rules differ
  LinkRecord require(LinkRequest.Basis basis) {
    LinkRecord known = links.get(basis.link());
    LinkRecord link = known == null ? LinkRecord.none(basis.link()) : known;
    if (link.token() != basis.token() || !context.keys().equals(basis.keys())) {
      throw new CommandError(ErrorText.LINK_CHANGED);
    }
    return link;
  }

  /// The record of a link whose WAL a runner of this ownership epoch may read.
  LinkRecord requireSource(String name, long epoch) {
    LinkRecord link = links.get(name);
    if (link == null || link.state().epoch().id() != epoch || !link.state().role().isSource()) {
      throw new CommandError(ErrorText.LINK_CHANGED);
    }
    return link;
  }

  /// Replaces a link's state. A new role or mark takes effect between two transactions, and has
  /// blocked clients try again.
  CompletableFuture<LinkRecord> update(LinkRecord link, LinkState next, long token) {
    LinkState state = link.state();
    LinkRecord updated = link.updated(next, token);
    if (next.equals(state.withRunner(next.runner()).withProblem(next.problem()))) {
      return save(updated);
    }
    return frames
        .runExclusively((txn, _) -> {
          txn.lockAll();
          requireRoom(next);
          return write(
              txn,
              next.mark() == state.mark() || next.role().receives()
                  ? updated
                  : marked(updated, txn.nowMs()));
        })
        .thenApply(this::written);
  }

  private void requireRoom(LinkState next) {
    if (next.role() != LinkRole.NONE
        && !links.containsKey(next.name())
        && links.size() >= MAX_LINKS) {
      throw new CommandError(ErrorText.LINK_BROKEN, "a site has at most " + MAX_LINKS + " links");
    }
    for (LinkRecord link : links.values()) {
      LinkState other = link.state();
      if (!other.name().equals(next.name())
          && next.role().isReadOnly()
          && other.role().isReadOnly()
          && other.scope().overlaps(next.scope())) {
        throw new CommandError(
            ErrorText.LINK_BROKEN,
            "the link " + other.name() + " already makes some of these keys read-only");
      }
    }
  }

  private LinkRecord marked(LinkRecord link, long nowMs) {
    long sequence = context.storage().log().appendedSequence();
    WalLayout layout = WalLayout.of(context.keys(), SlotTransfer.spaces(context.keyspace()));
    SourcePosition start =
        new SourcePosition(
            nowMs, List.of(ShardPosition.startingAt(context.shard().shard(), sequence, layout)));
    LinkRecord.Outbound before = link.outbound();
    boolean isEnd =
        link.state().role() == LinkRole.RELEASED || link.state().role() == LinkRole.MOVED;
    return link.withOutbound(
        isEnd
            ? new LinkRecord.Outbound(
                start, before.sequence(), before.timeMs(), before.batch(), false)
            : new LinkRecord.Outbound(start, sequence, nowMs, 0, false));
  }

  /// Advances a link's pin, and renews its lease.
  CompletableFuture<LinkRecord> acknowledge(LinkRequest.Ack ack) {
    LinkRecord link = requireSource(ack.link(), ack.epoch());
    LinkRecord.Outbound before = link.outbound();
    boolean isLeased = renewLease(link.state(), ack.stored()) || before.isLeased();
    long sequence = Math.min(ack.sequence(), context.storage().log().appendedSequence());
    LinkRecord next =
        link.withOutbound(
            new LinkRecord.Outbound(
                before.start(),
                Math.max(before.sequence(), sequence),
                ack.timeMs(),
                Math.max(before.batch(), ack.batch()),
                isLeased));
    if (ack.timeMs() / SAVE_ACK_MS != before.timeMs() / SAVE_ACK_MS
        || before.batch() == 0
        || isLeased != before.isLeased()
        || next.retainsWal() != link.retainsWal()) {
      return save(next);
    }
    links.put(ack.link(), next);
    return CompletableFuture.completedFuture(next);
  }

  /// Returns whether at least half of the lease is left, which shows that the target has caught up.
  private boolean renewLease(LinkState state, LinkReport.WalEnd stored) {
    long lengthNs = TimeUnit.MILLISECONDS.toNanos(state.definition().fenceAfterMs());
    long ageNs = context.thread().nowNs() - stored.atNs();
    if (lengthNs == 0 || stored.epoch() != context.shard().epoch() || ageNs < 0) {
      return false;
    }
    leaseEndsNs.put(state.name(), stored.atNs() + lengthNs);
    return ageNs < lengthNs / 2;
  }

  /// Stores a record in a frame of its own.
  CompletableFuture<LinkRecord> save(LinkRecord link) {
    return frames
        .run((txn, _) -> {
          txn.lock(LinkRecords.SLOT);
          return write(txn, link);
        })
        .thenApply(this::written);
  }

  /// Stores a record and the WAL pin, under the lock of their slot. [#written] follows the commit.
  LinkRecord write(OwnedTxn txn, LinkRecord link) {
    String name = link.state().name();
    TransactionRecords records = LinkRecords.in(txn);
    if (link.state().role() == LinkRole.NONE) {
      records.remove(LinkRecords.link(name));
    } else {
      records.put(LinkRecords.link(name), MirrorFields.encode(link::write));
    }
    String pins =
        Stream.concat(
                Stream.of(link),
                links.values().stream().filter(other -> !other.state().name().equals(name)))
            .filter(LinkRecord::retainsWal)
            .map(each -> Long.toString(each.outbound().sequence()))
            .collect(Collectors.joining(","));
    if (pins.isEmpty()) {
      records.remove(LinkRecords.PIN);
    } else {
      records.put(LinkRecords.PIN, Bytes.utf8(pins));
    }
    return link;
  }

  /// The frame of [#write] is appended.
  LinkRecord written(LinkRecord link) {
    LinkState state = link.state();
    changedSequence = context.storage().log().appendedSequence();
    LinkRecord before =
        state.role() == LinkRole.NONE ? links.remove(state.name()) : links.put(state.name(), link);
    if (before == null
        || !before.state().equals(state)
        || before.outbound().isLeased() != link.outbound().isLeased()) {
      leaseEndsNs.keySet().retainAll(links.keySet());
      publishScopes();
    }
    if (state.role() != (before == null ? LinkRole.NONE : before.state().role())) {
      LOG.info(
          "link changed its role link={} role={} shard={}",
          state.name(),
          state.role(),
          context.shard().shard());
    }
    return link;
  }

  private void publishScopes() {
    List<LinkScopes.Guard> guards = new ArrayList<>();
    Map<String, KeyScope> exported = new TreeMap<>();
    links.forEach((name, link) -> {
      LinkState state = link.state();
      if (state.role().isReadOnly()) {
        guards.addFirst(new LinkScopes.Guard(name, state.scope(), Reason.MIRRORED, () -> false));
      } else if (state.role() == LinkRole.OWNER && link.retainsWal()) {
        exported.put(name, state.scope());
        if (link.outbound().isLeased()) {
          guards.add(
              new LinkScopes.Guard(
                  name, state.scope(), Reason.LEASE_EXPIRED, () -> hasLease(name)));
        }
      }
    });
    context
        .keyspace()
        .linkScopes(
            links.isEmpty()
                ? null
                : new LinkScopes(guards, exported, context.keys().slots().equals(SlotSpan.ALL)));
  }

  private boolean hasLease(String name) {
    Long endNs = leaseEndsNs.get(name);
    return endNs != null && context.thread().nowNs() - endNs < 0;
  }
}
