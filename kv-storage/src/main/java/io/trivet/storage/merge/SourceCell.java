package io.trivet.storage.merge;

import io.trivet.storage.value.ChunkCell;

/// A cell, and the index of the source that it comes from.

public record SourceCell(int source, ChunkCell cell) {}
