package io.trivet.server.command.stream;

import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.storage.txn.KeyspaceTxn;

/// Guards the stream state that needs peer version 3: released entries and idempotent producers.
final class ExtendedState {
  private static final int PEER_VERSION = 3;

  private ExtendedState() {}

  /// Refuses a feature while a standby may be unable to read its effects (ADR 0028).
  static void requirePeerVersion(KeyspaceTxn txn, String feature) {
    if (txn.keyspace().hasOlderPeers()) {
      throw new CommandError(ErrorText.NEEDS_PEER_VERSION, feature, PEER_VERSION);
    }
  }
}
