package io.trivet.storage.page;

/// Receives the cells of a tree, which it may read but not change meanwhile.
@FunctionalInterface
public interface CellVisitor {
  /// Receives a cell, valid during the call; returns whether the next one is wanted.
  boolean visit(Cell cell);
}
