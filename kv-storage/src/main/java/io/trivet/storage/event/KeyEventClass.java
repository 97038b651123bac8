package io.trivet.storage.event;

/// The classes in which [KeyEvent]s are switched on, with the letters of `notify-keyspace-events`.
public enum KeyEventClass {
  GENERIC('g'),
  STRING('$'),
  LIST('l'),
  SET('s'),
  HASH('h'),
  ZSET('z'),
  EXPIRED('x'),
  EVICTED('e'),
  STREAM('t'),
  KEY_MISS('m'),
  NEW_KEY('n'),
  OVERWRITTEN('o'),
  TYPE_CHANGED('c'),
  /// No events of its own: with it, those of [#HASH] name their fields.
  FIELDS('S');

  private final char letter;

  KeyEventClass(char letter) {
    this.letter = letter;
  }

  public char letter() {
    return letter;
  }

  @SuppressWarnings("EnumOrdinal") // never stored
  public int bit() {
    return 1 << ordinal();
  }
}
