package io.trivet.server.crossshard.step;

import io.trivet.storage.value.Bytes;

/// The operations of a command that runs in chunks (ADR 0115). Home reads the sources, and writes
/// them to the one shard that builds the result. A branch builds one result at a time.
///
/// Chunks are encoded `ValueChunk`s, and are the detail of a result.

public sealed interface ChunkOperation {

  /// Accesses the command's sources on this shard, and replies with a [SourceInfo] for each.
  record Describe(Operation.Run command) implements ChunkOperation {}

  /// Gives the first chunk of the cells `[from, to)`, and replies with its end.
  record Read(int database, Bytes key, long from, long to, int chunkBytes)
      implements ChunkOperation {}

  /// Gives those members of a chunk that the key has too.
  record Probe(int database, Bytes key, Bytes chunk) implements ChunkOperation {}

  /// Starts the command's result.
  record Begin(Operation.Run command, int chunkBytes) implements ChunkOperation {}

  /// Adds a chunk of the source with this index.
  record Write(int source, Bytes chunk) implements ChunkOperation {}

  /// Combines the next part of the sources. It replies with the result's size, or with -1 while
  /// more is left, and gives any members that are for the client.
  record Merge() implements ChunkOperation {}

  /// Adds the command's changes of this shard's keys to the draft, with their events.
  ///
  /// @param expiresAtMs of the target
  record Finish(Operation.Run command, long expiresAtMs) implements ChunkOperation {}
}
