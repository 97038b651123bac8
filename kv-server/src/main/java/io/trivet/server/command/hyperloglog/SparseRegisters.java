package io.trivet.server.command.hyperloglog;

import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import java.nio.ByteBuffer;
import java.util.StringJoiner;

/// The sparse body of a sketch: runs of registers that have the same rank.
///
/// ```
/// 00nnnnnn             n+1 registers of rank 0
/// 01nnnnnn nnnnnnnn    the same, for more than 64
/// 1rrrrrnn             n+1 registers of rank r+1
/// ```
///
/// The same registers can be cut into runs in many ways. They are split and joined here where Redis
/// does it, so that both have the same bytes and become dense at the same element.
///
/// Invariants: the runs are whole and cover all registers exactly.
final class SparseRegisters implements Sketch.Body {
  /// If each register were a run of two bytes.
  static final int MOST_BYTES = 2 * Observation.REGISTERS;

  private static final int LONG_ZEROS = 0x40;
  private static final int RANKED = 0x80;
  private static final int MOST_RANK = 32;
  private static final int MOST_RANKED_SPAN = 4;
  private static final int MOST_SHORT_SPAN = 64;

  /// So many runs are looked at for joining, from the one before a change on.
  private static final int JOIN_STEPS = 5;

  /// What became of an attempt to raise a register.
  enum Outcome {
    UNCHANGED,
    RAISED,
    NEEDS_DENSE
  }

  private byte[] bytes;

  /// Over bytes that it takes over.
  ///
  /// @throws CommandError if they are no runs of all registers
  SparseRegisters(byte[] bytes) {
    this.bytes = bytes;
    int covered = 0;
    int at = 0;
    for (; at < bytes.length && at + width(at) <= bytes.length; at += width(at)) {
      covered += span(at);
    }
    if (at != bytes.length || covered != Observation.REGISTERS) {
      throw new CommandError(ErrorText.HLL_CORRUPT);
    }
  }

  static SparseRegisters empty() {
    ByteBuffer run = ByteBuffer.allocate(2);
    putRun(run, 0, Observation.REGISTERS);
    return new SparseRegisters(run.array());
  }

  /// Gives a register this rank, if it has a lower one and the body need not grow beyond a size.
  Outcome raise(int register, int rank, long mostBytes) {
    if (rank > MOST_RANK) {
      return Outcome.NEEDS_DENSE;
    }
    int before = 0;
    int at = 0;
    int ahead = register; // registers of the run at `at` that stand before this one
    while (ahead >= span(at)) {
      ahead -= span(at);
      before = at;
      at += width(at);
    }
    if (rank(at) >= rank) {
      return Outcome.UNCHANGED;
    }
    ByteBuffer runs = ByteBuffer.allocate(5);
    putRun(runs, rank(at), ahead);
    putRun(runs, rank, 1);
    putRun(runs, rank(at), span(at) - ahead - 1);
    int growth = runs.position() - width(at);
    if (growth > 0 && bytes.length + growth > mostBytes) {
      return Outcome.NEEDS_DENSE;
    }
    replace(at, width(at), runs);
    join(before);
    return Outcome.RAISED;
  }

  private void join(int from) {
    int at = from;
    for (int step = 0; step < JOIN_STEPS && at + 1 < bytes.length; step++) {
      if (rank(at) > 0 && rank(at) == rank(at + 1) && span(at) + span(at + 1) <= MOST_RANKED_SPAN) {
        ByteBuffer run = ByteBuffer.allocate(1);
        putRun(run, rank(at), span(at) + span(at + 1));
        replace(at, 2, run);
      } else {
        at += width(at);
      }
    }
  }

  private void replace(int at, int length, ByteBuffer runs) {
    bytes =
        ByteBuffer.allocate(bytes.length - length + runs.position())
            .put(bytes, 0, at)
            .put(runs.flip())
            .put(bytes, at + length, bytes.length - at - length)
            .array();
  }

  @Override
  public void addTo(Registers union) {
    int first = 0;
    for (int at = 0; at < bytes.length; at += width(at)) {
      for (int i = 0; rank(at) > 0 && i < span(at); i++) {
        union.raise(first + i, rank(at));
      }
      first += span(at);
    }
  }

  /// The runs as PFDEBUG DECODE shows them.
  String describe() {
    StringJoiner text = new StringJoiner(" ");
    for (int at = 0; at < bytes.length; at += width(at)) {
      String kind = rank(at) > 0 ? "v:" + rank(at) + "," : width(at) == 1 ? "z:" : "Z:";
      text.add(kind + span(at));
    }
    return text.toString();
  }

  @Override
  public byte[] bytes() {
    return bytes;
  }

  private int width(int at) {
    return (bytes[at] & (RANKED | LONG_ZEROS)) == LONG_ZEROS ? 2 : 1;
  }

  private int rank(int at) {
    return (bytes[at] & RANKED) == 0 ? 0 : ((bytes[at] >> 2) & 0x1F) + 1;
  }

  private int span(int at) {
    if ((bytes[at] & RANKED) != 0) {
      return (bytes[at] & 3) + 1;
    }
    int high = bytes[at] & 0x3F;
    return (width(at) == 1 ? high : (high << Byte.SIZE) | (bytes[at + 1] & 0xFF)) + 1;
  }

  private static void putRun(ByteBuffer target, int rank, int span) {
    if (span == 0) {
      return;
    }
    if (rank > 0) {
      target.put((byte) (RANKED | ((rank - 1) << 2) | (span - 1)));
    } else if (span <= MOST_SHORT_SPAN) {
      target.put((byte) (span - 1));
    } else {
      target.putShort((short) ((LONG_ZEROS << Byte.SIZE) | (span - 1)));
    }
  }
}
