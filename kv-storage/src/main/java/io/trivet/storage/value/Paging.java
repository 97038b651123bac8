package io.trivet.storage.value;

import io.trivet.storage.page.Page;

/// Evicts the [Page]s of one collection and takes them back.
///
/// Only pages that a checkpoint has taken as they are can be evicted. Whether the store has
/// *written* their rows is for the caller to know.
///
/// Threads: confined to the holder of the slot's lock.
public interface Paging {

  /// Whether this very page is the collection's, and cold.
  boolean lacks(Page page);

  /// Gives a page that it [#lacks] the value of its row, which is taken over.
  ///
  /// @throws CorruptValueException if that is not what the page had
  void warm(Page page, byte[] value);

  /// Whether there are pages for [#cool].
  boolean canCool();

  /// Evicts pages that are not pinned until so many bytes are freed; returns how many are.
  long cool(long bytes);
}
