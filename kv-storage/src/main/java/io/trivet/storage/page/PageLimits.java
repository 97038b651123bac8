package io.trivet.storage.page;

/// The sizes at which the nodes of a tree split. Tests use small ones to get deep trees.
///
/// @param leafBytes the most memory of a leaf with more than one cell
/// @param fanout the most children of a branch
public record PageLimits(int leafBytes, int fanout) {
  /// A leaf is the largest block of a slab, and about one block of RocksDB.
  public static final PageLimits DEFAULT = new PageLimits(4096, 128);

  /// @throws IllegalArgumentException if offsets or indexes would not fit into their fields
  public PageLimits {
    if (leafBytes < 16 || leafBytes > 1 << 15 || fanout < 3 || fanout > 1 << 12) {
      throw new IllegalArgumentException("leaves of " + leafBytes + " bytes, fanout " + fanout);
    }
  }
}
