package io.trivet.server.lua;

import io.trivet.server.reply.Reply;
import io.trivet.storage.value.Bytes;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Runs scripts and functions. It costs nothing, and Lua's library is not loaded, until it is given
/// the first of them.
///
/// It compiles a [Chunk] when it first meets it and keeps a bounded number of them, so nobody has
/// to tell it of a script that is gone. So the local variables of a library last for a while only,
/// and each interpreter has its own.
///
/// Threads: one at a time, with the JVM's usual stack of 1 MiB or more; [#memoryBytes] any.
public final class Interpreter implements AutoCloseable {

  /// Lua's libraries and the sandbox take a part of it.
  private static final long LEAST_LIMIT_BYTES = 1 << 20;

  /// Finding the algorithm takes longer than a short script's digest.
  private static final ThreadLocal<MessageDigest> SHA_1 =
      ThreadLocal.withInitial(Interpreter::newSha1);

  private final long memoryLimitBytes;
  private volatile @Nullable Engine engine;

  /// An interpreter whose scripts fail when it would hold more than `memoryLimitBytes`, garbage
  /// included, which may be as much as what is in use. The limit is at least 1 MiB and at most 2
  /// GiB.
  public Interpreter(long memoryLimitBytes) {
    this.memoryLimitBytes = Math.max(memoryLimitBytes, LEAST_LIMIT_BYTES);
  }

  /// The SHA-1 of `text` in 40 lower-case digits: the name of a script.
  public static String sha1Hex(Bytes text) {
    return HexFormat.of().formatHex(SHA_1.get().digest(text.array()));
  }

  private static MessageDigest newSha1() {
    try {
      return MessageDigest.getInstance("SHA-1");
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("every JDK has SHA-1", e);
    }
  }

  /// Checks that `script` compiles, and keeps the result.
  public void compile(Chunk script) throws ChunkException {
    try {
      engine().script(script);
    } finally {
      dropIfSpent();
    }
  }

  /// Runs a script of EVAL. One that does not compile ends with that error. Whatever `host` throws
  /// is thrown here.
  ///
  /// @param sha what error replies call the script
  public Outcome run(
      Chunk script, String sha, List<Bytes> keys, List<Bytes> arguments, ScriptHost host) {
    try {
      Engine current = engine();
      return current.run(current.script(script), sha, keys, arguments, new Run(host));
    } catch (ChunkException e) {
      return refused(e);
    } finally {
      dropIfSpent();
    }
  }

  /// Runs the code of a library, unless this interpreter has it, and tells what it has registered,
  /// in that order; that may be nothing. Of `host` only `log` and `poll` are called.
  public List<RegisteredFunction> load(Chunk library, ScriptHost host) throws ChunkException {
    try {
      return engine().library(library, host).functions();
    } finally {
      dropIfSpent();
    }
  }

  /// Calls the function of `library` that was registered as `name`, exactly so spelled; the library
  /// is loaded first if this interpreter does not have it. Whatever `host` throws is thrown here.
  public Outcome call(
      Chunk library, String name, List<Bytes> keys, List<Bytes> arguments, ScriptHost host) {
    try {
      Engine current = engine();
      return current.call(current.library(library, host), name, keys, arguments, new Run(host));
    } catch (ChunkException e) {
      return refused(e);
    } finally {
      dropIfSpent();
    }
  }

  private Engine engine() throws ChunkException {
    Engine current = engine;
    if (current == null) {
      if (LibraryFile.find().isEmpty()) {
        throw new ChunkException("ERR Scripts need " + LibraryFile.NAME + " in java.library.path");
      }
      current = new Engine(memoryLimitBytes);
      engine = current;
    }
    return current;
  }

  private static Outcome refused(ChunkException cause) {
    return new Outcome(Reply.error(String.valueOf(cause.getMessage())), false);
  }

  private void dropIfSpent() {
    Engine current = engine;
    if (current != null && current.isSpent()) {
      forgetAll();
    }
  }

  /// Drops all that was compiled and gives its memory back.
  public void forgetAll() {
    Engine current = engine;
    engine = null;
    if (current != null) {
      current.close();
    }
  }

  /// The native memory in use.
  public long memoryBytes() {
    Engine current = engine;
    return current == null ? 0 : current.memoryBytes();
  }

  /// Gives all memory back.
  @Override
  public void close() {
    forgetAll();
  }
}
