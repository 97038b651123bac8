package io.trivet.raft.peer;

import io.netty.handler.codec.CorruptedFrameException;
import org.jspecify.annotations.Nullable;

/// The frames of one peer protocol, for a [FrameDecoder].
///
/// @param protocol names it in errors
/// @param minBytes the shortest content, without the length field
/// @param maxBytes the longest content
public record FrameSpec(String protocol, int minBytes, int maxBytes) {

  /// Whether a length field may have this value.
  public boolean allows(int length) {
    return length >= minBytes && length <= maxBytes;
  }

  /// The exception for bytes that violate the protocol.
  public CorruptedFrameException malformed(@Nullable String reason) {
    return new CorruptedFrameException("malformed " + protocol + " message: " + reason);
  }
}
