package io.trivet.server.forward;

import io.netty.buffer.ByteBuf;
import java.util.Arrays;
import java.util.Collection;

/// Says to which clients the next requests on a multiplexed forwarding connection belong (ADR
/// 0091). An instance decodes the headers of one connection, and follows its position in the batch.
///
/// ```
/// batch = count 4 | (client 4 | length 4) * count | parcel * count              big-endian
/// ```
///
/// A parcel is `length` bytes of whole RESP requests of one client, and leaves no transaction open.
/// Count and length are positive. Parcels are numbered from 0 over the life of the connection.
/// Persistent: never change, never reuse.
///
/// Threads: the connection's event loop.
public final class BatchHeader {
  /// The client of a request that all later ones may depend on, such as a node's own SCRIPT LOAD.
  /// No request overtakes it.
  public static final int ALL_CLIENTS = 0;

  private static final int MOST_PARCELS = 1 << 26;
  private static final int FIRST_FIELDS = 128;

  /// Client and length of each parcel. It grows only as these arrive.
  private int[] fields = new int[FIRST_FIELDS];

  private int fieldCount; // 0 until the count is read
  private int readFields;
  private int partial;
  private int partialBytes;

  /// Where in [#fields] the parcel is to which the next byte belongs, and the offset in it.
  private int at;

  private int offset;
  private long leftBytes; // of the batch
  private long begunParcels;
  private int lastClient;

  /// The size of the header for so many parcels.
  static int bytes(int parcels) {
    return Integer.BYTES * (1 + 2 * parcels);
  }

  /// Writes a header, and returns how many bytes of requests must follow it.
  static long write(Collection<Parcel> parcels, ByteBuf out) {
    long bytes = 0;
    out.writeInt(parcels.size());
    for (Parcel parcel : parcels) {
      out.writeInt(parcel.clientId()).writeInt(parcel.bytes());
      bytes += parcel.bytes();
    }
    return bytes;
  }

  /// Consumes a header, or a part of one, if that comes next.
  ///
  /// @return whether the next byte belongs to a parcel
  /// @throws IllegalArgumentException if the header is malformed
  public boolean read(ByteBuf in) {
    while (!isComplete() && in.isReadable()) {
      if (partialBytes == 0 && in.readableBytes() >= Integer.BYTES) {
        add(in.readInt());
      } else {
        partial = partial << Byte.SIZE | in.readUnsignedByte();
        partialBytes = (partialBytes + 1) % Integer.BYTES;
        if (partialBytes == 0) {
          add(partial);
        }
      }
    }
    return isComplete();
  }

  private boolean isComplete() {
    return fieldCount > 0 && readFields == fieldCount;
  }

  private void add(int field) {
    if (fieldCount == 0) {
      if (field <= 0 || field > MOST_PARCELS) {
        throw new IllegalArgumentException("a batch of " + field + " parcels");
      }
      fieldCount = 2 * field;
      return;
    }
    if (readFields % 2 == 1) {
      if (field <= 0) {
        throw new IllegalArgumentException("a parcel of " + field + " bytes");
      }
      leftBytes += field;
    }
    if (readFields == fields.length) {
      fields = Arrays.copyOf(fields, 2 * fields.length);
    }
    fields[readFields++] = field;
  }

  /// The client of the next byte.
  public int client() {
    return fields[at];
  }

  /// The client of the last byte that was skipped.
  public int lastClient() {
    return lastClient;
  }

  /// Whether a part of a parcel was skipped, but not all of it.
  public boolean isWithinParcel() {
    return offset > 0;
  }

  /// Of how many parcels of the connection at least one byte was skipped.
  public long begunParcels() {
    return begunParcels;
  }

  /// The bytes from the position to the end of the batch.
  public long leftBytes() {
    return leftBytes;
  }

  /// The bytes from the position to the end of the parcel that contains the byte `ahead` bytes
  /// further on. That byte must be in this batch; an earlier byte counts as the next one.
  public long bytesThroughParcel(int ahead) {
    long bytes = (long) fields[at + 1] - offset;
    for (int next = at + 2; bytes <= ahead; next += 2) {
      bytes += fields[next + 1];
    }
    return bytes;
  }

  /// Advances the position over bytes of parcels, [#leftBytes] at most.
  public void skip(int bytes) {
    leftBytes -= bytes;
    for (int rest = bytes; rest > 0; ) {
      begunParcels += offset == 0 ? 1 : 0;
      lastClient = fields[at];
      int step = Math.min(rest, fields[at + 1] - offset);
      rest -= step;
      offset += step;
      if (offset == fields[at + 1]) {
        at += 2;
        offset = 0;
      }
    }
    if (leftBytes == 0) {
      at = 0;
      fieldCount = 0;
      readFields = 0;
    }
  }
}
