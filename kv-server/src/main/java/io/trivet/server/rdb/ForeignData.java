package io.trivet.server.rdb;

import java.io.IOException;

/// Skips the data for which Trivet has no type, so that the rest of a file can be read.
public final class ForeignData {
  private static final String MODULE_LETTERS =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";

  // The tags of a module's items.
  private static final int END = 0;
  private static final int SIGNED = 1;
  private static final int UNSIGNED = 2;
  private static final int FLOAT = 3;
  private static final int DOUBLE = 4;
  private static final int STRING = 5;

  private final RdbInput input;
  private final RdbReader reader;

  /// Each method starts at the input's current position.
  public ForeignData(RdbInput input) {
    this.input = input;
    reader = RdbReader.skipping(input);
  }

  /// Skips a module's id and items, and returns the type name that the id encodes.
  public String skipModule() throws IOException {
    long id = reader.length();
    skipModuleItems();
    StringBuilder name = new StringBuilder();
    for (int shift = 58; shift >= 10; shift -= 6) {
      name.append(MODULE_LETTERS.charAt((int) (id >>> shift) & 63));
    }
    return name.toString();
  }

  /// Skips [RdbOpcode#KEY_METADATA]: a count, then 4 bytes and a module's items for each class.
  public void skipKeyMetadata() throws IOException {
    for (long classes = reader.count(); classes > 0; classes--) {
      input.skip(Integer.BYTES);
      skipModuleItems();
    }
  }

  private void skipModuleItems() throws IOException {
    while (true) {
      switch ((int) reader.length()) {
        case END -> {
          return;
        }
        case SIGNED, UNSIGNED -> reader.length();
        case FLOAT -> input.skip(Float.BYTES);
        case DOUBLE -> input.skip(Double.BYTES);
        case STRING -> reader.string();
        default -> {} // an unknown tag is assumed to have no data
      }
    }
  }

  /// Skips [RdbType#ARRAY]: a count, whether a cursor follows, then index, kind and value of each
  /// element. Kinds 1 and 2 are numbers.
  public void skipArray() throws IOException {
    long count = reader.count();
    for (long cursors = reader.count(); cursors > 0; cursors--) {
      reader.length();
    }
    for (; count > 0; count--) {
      reader.length();
      long kind = reader.length();
      if (kind == 1 || kind == 2) {
        input.skip(Long.BYTES);
      } else {
        reader.string();
      }
    }
  }
}
