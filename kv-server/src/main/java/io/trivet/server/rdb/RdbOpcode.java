package io.trivet.server.rdb;

/// The first byte of an item that is not a value. Persistent: never change, never reuse.
public final class RdbOpcode {
  /// Redis 8.6: metadata that modules attach to the following key.
  public static final int KEY_METADATA = 243;

  /// Valkey 9: an unfinished slot migration.
  public static final int SLOT_IMPORT = 243;

  public static final int SLOT_INFO = 244;
  public static final int LIBRARY = 245;
  public static final int MODULE_AUX = 247;
  public static final int IDLE = 248;
  public static final int FREQUENCY = 249;
  public static final int AUX = 250;
  public static final int SIZES = 251;
  public static final int EXPIRES_AT = 252;
  public static final int EXPIRES_AT_SECONDS = 253;
  public static final int SELECT = 254;
  public static final int END = 255;

  private RdbOpcode() {}
}
