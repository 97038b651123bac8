package io.trivet.storage.txn;

import io.trivet.storage.effect.EffectDecoder;
import io.trivet.storage.effect.EffectRecord;
import io.trivet.storage.effect.EffectType;
import io.trivet.storage.event.KeyEventListener.Raised;
import io.trivet.storage.reservation.DatabaseKey;
import io.trivet.storage.table.Space;
import io.trivet.storage.value.Bytes;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// What one step of a draft has changed and raised.
///
/// The space numbers in its effects are only labels. They stand for the databases that had those
/// spaces when the step began; any other is the new space of a flush.
///
/// @param databases the number of the database by the label, [#LIBRARIES] for the libraries
/// @param effects the payload of a frame
/// @param accesses the LRU or LFU value of each key, in the order in which the effects name them
/// @param areEventsLost whether it has raised more events than are kept
/// @param isFlush whether tracking clients must drop all keys, as after the flush of an empty
///   database, which has no effect
public record DraftPart(
    Map<Integer, Integer> databases,
    Bytes effects,
    List<Integer> accesses,
    List<Raised> events,
    boolean areEventsLost,
    boolean isFlush) {
  /// The key under which the function libraries are reserved.
  public static final DatabaseKey LIBRARIES = new DatabaseKey(Space.OF_LIBRARIES, Libraries.KEY);

  /// Whether applying it would do nothing.
  public boolean isEmpty() {
    return effects.isEmpty() && events.isEmpty() && !areEventsLost && !isFlush;
  }

  /// Whether it moves one of the [StagedValues], which only a transaction with an undo may repeat.
  public boolean adoptsStagedValue() {
    boolean[] adopts = {false};
    forEachEffect(effect -> adopts[0] |= effect instanceof EffectRecord.Transfer);
    return adopts[0];
  }

  /// Whether it changes the placement rules, and so nothing else.
  public boolean setsRules() {
    return !effects.isEmpty() && EffectType.isSetRules(effects.array()[0]);
  }

  /// Decodes the effects one after another.
  ///
  /// @throws io.trivet.storage.effect.CorruptEffectException if they are none
  public void forEachEffect(Consumer<EffectRecord> action) {
    EffectDecoder decoder = new EffectDecoder(ByteBuffer.wrap(effects.array()));
    while (decoder.hasNext()) {
      action.accept(decoder.next());
    }
  }

  /// The key of an effect; null if the effect changes a database as a whole, or a key in the new
  /// space of a flush.
  public @Nullable DatabaseKey keyOf(EffectRecord effect) {
    Integer database = databases.get(effect.space());
    return database == null || effect instanceof EffectRecord.AssignSpace
        ? null
        : new DatabaseKey(database, effect.key());
  }
}
