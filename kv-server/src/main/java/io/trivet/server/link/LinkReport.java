package io.trivet.server.link;

import io.trivet.raft.field.FieldReader;
import io.trivet.raft.field.FieldWriter;
import java.io.IOException;
import java.util.List;

/// A primary's links at one moment.
///
/// @param shard see [ShardPosition#numberOf]
/// @param firstSequence where its WAL begins
/// @param keepBytes its `mirror-keep-size`
public record LinkReport(
    String runId,
    int shard,
    KeyOwnership keys,
    int databases,
    long nowMs,
    long firstSequence,
    long keepBytes,
    WalEnd end,
    List<LinkRecord> links) {

  /// The problem of a link that [#isStranded].
  public static final String STRANDED =
      "a forced failover of another link has ended this one. Run kv mirror reseed, or create one link per owner";

  private static final String FENCED =
      "the target is behind by more than --fence-after, so this site refuses writes. Repair the runner or the target, or run kv mirror remove with only --from";

  /// A runner reports every second.
  private static final long MAX_FOLLOWING_LAG_MS = 10_000;

  /// The end of a primary's WAL at a time of its monotonic clock.
  public record WalEnd(int epoch, long sequence, long atNs) {
    /// Of no primary.
    public static final WalEnd NONE = new WalEnd(0, 0, 0);

    void write(FieldWriter out) {
      out.u32(epoch).u64(sequence).u64(atNs);
    }

    static WalEnd read(FieldReader<IOException> in) throws IOException {
      return new WalEnd(in.u32(), in.u64(), in.i64());
    }
  }

  /// A link as operators see it.
  ///
  /// @param role `source` or `target`
  /// @param problem empty unless the state is `broken` or `fenced`
  public record Status(
      String name, String role, String state, long lagMs, long retainedBytes, String problem) {}

  /// The record of a link, which may be [LinkRecord#none].
  public LinkRecord link(String name) {
    return links.stream()
        .filter(each -> each.state().name().equals(name))
        .findAny()
        .orElseGet(() -> LinkRecord.none(name));
  }

  /// The status of each link.
  public List<Status> statuses() {
    return links.stream().map(this::status).toList();
  }

  /// The status of one of its links.
  public Status status(LinkRecord link) {
    LinkState state = link.state();
    String problem = problemOf(link);
    long timeMs =
        link.retainsWal() ? link.outbound().timeMs() : link.inbound().newest().position().timeMs();
    long lagMs = timeMs == 0 ? 0 : Math.max(0, nowMs - timeMs);
    String shown = problem.isEmpty() ? stateOf(link) : "broken";
    if (problem.isEmpty()
        && state.role() == LinkRole.OWNER
        && link.outbound().isLeased()
        && lagMs > state.definition().fenceAfterMs()) {
      shown = "fenced";
      problem = FENCED;
    } else if (shown.equals("following") && lagMs > MAX_FOLLOWING_LAG_MS) {
      shown = "behind";
    }
    return new Status(
        state.name(),
        state.role().isSource() ? "source" : "target",
        shown,
        lagMs,
        Math.max(0, end.sequence() - neededSequence(link)),
        problem);
  }

  private String problemOf(LinkRecord link) {
    if (hasGap(link)) {
      return "the target is behind by more than mirror-keep-size. Run kv mirror reseed";
    }
    return isStranded(link.state()) ? STRANDED : link.state().problem();
  }

  /// Whether a link has ended with a failover, although this site still writes some of its keys.
  public boolean isStranded(LinkState link) {
    return link.role() == LinkRole.MOVED
        && links.stream()
            .map(LinkRecord::state)
            .noneMatch(other -> other.role().isReadOnly() && other.scope().contains(link.scope()));
  }

  private static String stateOf(LinkRecord link) {
    return switch (link.state().role()) {
      case OWNER ->
          link.state().epoch().isForced()
              ? "promoted"
              : link.outbound().batch() == 0 && link.state().epoch().predecessor() == 0
                  ? "seeding"
                  : "following";
      case SEEDING -> "seeding";
      case FOLLOWER -> "following";
      case RELEASED -> "released";
      case MOVED -> "moved";
      case OPENING -> "opening";
      case NONE, DIVERGED -> "broken";
    };
  }

  /// The child of a split inherits a pin from before its first frame, which alone is no gap.
  private boolean hasGap(LinkRecord link) {
    long pin = link.outbound().sequence();
    return link.retainsWal() && pin < firstSequence && end.sequence() - pin > keepBytes;
  }

  /// From where on a link needs this WAL; `Long.MAX_VALUE` if it does not.
  public long neededSequence(LinkRecord link) {
    return link.retainsWal() && !hasGap(link)
        ? Math.max(firstSequence, link.outbound().sequence())
        : Long.MAX_VALUE;
  }

  /// See [MirrorFields].
  public void write(FieldWriter out) {
    keys.write(out.text(runId).u32(shard));
    end.write(out.u32(databases).u64(nowMs).u64(firstSequence).u64(keepBytes));
    out.list(links, (to, each) -> each.write(to));
  }

  /// Reads what [#write] wrote.
  public static LinkReport read(FieldReader<IOException> in) throws IOException {
    return new LinkReport(
        in.text(Byte.MAX_VALUE),
        in.u32(),
        KeyOwnership.read(in),
        in.u32(),
        in.u64(),
        in.u64(),
        in.u64(),
        WalEnd.read(in),
        in.list(LinkRecord::read));
  }
}
