package io.trivet.server.command.hyperloglog;

import io.trivet.storage.value.Bytes;
import java.util.Arrays;

/// A HyperLogLog on the heap, for the length of a command. It begins sparse, and is dense for good
/// once it outgrows that.
final class Sketch {
  private Header header;
  private Body body;

  /// The registers in one of their encodings.
  sealed interface Body permits DenseRegisters, SparseRegisters {
    /// Raises each register of the union to its rank here.
    void addTo(Registers union);

    /// As they are stored; valid until the next change.
    byte[] bytes();
  }

  /// An empty one.
  Sketch() {
    header = Header.OF_EMPTY;
    body = SparseRegisters.empty();
  }

  /// The one that a string is whose header has been read.
  ///
  /// @throws CommandError if its registers are damaged
  Sketch(Header header, Bytes string) {
    byte[] bytes = Arrays.copyOfRange(string.array(), Header.BYTES, string.length());
    this.header = header;
    this.body = header.isDense() ? new DenseRegisters(bytes) : new SparseRegisters(bytes);
  }

  Body body() {
    return body;
  }

  /// Takes note of an observation; returns whether it was news.
  ///
  /// @param sparseMaxBytes to which the whole string may grow before it becomes dense
  boolean add(Observation seen, int sparseMaxBytes) {
    return switch (body) {
      case DenseRegisters dense -> dense.raise(seen.register(), seen.rank());
      case SparseRegisters sparse ->
          switch (sparse.raise(seen.register(), seen.rank(), sparseMaxBytes - Header.BYTES)) {
            case UNCHANGED -> false;
            case RAISED -> true;
            case NEEDS_DENSE -> {
              makeDense();
              yield add(seen, sparseMaxBytes);
            }
          };
    };
  }

  void makeDense() {
    if (!header.isDense()) {
      body = DenseRegisters.of(registers());
      header = header.dense();
    }
  }

  Registers registers() {
    Registers registers = new Registers();
    body.addTo(registers);
    return registers;
  }

  /// The estimate in the header does not count any more.
  void markStale() {
    header = header.stale();
  }

  Bytes toBytes() {
    return header.before(body.bytes());
  }
}
