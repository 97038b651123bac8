package io.trivet.storage.replay;

import io.trivet.storage.cold.BulkLoad;
import io.trivet.storage.effect.CorruptEffectException;
import io.trivet.storage.effect.EffectDecoder;
import io.trivet.storage.effect.EffectRecord;
import io.trivet.storage.effect.EffectSequence;
import io.trivet.storage.effect.StringPutReader;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.log.FrameVisitor;
import io.trivet.storage.memory.Native;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/// Applies frames of the log to the keyspace, over an image in which some entries may be newer than
/// others: at the start, and where a part of the keyspace is made anew.
///
/// What their effects need of the store is loaded first. Frames are gathered for that, so that the
/// loads of many run side by side: one at a time would wait for the disk once a frame. A large one
/// is applied by itself, from where it lies.
///
/// Threads: one.
final class LogReplay implements FrameVisitor, AutoCloseable {

  private static final int GATHERED_FRAMES = 2048;
  private static final int GATHERED_BYTES = 4 << 20;

  /// What a decoded effect takes of the heap beside its bytes, about: it may have five.
  private static final int EFFECT_BYTES = 64;

  /// From here on the effects of a frame are decoded one after another.
  private static final int LARGE_BYTES = 1 << 20;

  /// The least that the first edit of a string counts for: it may load the string.
  private static final int EDITED_STRING_BYTES = 16 << 10;

  private final OwnedTxn txn;
  private final EffectApplier applier;
  private final ReplayNeeds needs;
  private final BulkLoad loads;
  private final Runnable makeRoom;
  private final List<Frame> gathered = new ArrayList<>();
  private final StringPutReader put = new StringPutReader();

  /// The estimated lengths of recently edited strings, by the hash code of their keys.
  private final Map<Integer, Long> stringLengths = new HashMap<>();

  private long gatheredBytes;
  private boolean waitsForTier;
  private long bytes;

  /// A replay while others see to it that memory has room.
  LogReplay(Keyspace keyspace, ReplayNeeds needs, BulkLoad loads) {
    this(keyspace, needs, loads, () -> {});
  }

  /// @param makeRoom lets go what is not needed any more
  LogReplay(Keyspace keyspace, ReplayNeeds needs, BulkLoad loads, Runnable makeRoom) {
    this.txn = OwnedTxn.unlogged(keyspace);
    this.applier = new EffectApplier(txn);
    this.needs = needs;
    this.loads = loads;
    this.makeRoom = makeRoom;
  }

  /// A frame that waits to be applied.
  private record Frame(long sequence, List<EffectRecord> effects) {}

  /// The effects that are to be applied, of all that a frame has.
  private static final class Chosen implements Iterator<EffectRecord> {
    private final Iterator<EffectRecord> all;
    private final BitSet wanted;
    private int at;

    Chosen(Iterator<EffectRecord> all, BitSet wanted) {
      this.all = all;
      this.wanted = wanted;
    }

    @Override
    public boolean hasNext() {
      return wanted.nextSetBit(at) >= 0;
    }

    @Override
    public EffectRecord next() {
      while (!wanted.get(at)) {
        var _ = all.next();
        at++;
      }
      at++;
      return all.next();
    }
  }

  /// Bytes of the frames' payload.
  long bytes() {
    return bytes;
  }

  @Override
  public void frame(
      long sequence, int epoch, long wallTimeMs, long payloadAddress, int payloadBytes)
      throws IOException {
    bytes += payloadBytes;
    if (payloadBytes >= LARGE_BYTES) {
      applyLarge(sequence, payloadAddress, payloadBytes);
      return;
    }
    List<EffectRecord> effects = effects(sequence, payloadAddress, payloadBytes);
    effects.removeIf(effect -> !needs.take(sequence, effect));
    if (effects.isEmpty()) {
      return;
    }
    gathered.add(new Frame(sequence, effects));
    gatheredBytes += payloadBytes;
    for (EffectRecord effect : effects) {
      gatheredBytes += EFFECT_BYTES + growthBytes(effect);
    }
    // What later frames need depends on their slots.
    boolean changesSlots = effects.getFirst() instanceof EffectRecord.SetRules;
    if (changesSlots || gathered.size() >= GATHERED_FRAMES || gatheredBytes >= GATHERED_BYTES) {
      finish();
    }
  }

