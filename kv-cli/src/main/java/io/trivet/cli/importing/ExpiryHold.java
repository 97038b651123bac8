package io.trivet.cli.importing;

import io.trivet.cli.ingest.TargetWriter;
import io.trivet.cli.ingest.Words;
import io.trivet.cli.rdb.Part;
import io.trivet.cli.rdb.Parts;
import io.trivet.cli.rdb.Value;
import io.trivet.cli.resp.RespValue;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.ValueType;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/// Keeps keys and fields from expiring while an append-only file is replayed, as a Redis does while
/// it loads one: the time of a key may be long past, and a later command extend it.
///
/// All times are moved a thousand years ahead, and back at the end. A time says by itself whether
/// it is held, so that the end, too, can be cut off and done again.
///
/// Threads: one.
public final class ExpiryHold {
  /// In the year 3084. Times from 2109 on need no holding.
  public static final long SHIFT_MS = 1L << 45;

  public static final long HELD_BELOW_MS = 1L << 42;

  private final boolean isOn;
  private boolean holdsKeys;
  private boolean holdsFields;
  private long postponed;

  ExpiryHold(boolean isOn) {
    this.isOn = isOn;
  }

  boolean isOn() {
    return isOn;
  }

  /// By how much a time is moved that is held.
  long shiftMs() {
    return isOn ? SHIFT_MS : 0;
  }

  /// The time to give a key for now.
  long ofKey(long expiresAtMs) {
    holdsKeys |= isOn;
    return held(expiresAtMs);
  }

  /// The time to give a field for now.
  long ofField(long expiresAtMs) {
    holdsFields |= isOn;
    return held(expiresAtMs);
  }

  /// A collection with the times to give its fields for now.
  Value.Large ofFields(Value.Large value) {
    if (!isOn || !value.hasFieldTimes()) {
      return value;
    }
    holdsFields = true; // also if an earlier run has written it, and its parts are not read
    return new Value.Large(
        value.type(),
        true,
        sink ->
            Parts.of(
                value,
                part ->
                    sink.take(
                        part.kind() == Part.Kind.HPEXPIREAT
                            ? Part.fieldExpiry(part.words().getLast(), held(part.expiresAtMs()))
                            : part)));
  }

  private long held(long timeMs) {
    if (!isOn) {
      return timeMs;
    }
    postponed += isHeld(timeMs) ? 1 : 0;
    return hold(timeMs);
  }

  /// The time that stands for a deadline while it is held.
  public static long hold(long timeMs) {
    if (isHeld(timeMs)) {
      return SHIFT_MS + HELD_BELOW_MS; // else the end would take a thousand years off it
    }
    return timeMs < HELD_BELOW_MS ? SHIFT_MS + Math.max(1, timeMs) : timeMs;
  }

  private static boolean isHeld(long timeMs) {
    return timeMs > SHIFT_MS && timeMs < SHIFT_MS + HELD_BELOW_MS;
  }

  private static boolean isHeld(RespValue time) {
    return time instanceof RespValue.Int(long ms) && isHeld(ms);
  }

  /// Gives all keys and fields their own times; those that are due go.
  void release(Target target, Progress progress) throws IOException {
    if (!holdsKeys && !holdsFields) {
      return;
    }
    if (postponed > 0) {
      progress.say(
          "Warning: %,d expiry times in the years 3084 to 3224 were moved to the year 3224."
              .formatted(postponed));
    }
    progress.begin("setting expiry times", 0, "keys");
    TargetWriter writer =
        target.writer(
            null,
            (_, reason) -> {
              throw new IOException("the target refuses an expiry time: " + reason);
            });
    AtomicLong seen = new AtomicLong();
    target.scan((database, keys) -> {
      List<RespValue> types = holdsFields ? target.askEach(database, "TYPE", keys) : List.of();
      for (int i = 0; i < types.size(); i++) {
        if (types.get(i).text().equals("hash")) {
          releaseFields(target, writer, database, keys.get(i));
        }
      }
      List<RespValue> times = target.askEach(database, "PEXPIRETIME", keys);
      for (int i = 0; i < times.size(); i++) {
        if (isHeld(TargetWriter.expectSuccess(times.get(i)))) {
          long timeMs = Words.number(times.get(i)) - SHIFT_MS;
          writer.command(database, keys.get(i), Words.of("PEXPIREAT", keys.get(i), timeMs));
        }
      }
      writer.send();
      progress.advance(0, seen.addAndGet(keys.size()));
    });
    writer.drain();
  }

  private static void releaseFields(Target target, TargetWriter writer, int database, Bytes key)
      throws IOException {
    new ScannedCollection(target.serverOf(new Place(database, key)), key, ValueType.HASH)
        .forEach(part -> {
          if (part.kind() == Part.Kind.HPEXPIREAT && isHeld(part.expiresAtMs())) {
            Part own = Part.fieldExpiry(part.words().getLast(), part.expiresAtMs() - SHIFT_MS);
            writer.command(database, key, own.command(key));
            writer.pass(database);
          }
        });
  }
}
