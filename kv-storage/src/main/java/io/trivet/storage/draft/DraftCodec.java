package io.trivet.storage.draft;

import io.trivet.storage.effect.CorruptEffectException;
import io.trivet.storage.effect.EffectRecord;
import io.trivet.storage.event.KeyEvent;
import io.trivet.storage.event.KeyEventListener.Raised;
import io.trivet.storage.txn.DraftPart;
import io.trivet.storage.value.Bytes;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Converts the parts of a draft to and from bytes.
///
/// ```
///  draft:  version u8 = 1 | part*
///  part:   flags u8 | labels u32 | (label u32 | database i32)* | effects |
///          accesses u32 | access u32* | events u32 | event*
///  event:  name | database i32 | key | fields u32 | field*
///  flags:  1 events were lost, 2 a flush
/// ```
///
/// Effects, names, keys and fields are a length u32 and the bytes. Effects are as in a frame, and
/// an event's name is the one that subscribers hear. Database -2 is that of the function libraries.
///
/// Persistent, big-endian: never change. Any other version, flag or event name is refused.
final class DraftCodec {
  private static final int VERSION = 1;
  private static final int EVENTS_LOST = 1;
  private static final int FLUSH = 2;

  private static final Map<Bytes, KeyEvent> EVENTS =
      Arrays.stream(KeyEvent.values()).collect(Collectors.toMap(KeyEvent::wireName, each -> each));

  private DraftCodec() {}

  static long bytesOf(DraftPart part) {
    long bytes =
        1
            + Integer.BYTES * (3 + 2L * part.databases().size() + part.accesses().size())
            + bytesOf(part.effects());
    for (Raised event : part.events()) {
      bytes += bytesOf(event.event().wireName()) + bytesOf(event.key()) + 2 * Integer.BYTES;
      bytes += event.fields().stream().mapToLong(DraftCodec::bytesOf).sum();
    }
    return bytes;
  }

  private static long bytesOf(Bytes string) {
    return (long) Integer.BYTES + string.length();
  }

  static Bytes encode(List<DraftPart> parts) {
    long bytes = 1 + parts.stream().mapToLong(DraftCodec::bytesOf).sum();
    ByteBuffer out = ByteBuffer.allocate(Math.toIntExact(bytes));
    out.put((byte) VERSION);
    for (DraftPart part : parts) {
      out.put((byte) ((part.areEventsLost() ? EVENTS_LOST : 0) | (part.isFlush() ? FLUSH : 0)));
      out.putInt(part.databases().size());
      part.databases().forEach((label, database) -> out.putInt(label).putInt(database));
      put(out, part.effects());
      out.putInt(part.accesses().size());
      part.accesses().forEach(out::putInt);
      out.putInt(part.events().size());
      part.events().forEach(event -> put(out, event));
    }
    return Bytes.of(out.array());
  }

  private static void put(ByteBuffer out, Raised event) {
    put(out, event.event().wireName());
    out.putInt(event.database());
    put(out, event.key());
    out.putInt(event.fields().size());
    event.fields().forEach(field -> put(out, field));
  }

  private static void put(ByteBuffer out, Bytes string) {
    out.putInt(string.length()).put(string.array());
  }

  /// @throws CorruptEffectException if the bytes are no draft
  static List<DraftPart> decode(Bytes encoded) {
    ByteBuffer in = ByteBuffer.wrap(encoded.array());
    try {
      int version = in.get();
      if (version != VERSION) {
        throw new CorruptEffectException("draft of unknown version " + version);
      }
      List<DraftPart> parts = new ArrayList<>();
      while (in.hasRemaining()) {
        parts.add(part(in));
      }
      return parts;
    } catch (BufferUnderflowException _) {
      throw new CorruptEffectException("draft ends after " + encoded.length() + " bytes");
    }
  }

  private static DraftPart part(ByteBuffer in) {
    int flags = in.get();
    if ((flags & ~(EVENTS_LOST | FLUSH)) != 0) {
      throw new CorruptEffectException("draft with unknown flags " + flags);
    }
    Map<Integer, Integer> databases = new TreeMap<>();
    for (int left = count(in); left > 0; left--) {
      databases.put(in.getInt(), in.getInt());
    }
    Bytes effects = string(in);
    List<Integer> accesses = new ArrayList<>();
    for (int left = count(in); left > 0; left--) {
      accesses.add(in.getInt());
    }
    List<Raised> events = new ArrayList<>();
    for (int left = count(in); left > 0; left--) {
      events.add(event(in));
    }
    return checked(
        new DraftPart(
            databases,
            effects,
            accesses,
            events,
            (flags & EVENTS_LOST) != 0,
            (flags & FLUSH) != 0));
  }

  private static DraftPart checked(DraftPart part) {
    Set<Map.Entry<Integer, Bytes>> keys = new HashSet<>();
    part.forEachEffect(effect -> {
      if (!(effect instanceof EffectRecord.AssignSpace || part.setsRules())) {
        keys.add(Map.entry(effect.space(), effect.key()));
      }
    });
    if (keys.size() != part.accesses().size()) {
      throw new CorruptEffectException(
          "draft with " + part.accesses().size() + " accesses of " + keys.size() + " keys");
    }
    return part;
  }

  private static Raised event(ByteBuffer in) {
    KeyEvent event = EVENTS.get(string(in));
    if (event == null) {
      throw new CorruptEffectException("draft with an unknown event before byte " + in.position());
    }
    int database = in.getInt();
    Bytes key = string(in);
    List<Bytes> fields = new ArrayList<>();
    for (int left = count(in); left > 0; left--) {
      fields.add(string(in));
    }
    return new Raised(event, database, key, fields);
  }

  private static Bytes string(ByteBuffer in) {
    byte[] string = new byte[count(in)];
    in.get(string);
    return Bytes.of(string);
  }

  /// A number of things that follow, each of which takes at least a byte.
  private static int count(ByteBuffer in) {
    int count = in.getInt();
    if (count < 0 || count > in.remaining()) {
      throw new BufferUnderflowException();
    }
    return count;
  }
}
