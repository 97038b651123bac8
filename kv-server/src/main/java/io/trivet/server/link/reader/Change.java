package io.trivet.server.link.reader;

import io.trivet.server.link.SourcePosition;
import io.trivet.storage.change.Edit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// All that a command, transaction or script has changed within a link's scope, on all shards.
///
/// @param timeMs by its primary's clock
/// @param restart null if the change is small
public record Change(long timeMs, List<Edit> edits, @Nullable Restart restart) {

  /// How to read a change again: it is the next frame of this shard after that position.
  public record Restart(SourcePosition position, int shard) {}
}
