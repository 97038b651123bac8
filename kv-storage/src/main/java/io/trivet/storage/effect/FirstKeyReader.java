package io.trivet.storage.effect;

import io.trivet.storage.memory.Native;

/// Finds the key of a payload's first effect where it lies in native memory, without garbage.
/// [EffectType] has the bytes.
///
/// Total: whatever the bytes are, nothing outside of them is read. Threads: one.
public final class FirstKeyReader {

  private static final int BROKEN = -1;

  private long at;
  private long end;
  private int space;
  private long keyAddress;
  private int keyLength;
  private int elementLength;

  /// Reads the start of a payload of `bytes` bytes; the fields are valid as long as it lies there.
  ///
  /// @return false if it does not begin with an effect on a key
  public boolean read(long address, int bytes) {
    int code = bytes == 0 ? 0 : Native.getByte(address);
    if (!EffectType.isCode(code)) {
      return false;
    }
    at = address + 1;
    end = address + bytes;
    space = number();
    keyLength = length();
    if (space == BROKEN || keyLength == BROKEN) {
      return false;
    }
    keyAddress = at;
    at += keyLength;
    return readElement(EffectType.of(code));
  }

  /// The space of the key.
  public int space() {
    return space;
  }

  /// Where the key lies.
  public long keyAddress() {
    return keyAddress;
  }

  /// In bytes.
  public int keyLength() {
    return keyLength;
  }

  /// Whether the effect names a field or a member.
  public boolean hasElement() {
    return elementLength != BROKEN;
  }

  /// Where that lies.
  public long elementAddress() {
    return at;
  }

  /// In bytes.
  public int elementLength() {
    return elementLength;
  }

  /// Returns false for an effect whose key means nothing.
  private boolean readElement(EffectType type) {
    switch (type) {
      case ASSIGN_SPACE, DIGEST_MARK, DIGEST_SUM, KEEP_SLOTS, SET_RULES, DEPENDS_ON -> {
        return false;
      }
      case HASH_PUT, HASH_REMOVE, SET_ADD, SET_REMOVE, ZSET_REMOVE -> elementLength = length();
      case ZSET_PUT -> {
        at += Double.BYTES;
        elementLength = length();
      }
      default -> elementLength = BROKEN;
    }
    return true;
  }

  /// Of a byte string that follows and is there.
  private int length() {
    int length = number();
    return length <= end - at ? length : BROKEN;
  }

  private int number() {
    long value = 0;
    for (int shift = 0; shift < Integer.SIZE && at < end; shift += 7) {
      byte b = Native.getByte(at++);
      value |= (b & 0x7FL) << shift;
      if (b >= 0) {
        return value <= Integer.MAX_VALUE ? (int) value : BROKEN;
      }
    }
    return BROKEN;
  }
}
