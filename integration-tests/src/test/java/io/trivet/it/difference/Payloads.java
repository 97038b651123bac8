package io.trivet.it.difference;

/// What RESTORE and FUNCTION RESTORE take, made here so that neither server's DUMP is relied on.
public final class Payloads {
  private static final char STRING = 0;
  private static final char LIST = 1;
  private static final char LIBRARY = 0xf5;
  private static final String VERSION_OF_7_0 = "\n\0";

  /// Of the CRC-64 of Jones, reflected.
  private static final long POLYNOMIAL = 0x95ac9329ac4bc9b5L;

  private Payloads() {}

  static String ofString(String text) {
    return sealed(STRING + string(text));
  }

  public static String ofList(String first, String last) {
    return sealed(LIST + "\2" + string(first) + string(last));
  }

  static String ofLibrary(String code) {
    return sealed(LIBRARY + string(code));
  }

  /// With a length of fourteen bits.
  private static String string(String text) {
    return "" + (char) (0x40 | text.length() >> 8) + (char) (text.length() & 0xff) + text;
  }

  private static String sealed(String body) {
    StringBuilder payload = new StringBuilder(body + VERSION_OF_7_0);
    long crc = 0;
    for (int i = 0; i < payload.length(); i++) {
      crc ^= payload.charAt(i);
      for (int bit = 0; bit < Byte.SIZE; bit++) {
        crc = crc >>> 1 ^ ((crc & 1) == 0 ? 0 : POLYNOMIAL);
      }
    }
    for (int shift = 0; shift < Long.SIZE; shift += Byte.SIZE) {
      payload.append((char) (crc >>> shift & 0xff));
    }
    return payload.toString();
  }
}
