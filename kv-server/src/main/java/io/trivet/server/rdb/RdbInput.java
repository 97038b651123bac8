package io.trivet.server.rdb;

import io.trivet.storage.value.Bytes;
import java.io.IOException;

/// The bytes that an [RdbReader] decodes. Reading past their end throws.
public interface RdbInput {
  /// Reads one unsigned byte.
  int octet() throws IOException;

  /// Reads an unsigned number of 1 to 8 bytes, the highest first.
  long bigEndian(int width) throws IOException;

  /// Reads a copy of the next bytes. The length is untrusted, and is checked before allocation.
  Bytes take(long length) throws IOException;

  /// Discards the next bytes. The length is untrusted.
  void skip(long length) throws IOException;

  /// The number of unread bytes, or [Long#MAX_VALUE] if it is unknown.
  long left();
}
