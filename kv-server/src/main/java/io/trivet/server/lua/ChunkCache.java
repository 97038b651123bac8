package io.trivet.server.lua;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/// What a Lua state has made of chunks. At its bounds the least recently used is dropped.
///
/// Threads: the interpreter's.
final class ChunkCache {
  private static final int MOST_CHUNKS = 2048;

  private final SequencedMap<Chunk, Compiled> all = new LinkedHashMap<>(16, 0.75f, true);
  private final LuaStack lua;
  private final long mostSourceBytes;
  private long sourceBytes;

  /// A script's function; or the table of a library's callbacks, and what was said of them.
  ///
  /// @param reference see [LuaStack#keep]
  /// @param callbacks by the name of a function
  record Compiled(
      int reference, List<RegisteredFunction> functions, Map<String, LibraryFunction> callbacks) {}

  /// A function of a library, and what it does with its [Parameters].
  ///
  /// @param number where the table of callbacks has it
  record LibraryFunction(int number, boolean onlyReadsKeys, boolean onlyReadsArguments) {}

  ChunkCache(LuaStack lua, long mostSourceBytes) {
    this.lua = lua;
    this.mostSourceBytes = mostSourceBytes;
  }

  @Nullable Compiled get(Chunk chunk) {
    return all.get(chunk);
  }

  /// Takes `compiled` over, for a chunk that is not here.
  Compiled add(Chunk chunk, Compiled compiled) {
    sourceBytes += chunk.source().length();
    while (!all.isEmpty() && (all.size() >= MOST_CHUNKS || sourceBytes > mostSourceBytes)) {
      Map.Entry<Chunk, Compiled> oldest = all.pollFirstEntry();
      sourceBytes -= oldest.getKey().source().length();
      lua.release(oldest.getValue().reference());
    }
    all.put(chunk, compiled);
    return compiled;
  }
}
