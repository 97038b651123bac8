package io.trivet.server.crossshard.strategy;

import io.trivet.server.command.Call;
import io.trivet.server.command.ChunkedHandler;

/// Whether a request runs every command in chunks that can. It does so after it has been refused as
/// too large, so that small values need no round to learn their size (ADR 0115).
///
/// Threads: the shard's. One per request.

final class ChunkMode {
  private boolean wouldApply;
  private boolean isOn;

  /// Whether a call that is being planned is to run in chunks.
  boolean appliesTo(Call call) {
    boolean isSupported = ChunkedHandler.isDeclaredBy(call.spec());
    wouldApply |= isSupported;
    return isSupported && isOn;
  }

  /// Returns false if that changes no plan so far.
  boolean turnOn() {
    boolean changes = wouldApply && !isOn;
    isOn |= changes;
    return changes;
  }
}