  /// Estimates the memory that an effect adds beyond its own bytes, as a SETBIT or COPY does.
  private long growthBytes(EffectRecord effect) {
    if (!(effect instanceof EffectRecord.PutRange range)) {
      return effect instanceof EffectRecord.Transfer ? GATHERED_BYTES : 0;
    }
    if (stringLengths.size() >= GATHERED_FRAMES) {
      forgetStringLengths();
    }
    int key = range.key().hashCode();
    long known = stringLengths.getOrDefault(key, 0L);
    return stringLengths.merge(key, Math.max(EDITED_STRING_BYTES, range.offset()), Math::max)
        - known;
  }

  /// Edited strings may have left memory.
  void forgetStringLengths() {
    stringLengths.clear();
  }

  private void applyLarge(long sequence, long address, int payloadBytes) throws IOException {
    finish();
    try {
      if (txn.keyspace().deferred().isEmpty() && put.read(address, payloadBytes)) {
        EffectRecord.PutString head =
            new EffectRecord.PutString(
                put.space(),
                put.key(),
                put.replaced(),
                put.encoding(),
                put.expiresAtMs(),
                Bytes.EMPTY);
        if (needs.take(sequence, head)) {
          whileCold(() -> applier.apply(sequence, put));
        }
      } else {
        EffectSequence all = new EffectSequence(address, payloadBytes);
        BitSet wanted = new BitSet();
        int count = 0;
        for (EffectRecord effect : all) {
          wanted.set(count++, needs.take(sequence, effect));
        }
        whileCold(() -> applier.apply(sequence, () -> new Chosen(all.iterator(), wanted)));
      }
      needs.clear();
    } catch (CorruptEffectException e) {
      throw unreadable(sequence, e);
    }
  }

  /// Applies what is gathered.
  void finish() throws IOException {
    loads.prefetch(needs.missing());
    prefetchPages();
    for (Frame frame : gathered) {
      whileCold(() -> applier.apply(frame.sequence, frame.effects));
    }
    needs.clear();
    gathered.clear();
    gatheredBytes = 0;
    makeRoom.run();
  }

  private void prefetchPages() throws IOException {
    try (PagePrefetch pages = new PagePrefetch(txn.keyspace())) {
      gathered.forEach(frame -> frame.effects.forEach(effect -> pages.add(frame.sequence, effect)));
      loads.prefetchPages(pages::missing);
    }
  }

  @Override
  public void close() {
    needs.close();
    txn.close();
  }

  /// See [BulkLoad#untilApplied].
  void waitForTier() {
    waitsForTier = true;
  }

  private void whileCold(Runnable application) throws IOException {
    if (waitsForTier) {
      loads.untilApplied(application, makeRoom);
    } else {
      loads.whileCold(application, makeRoom);
    }
  }

  /// The effects of a small frame, which last longer than its payload in native memory.
  static List<EffectRecord> effects(long sequence, long payloadAddress, int payloadBytes)
      throws IOException {
    byte[] payload = new byte[payloadBytes];
    Native.copyOut(payloadAddress, payload, 0, payloadBytes);
    try {
      return EffectDecoder.decode(ByteBuffer.wrap(payload));
    } catch (CorruptEffectException e) {
      throw unreadable(sequence, e);
    }
  }

  /// A frame whose payload makes no sense.
  static IOException unreadable(long sequence, CorruptEffectException cause) {
    return new IOException(
        "log frame at sequence %d: %s. It was written by a newer version, or is corrupt"
            .formatted(sequence, cause.getMessage()),
        cause);
  }
}
