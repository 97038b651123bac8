package io.trivet.storage.repository;

import io.trivet.storage.pack.PackId;
import io.trivet.storage.pack.PackSource;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Reads packs through a node, so that a tool needs no access to the object store.
final class LivePacks implements PackSource {
  private static final int PIECE_BYTES = 1 << 20;

  private final LiveShard.Connection origin;
  private LiveShard.@Nullable Connection own;

  LivePacks(LiveShard.Connection origin) {
    this.origin = origin;
  }

  @Override
  public synchronized byte[] read(PackId pack, int offset, int length) throws IOException {
    if (own != null) {
      try {
        return read(own, pack, offset, length);
      } catch (IOException _) {
        disconnect(); // the node may have closed it while it was idle
      }
    }
    own = origin.another();
    try {
      return read(own, pack, offset, length);
    } catch (IOException e) {
      disconnect();
      throw e;
    }
  }

  /// Fewer bytes at the end of the pack, and none if it is missing.
  static byte[] read(LiveShard.Connection node, PackId pack, int offset, int length)
      throws IOException {
    ByteArrayOutputStream all = new ByteArrayOutputStream(length);
    for (int at = 0; at < length && at == all.size(); at += PIECE_BYTES) {
      node.send(
          "BACKUP",
          "PACK",
          pack.toString(),
          Integer.toString(offset + at),
          Integer.toString(Math.min(PIECE_BYTES, length - at)));
      all.write(node.receive().getFirst().array());
    }
    return all.toByteArray();
  }

  @Override
  public synchronized void disconnect() throws IOException {
    try (LiveShard.Connection _ = own) {
      own = null;
    }
  }
}
