package io.trivet.server.link.reader;

import io.trivet.server.crossshard.protocol.AttemptId;
import io.trivet.server.crossshard.protocol.TransactionRecord.Decision;
import io.trivet.server.crossshard.protocol.TransactionRecord.Prepare;
import io.trivet.server.crossshard.protocol.TransactionRecord.Progress;
import io.trivet.server.link.BrokenLinkException;
import io.trivet.server.link.ShardPosition;
import io.trivet.server.link.WalLayout;
import io.trivet.server.link.reader.FrameStream.Frame;
import io.trivet.storage.change.Edit;
import io.trivet.storage.effect.EffectRecord;
import io.trivet.storage.key.KeyScope;
import io.trivet.storage.txn.LinkRecords;
import io.trivet.storage.txn.StagedValues;
import io.trivet.storage.value.Bytes;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Follows one shard's WAL: its layout, its prepared drafts and its staged values.
///
/// A stored position has no drafts or values, so a new reader first [replays][#replay] the WAL from
/// the oldest that is still needed.
final class ShardReader implements Closeable {
  /// A point from which the WAL can be read again.
  record Resume(long sequence, WalLayout layout) {}

  /// The other shards of the source.
  @FunctionalInterface
  interface Peers {
    ShardReader of(int shard) throws IOException;
  }

  private record OpenDraft(Bytes encoded, Resume begun) {}

  private final ShardPosition start;
  private final FrameStream frames;
  private final KeyScope scope;
  private final StagedSpool staged;
  private final Map<Bytes, OpenDraft> undelivered = new TreeMap<>();
  private final Set<Bytes> delivered = new TreeSet<>();
  private WalLayout layout;
  private int crc;

  ShardReader(ShardPosition start, FrameStream frames, KeyScope scope, Path scratch) {
    this.start = start;
    this.frames = frames;
    this.scope = scope;
    this.staged = new StagedSpool(scratch, scope);
    this.layout = start.layout();
    this.crc = start.crc();
    start.prepares().stream()
        .filter(ShardPosition.OpenPrepare::isDelivered)
        .forEach(each -> delivered.add(each.key()));
  }

  int shard() {
    return start.shard();
  }

  FrameStream frames() {
    return frames;
  }

  WalLayout layout() {
    return layout;
  }

  StagedSpool staged() {
    return staged;
  }

  /// Reads the frames before its starting position; returns false if more must arrive first.
  boolean replay() throws IOException {
    while (frames.sequence() < start.sequence()) {
      if (frames.head() == null) {
        requireSameTimeline(!frames.isCaughtUp());
        return false;
      }
      Frame frame = frames.take();
      FrameRecords records = FrameRecords.of(frame.effects());
      Prepare prepare = records == null ? null : records.find(Prepare.class);
      if (prepare != null
          && start
              .prepares()
              .contains(
                  new ShardPosition.OpenPrepare(FrameRecords.keyOf(prepare.attempt()), false))) {
        remember(prepare, frame);
      }
      follow(frame.effects(), frame);
      requireSameTimeline(
          frames.sequence() < start.sequence()
              || (frames.sequence() == start.sequence()
                  && (crc == ShardPosition.UNKNOWN_CRC || crc == frame.mark().crc())
                  && undelivered.size() + delivered.size() == start.prepares().size()));
    }
    return true;
  }

  private void requireSameTimeline(boolean isSame) throws BrokenLinkException {
    if (!isSame) {
      throw BrokenLinkException.needsReseed(
          "the WAL of shard "
              + shard()
              + " is not what the target has received, as after a restore or a forced failover");
    }
  }

  /// Takes the next frame, whose dependencies are met, and returns the edits that it delivers.
  List<Edit> take(Peers peers) throws IOException {
    Frame frame = frames.take();
    crc = frame.mark().crc();
    FrameRecords records = FrameRecords.of(frame.effects());
    if (records == null) {
      List<Edit> edits = isOfLink(frame) ? List.of() : translate(frame.effects());
      follow(frame.effects(), frame);
      return edits;
    }
    List<ShardEdits> shares = committedShares(frame, records, peers);
    List<Edit> edits = shares.isEmpty() ? new ArrayList<>() : ShardEdits.merge(shares);
    follow(records.applied(), frame);
    edits.addAll(translate(records.served()));
    return edits;
  }

