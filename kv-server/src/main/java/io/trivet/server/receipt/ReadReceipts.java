package io.trivet.server.receipt;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.trivet.storage.value.Bytes;
import java.nio.ByteBuffer;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;

/// What stands for the reply in the receipt of a request without effect, from peer version 4 on
/// (ADR 0111).
///
/// ```
/// reply                                  any reply but an error
/// "E" reply                              an error
/// "C" | length 4 | CRC-32C 4 | CRC-32 4  a checksum of the reply, big-endian
/// ```
///
/// No reply begins with a letter. A standby takes both forms for ordinary replies, so only the
/// primary and the forwarding node need to know them. Persistent: never change, never reuse.
///
/// Threads: one. A returned buffer is valid until the next call.
public final class ReadReceipts {
  private static final byte ERROR = 'E';
  private static final byte CHECKSUM = 'C';

  private final CRC32C castagnoli = new CRC32C();
  private final CRC32 ieee = new CRC32();
  private final ByteBuf encoded = Unpooled.buffer(0);

  /// Encodes the error that is in `out` from index `from` on.
  ByteBuf error(ByteBuf out, int from) {
    return encoded.clear().writeByte(ERROR).writeBytes(out, from, out.writerIndex() - from);
  }

  /// Encodes the checksum of the reply that is in `out` from index `from` on.
  public ByteBuf checksum(ByteBuf out, int from) {
    int length = out.writerIndex() - from;
    castagnoli.reset();
    ieee.reset();
    if (out.nioBufferCount() == 1) {
      update(out.internalNioBuffer(from, length)); // allocates nothing
    } else {
      for (ByteBuffer part : out.nioBuffers(from, length)) {
        update(part);
      }
    }
    encoded.clear().writeByte(CHECKSUM).writeInt(length);
    return encoded.writeInt((int) castagnoli.getValue()).writeInt((int) ieee.getValue());
  }

  private void update(ByteBuffer bytes) {
    castagnoli.update(bytes.mark());
    ieee.update(bytes.reset());
  }

  /// The outcome for which the reply of any receipt stands.
  public static Outcome decode(Bytes recorded) {
    return switch (recorded.at(0)) {
      case ERROR -> new Outcome.Replied(recorded.slice(1, recorded.length()));
      case CHECKSUM -> new Outcome.Checksum(recorded);
      default -> new Outcome.Replied(recorded);
    };
  }
}
