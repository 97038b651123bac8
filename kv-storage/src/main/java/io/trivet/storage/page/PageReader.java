package io.trivet.storage.page;

import java.util.List;

/// Brings cold pages into memory for the operation that needs them.
@FunctionalInterface
public interface PageReader {
  /// Returns after [PageSet#load] of at least the first page, or throws. A tree is never in the
  /// middle of a change then.
  ///
  /// @param isContinued whether the pages of the call before are needed together with these
  void read(List<Page> pages, boolean isContinued);
}
