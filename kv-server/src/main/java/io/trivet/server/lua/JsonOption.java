package io.trivet.server.lua;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.util.List;

/// A setting of a `cjson` table. Each such table has its values in a userdata, so that they go when
/// it goes.
enum JsonOption {
  SPARSE_AS_OBJECT(0),
  SPARSE_RATIO(2),
  SPARSE_SAFE(10),
  ENCODE_DEPTH(1000),
  DECODE_DEPTH(1000),
  PRECISION(14),
  KEEP_BUFFER(1),
  /// 0 refuse, 1 write them, 2 write null.
  ENCODE_INVALID_NUMBERS(0),
  DECODE_INVALID_NUMBERS(1);

  /// Whatever a script sets: both directions recurse on the thread's stack.
  static final int DEEPEST = 200;

  private static final List<JsonOption> ALL = List.of(values());
  static final int BYTES = ALL.size() * Integer.BYTES;

  private final int usual;

  JsonOption(int usual) {
    this.usual = usual;
  }

  static void reset(long settings) {
    for (int i = 0; i < ALL.size(); i++) {
      ALL.get(i).set(settings, ALL.get(i).usual);
    }
  }

  int get(long settings) {
    return Text.MEMORY.get(JAVA_INT, place(settings));
  }

  void set(long settings, int value) {
    Text.MEMORY.set(JAVA_INT, place(settings), value);
  }

  @SuppressWarnings("EnumOrdinal") // never stored
  private long place(long settings) {
    return settings + (long) Integer.BYTES * ordinal();
  }
}
