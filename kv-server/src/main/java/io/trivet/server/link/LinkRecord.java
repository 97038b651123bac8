package io.trivet.server.link;

import io.trivet.raft.field.FieldReader;
import io.trivet.raft.field.FieldWriter;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// All that one shard stores about a link, except for the chunks of its part.
///
/// @param token random, and new with each update; a request that names another one is refused
public record LinkRecord(LinkState state, long token, Outbound outbound, Inbound inbound) {

  /// A source's progress.
  ///
  /// @param start the end of this shard's WAL, or its parent's, at the last [LinkState#mark]
  /// @param sequence the WAL up to here is no longer needed
  /// @param timeMs of the target's position
  /// @param batch the target's newest
  /// @param isLeased whether `--fence-after` is in force
  public record Outbound(
      SourcePosition start, long sequence, long timeMs, long batch, boolean isLeased) {
    /// Of a target.
    public static final Outbound NONE = new Outbound(SourcePosition.NONE, 0, 0, 0, false);
  }

  /// A target's progress.
  ///
  /// @param batch the number of the last applied batch
  /// @param position after that batch
  /// @param staged the position after the next batch, once its part is stored completely
  /// @param chunks how many chunks of that part were stored
  /// @param doneChunks how many of them are applied or discarded, and deleted
  /// @param doneEdits how much of the next chunk is applied
  public record Inbound(
      long batch,
      SourcePosition position,
      @Nullable SourcePosition staged,
      int chunks,
      int doneChunks,
      int doneEdits) {

    /// Without a stored part.
    public Inbound(long batch, SourcePosition position) {
      this(batch, position, null, 0, 0, 0);
    }

    /// The progress once a completely stored part is applied.
    public Inbound newest() {
      return staged == null ? new Inbound(batch, position) : new Inbound(batch + 1, staged);
    }

    /// Whether some of the stored part is applied, which shows that all shards have stored theirs.
    public boolean isPartlyApplied() {
      return staged != null && doneChunks + doneEdits > 0;
    }

    /// The progress within the stored part.
    public Inbound at(int chunk, int edit) {
      return chunk == chunks ? newest() : new Inbound(batch, position, staged, chunks, chunk, edit);
    }

    /// The same with the stored part marked as incomplete, so that it is never applied.
    public Inbound abandoned() {
      return new Inbound(batch, position, null, chunks, doneChunks, 0);
    }
  }

  /// The record of a shard that lacks a link.
  public static LinkRecord none(String name) {
    return new LinkRecord(
        LinkState.none(name), 0, Outbound.NONE, new Inbound(0, SourcePosition.NONE));
  }

  /// The record after an update. A new epoch resets the progress.
  public LinkRecord updated(LinkState next, long nextToken) {
    return next.epoch().id() == state.epoch().id()
        ? new LinkRecord(next, nextToken, outbound, inbound)
        : new LinkRecord(
            next,
            nextToken,
            Outbound.NONE,
            new Inbound(0, next.role().receives() ? next.base() : SourcePosition.NONE));
  }

  public LinkRecord withOutbound(Outbound next) {
    return new LinkRecord(state, token, next, inbound);
  }

  public LinkRecord withInbound(Inbound next) {
    return new LinkRecord(state, token, outbound, next);
  }

  /// Whether a target may still need this shard's WAL. None follows a forced epoch.
  public boolean retainsWal() {
    return switch (state.role()) {
      case OWNER, OPENING -> !state.epoch().isForced();
      case RELEASED, MOVED ->
          outbound.start.shards().stream().anyMatch(end -> outbound.sequence < end.sequence());
      case NONE, SEEDING, FOLLOWER, DIVERGED -> false;
    };
  }

  /// See [MirrorFields].
  public void write(FieldWriter out) {
    state.write(out);
    outbound.start.write(out.u64(token));
    out.u64(outbound.sequence).u64(outbound.timeMs).u64(outbound.batch).flag(outbound.isLeased);
    inbound.position.write(out.u64(inbound.batch));
    SourcePosition.writeNullable(out, inbound.staged);
    out.u32(inbound.chunks).u32(inbound.doneChunks).u32(inbound.doneEdits);
  }

  /// Reads what [#write] wrote.
  public static LinkRecord read(FieldReader<IOException> in) throws IOException {
    return new LinkRecord(
        LinkState.read(in),
        in.i64(),
        new Outbound(SourcePosition.read(in), in.u64(), in.u64(), in.u64(), in.flag()),
        new Inbound(
            in.u64(),
            SourcePosition.read(in),
            SourcePosition.readNullable(in),
            in.u32(),
            in.u32(),
            in.u32()));
  }
}