  /// What a mirror applies is not delivered again, because its frames divide transactions.
  private static boolean isOfLink(Frame frame) {
    for (EffectRecord effect : frame.effects()) {
      if (LinkRecords.areChangedBy(effect)) {
        return true;
      }
    }
    return false;
  }

  private List<Edit> translate(List<EffectRecord> effects) throws IOException {
    return ShardEdits.merge(List.of(newShare().add(effects, layout)));
  }

  private ShardEdits newShare() {
    return new ShardEdits(scope, staged, layout.keys());
  }

  /// The drafts that take effect with this frame.
  private List<ShardEdits> committedShares(Frame frame, FrameRecords records, Peers peers)
      throws IOException {
    Prepare prepare = records.find(Prepare.class);
    Decision decision = records.find(Decision.class);
    Progress progress = records.find(Progress.class);
    List<ShardEdits> shares = new ArrayList<>();
    if (prepare != null && progress == null) {
      remember(prepare, frame);
    } else if (prepare != null) { // home applies the first batch of its own
      shares.add(newShare().addDraft(prepare.draft()));
    } else if (decision != null) {
      shares.add(newShare().add(records.applied(), layout));
    } else if (progress != null) {
      finish(FrameRecords.keyOf(progress.attempt()), false, shares);
    }
    if (decision != null) {
      for (int writer : decision.writers()) {
        peers.of(writer).deliver(decision.attempt(), records.dependencyOn(writer), shares);
      }
    }
    for (Bytes key : records.deleted()) {
      finish(key, records.isAbort(), shares);
    }
    return shares;
  }

  private void remember(Prepare prepare, Frame frame) {
    undelivered.put(
        FrameRecords.keyOf(prepare.attempt()),
        new OpenDraft(prepare.draft(), new Resume(frame.mark().start(), layout)));
  }

  /// A draft that was prepared before the link began was also applied before.
  private void deliver(AttemptId attempt, long preparedSequence, List<ShardEdits> shares)
      throws IOException {
    Bytes key = FrameRecords.keyOf(attempt);
    OpenDraft draft = undelivered.remove(key);
    if (draft != null) {
      shares.add(newShare().addDraft(draft.encoded));
      delivered.add(key);
    } else if (preparedSequence < 0 || preparedSequence > start.origin()) {
      throw BrokenLinkException.needsReseed(
          "shard " + shard() + " lacks its share of a committed transaction");
    }
  }

  /// A draft is applied without a known decision if an operator commits it, or if home decided
  /// before the link began there.
  private void finish(Bytes key, boolean isAbort, List<ShardEdits> shares) throws IOException {
    OpenDraft draft = undelivered.remove(key);
    if (draft != null && !isAbort) {
      shares.add(newShare().addDraft(draft.encoded));
    } else if (delivered.remove(key) && isAbort) {
      throw BrokenLinkException.needsReseed(
          "shard " + shard() + " has aborted a transaction that the target has received");
    }
  }

  private void follow(List<EffectRecord> effects, Frame frame) throws IOException {
    for (EffectRecord effect : effects) {
      if (effect.space() == StagedValues.SPACE) {
        staged.apply(effect, new Resume(frame.mark().start(), layout));
      }
      layout = layout.after(effect);
      if (effect instanceof EffectRecord.KeepSlots) {
        staged.keepOnly(layout.keys());
      }
    }
  }

  /// The position after the frames that were taken.
  ShardPosition position() {
    if (frames.sequence() < start.sequence()) {
      return start;
    }
    Resume resume =
        Stream.concat(undelivered.values().stream().map(OpenDraft::begun), staged.beginnings())
            .min(Comparator.comparingLong(Resume::sequence))
            .orElse(new Resume(frames.sequence(), layout));
    List<ShardPosition.OpenPrepare> prepares = new ArrayList<>();
    undelivered.keySet().forEach(key -> prepares.add(new ShardPosition.OpenPrepare(key, false)));
    delivered.forEach(key -> prepares.add(new ShardPosition.OpenPrepare(key, true)));
    return new ShardPosition(
        shard(), frames.sequence(), crc, start.origin(), resume.sequence, resume.layout, prepares);
  }

  @Override
  public void close() throws IOException {
    try (staged) {
      frames.close();
    }
  }
}
