package io.trivet.storage.change;

import io.trivet.storage.effect.EffectRecord;
import io.trivet.storage.effect.EffectType;
import io.trivet.storage.effect.EffectWriter;
import io.trivet.storage.effect.FrameKey;
import io.trivet.storage.effect.Replaced;
import io.trivet.storage.frame.FrameDescriptor;
import io.trivet.storage.frame.FrameWriter;
import io.trivet.storage.memory.Native;
import io.trivet.storage.txn.Libraries;
import io.trivet.storage.value.Bytes;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Writes [MirrorPart]s. It holds native memory until it is closed.
public final class PartEncoder implements AutoCloseable {
  private final ByteArrayOutputStream steps = new ByteArrayOutputStream();
  private final FrameWriter frame = new FrameWriter();
  private final EffectWriter effects = new EffectWriter(frame);
  private final FrameWriter keyBytes = new FrameWriter();
  private final CurrentKey key = new CurrentKey();
  private Edit.@Nullable Effect previous;
  private boolean isInChange;

  /// Consecutive effects on one key name it once.
  private final class CurrentKey implements FrameKey {
    private int space;
    private int number;

    void set(int database, Bytes name) {
      space = database == Edit.LIBRARIES ? Libraries.SPACE : database;
      number = 0;
      keyBytes.begin(name.length());
      keyBytes.putBytes(name.array(), 0, name.length());
    }

    @Override
    public int space() {
      return space;
    }

    @Override
    public long keyAddress() {
      return keyBytes.address() + FrameDescriptor.HEADER_BYTES;
    }

    @Override
    public int keyLength() {
      return keyBytes.payloadBytes();
    }

    @Override
    public int numberInFrame() {
      return number;
    }

    @Override
    public void numberInFrame(int given) {
      number = given;
    }
  }

  public PartEncoder() {
    frame.begin(0);
  }

  /// Adds an effect as [ValueEffects#divide] emits it.
  public void add(Edit.Effect edit) {
    if (previous == null
        || previous.database() != edit.database()
        || !previous.key().equals(edit.key())) {
      key.set(edit.database(), edit.key());
    }
    previous = edit;
    isInChange = true;
    steps.write(MirrorPart.EFFECT);
    write(edit.effect());
  }

  private void write(EffectRecord effect) {
    switch (effect) {
      case EffectRecord.PutString e ->
          effects.putString(key, Replaced.ANYTHING, e.encoding(), e.expiresAtMs(), e.value());
      case EffectRecord.Delete _ -> effects.delete(key);
      case EffectRecord.SetExpiry e -> effects.setExpiry(key, e.expiresAtMs());
      case EffectRecord.PutRange e -> effects.putRange(key, e.offset(), e.value());
      case EffectRecord.HashPut e -> effects.hashPut(key, e.field(), e.value());
      case EffectRecord.HashRemove e -> effects.member(EffectType.HASH_REMOVE, key, e.field());
      case EffectRecord.HashSetExpiry e -> effects.hashSetExpiry(key, e.expiresAtMs(), e.field());
      case EffectRecord.HashExpire e -> effects.hashExpire(key, e.count());
      case EffectRecord.SetAdd e -> effects.member(EffectType.SET_ADD, key, e.member());
      case EffectRecord.SetRemove e -> effects.member(EffectType.SET_REMOVE, key, e.member());
      case EffectRecord.ZSetPut e -> effects.zsetPut(key, e.score(), e.member());
      case EffectRecord.ZSetRemove e -> effects.member(EffectType.ZSET_REMOVE, key, e.member());
      case EffectRecord.ListPush e -> effects.listPush(key, e.first(), e.element());
      case EffectRecord.ListPop e -> effects.listPop(key, e.first(), e.count());
      case EffectRecord.ListSet e ->
          effects.listElement(EffectType.LIST_SET, key, e.index(), e.element());
      case EffectRecord.ListInsert e ->
          effects.listElement(EffectType.LIST_INSERT, key, e.index(), e.element());
      case EffectRecord.ListRemove e -> effects.listRemove(key, e.count(), e.element());
      case EffectRecord.ListRemoveAt e -> effects.listRemoveAt(key, Math.toIntExact(e.index()));
      case EffectRecord.ListTrim e -> effects.listTrim(key, e.from(), e.to());
      case EffectRecord.OfStream e -> effects.streamChange(key, e.change());
      case EffectRecord.PutCollection _,
          EffectRecord.Transfer _,
          EffectRecord.AppendChunk _,
          EffectRecord.HashWatermark _,
          EffectRecord.AssignSpace _,
          EffectRecord.KeepSlots _,
          EffectRecord.SetRules _,
          EffectRecord.OfNothing _ ->
          throw new IllegalArgumentException("not an effect of a part: " + effect.getClass());
    }
  }

  /// Adds the flush of a whole database.
  public void flush(int database) {
    addStep(MirrorPart.FLUSH, database);
  }

  /// Adds a swap of two databases.
  public void swap(Edit.Swap swap) {
    addStep(MirrorPart.SWAP, swap.one(), swap.other());
  }

  private void addStep(int code, int... databases) {
    isInChange = true;
    steps.write(code);
    for (int database : databases) {
      steps.writeBytes(ByteBuffer.allocate(Integer.BYTES).putInt(database).array());
    }
  }

  /// The edits since the last call form one change.
  public void endChange() {
    if (isInChange) {
      isInChange = false;
      steps.write(MirrorPart.END);
    }
  }

  /// Whether a chunk may end before this edit.
  public boolean mayEndBefore(Edit.Effect next) {
    return previous == null || !next.mayRefill(previous);
  }

  /// About the size of what [#take] would return.
  public int bytes() {
    return steps.size() + frame.payloadBytes();
  }

  /// Returns what was added and starts again; empty if nothing was.
  public Bytes take() {
    if (bytes() == 0) {
      return Bytes.EMPTY;
    }
    ByteBuffer out =
        ByteBuffer.allocate(Integer.BYTES + bytes()).putInt(steps.size()).put(steps.toByteArray());
    Native.copyOut(
        frame.address() + FrameDescriptor.HEADER_BYTES,
        out.array(),
        out.position(),
        frame.payloadBytes());
    steps.reset();
    frame.begin(0);
    effects.begin();
    previous = null;
    return Bytes.of(out.array());
  }

  @Override
  public void close() {
    frame.close();
    keyBytes.close();
  }
}
