package io.trivet.server.command.hyperloglog;

/// The dense body of a sketch: six bits a register, from the lowest bit of the first byte on.
final class DenseRegisters implements Sketch.Body {
  private static final int RANK_BITS = 6;

  static final int RANK_MASK = (1 << RANK_BITS) - 1;
  static final int BYTES = Observation.REGISTERS * RANK_BITS / Byte.SIZE;

  private final byte[] bytes;

  /// Over [#BYTES] bytes, which it takes over.
  DenseRegisters(byte[] bytes) {
    this.bytes = bytes;
  }

  static DenseRegisters of(Registers registers) {
    DenseRegisters dense = new DenseRegisters(new byte[BYTES]);
    for (int register = 0; register < Observation.REGISTERS; register++) {
      dense.raise(register, registers.rank(register));
    }
    return dense;
  }

  /// Where the two bytes begin that hold a register.
  static int offset(int register) {
    return Math.min(register * RANK_BITS / Byte.SIZE, BYTES - 2);
  }

  /// The rank of a register whose two bytes are at `bytes[at]`.
  static int rank(byte[] bytes, int at, int register) {
    return (pair(bytes, at) >>> shift(register)) & RANK_MASK;
  }

  /// Gives a register this rank, if it has a lower one; returns whether it had.
  boolean raise(int register, int rank) {
    int at = offset(register);
    int growth = rank - rank(bytes, at, register);
    if (growth > 0) {
      int pair = pair(bytes, at) + (growth << shift(register));
      bytes[at] = (byte) pair;
      bytes[at + 1] = (byte) (pair >>> Byte.SIZE);
    }
    return growth > 0;
  }

  @Override
  public void addTo(Registers union) {
    for (int register = 0; register < Observation.REGISTERS; register++) {
      union.raise(register, rank(bytes, offset(register), register));
    }
  }

  @Override
  public byte[] bytes() {
    return bytes;
  }

  private static int shift(int register) {
    return register * RANK_BITS - offset(register) * Byte.SIZE;
  }

  private static int pair(byte[] bytes, int at) {
    return (bytes[at] & 0xFF) | ((bytes[at + 1] & 0xFF) << Byte.SIZE);
  }
}
