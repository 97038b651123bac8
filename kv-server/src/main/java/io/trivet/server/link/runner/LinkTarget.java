package io.trivet.server.link.runner;

import io.trivet.server.link.LinkRecord;
import io.trivet.server.link.SourcePosition;
import io.trivet.server.link.reader.Change;
import io.trivet.storage.key.KeyScope;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;

/// Stores batches of changes, each atomically with its position (M3).
///
/// Use: [#update], which fences other runners, and [#resolve]. Then [#add] changes and [#commit]
/// them, repeatedly.
public interface LinkTarget extends LinkEnd, Closeable {

  /// Completes or discards what an earlier runner has left, and returns where to continue.
  Change.Restart resolve() throws IOException;

  /// Whether it is known to have only the beginning of a change.
  default boolean hasPartialChange() {
    return false;
  }

  /// Whether it has any key of a scope.
  boolean hasKeys(KeyScope scope) throws IOException;

  /// Adds a change that deletes all keys of the link's scope.
  void clear() throws IOException;

  /// Adds a change to the current batch.
  void add(Change change) throws IOException;

  /// Whether the current batch has nothing to write.
  boolean isEmpty();

  /// Whether the current batch should end.
  boolean isFull();

  /// Ends the current batch, which may be empty. [#known] shows it once it is stored.
  void commit(SourcePosition position) throws IOException;

  /// Waits until all committed batches are stored.
  void awaitStored() throws IOException;

  /// Waits until all committed batches are stored and applied.
  void settle() throws IOException;

  /// For how long a failover of the target may lose a stored batch, which the source then sends
  /// again.
  default long rollbackWindowMs() {
    return 0;
  }

  /// Makes the data fit for clients' writes, before the target becomes the owner. It may be
  /// repeated.
  default void prepareForWrites() throws IOException {}

  /// Learns the source's links, about once a second.
  default void sourceLinks(List<LinkRecord> links) {}
}
