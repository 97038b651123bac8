package io.trivet.storage.page;

/// Receives cells that have no payloads, of a tree which it may read but not change meanwhile.
@FunctionalInterface
public interface NameVisitor {
  /// Receives the name `array[from, to)`, valid during the call, and the number of a cell.
  void visit(byte[] array, int from, int to, long number);
}
