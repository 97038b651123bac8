package io.trivet.server.view;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Receives the shards that `kv cluster restore` uploads (ADR 0160). Every method may wait for the
/// disk, and throws unless the node is empty and has no map.
///
/// Threads: any that may block.
public interface RestoreControl {

  /// The committed shards of a restore; null if that restore has not begun on this node.
  @Nullable List<Integer> status(String id) throws IOException;

  /// Discards all uploads except the committed shards of this restore.
  ///
  /// @return a token that is valid until the next call or a restart
  String begin(String id) throws IOException;

  /// Appends a chunk of at most 1 MiB to a file.
  ///
  /// @param file relative to the shard's directory
  /// @param offset must be the file's size so far
  void write(String token, int shard, String file, long offset, byte[] chunk) throws IOException;

  /// Marks a shard as complete. Durable on return.
  void commit(String token, int shard) throws IOException;
}
