package io.trivet.server.resp;

import org.jspecify.annotations.Nullable;

/// Decodes the complete requests of a region without consuming them.
///
/// Threads: the connection's. Valid until the connection's input changes.
public final class RequestReader {
  private final RequestDecoder decoder;
  private final long address;
  private final int length;
  private int readBytes;

  /// A reader of native memory, for an authenticated client.
  public RequestReader(RequestLimits limits, long address, int length) {
    this.decoder = new RequestDecoder(limits);
    this.address = address;
    this.length = length;
    decoder.authenticated(true);
  }

  /// The next request, which owns its arguments; null if it is incomplete or malformed.
  public @Nullable Request next() {
    if (decoder.decode(address + readBytes, length - readBytes) != RequestDecoder.Outcome.REQUEST) {
      return null;
    }
    readBytes += decoder.consumedBytes();
    return decoder.request().copy();
  }

  /// The number of bytes that it may read.
  public int length() {
    return length;
  }

  /// The length of the requests that [#next] has returned.
  public int readBytes() {
    return readBytes;
  }
}
