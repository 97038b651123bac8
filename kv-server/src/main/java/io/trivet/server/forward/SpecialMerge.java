package io.trivet.server.forward;

import io.netty.buffer.ByteBuf;
import java.util.List;

/// Joins the replies to a command for which [EncodedMerge] has no rule.
interface SpecialMerge {
  /// Writes one reply for those of all parts.
  void write(List<WholeReply> replies, ByteBuf out);

  /// Whether [#write] also takes errors. Otherwise the first error is the reply.
  default boolean takesErrors() {
    return false;
  }
}
