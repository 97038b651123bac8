package io.trivet.server.script;

import io.trivet.server.lua.ChunkException;
import io.trivet.server.lua.Interpreter;
import io.trivet.server.reply.CommandError;
import io.trivet.storage.value.Bytes;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The scripts that EVALSHA finds, by their SHA-1. They are in memory only: a client that is
/// answered NOSCRIPT sends the text again.
///
/// Bounded (I36): at the bound the oldest go, first of those that only EVAL has brought.
///
/// Threads: any; a look-up takes no lock.
public final class ScriptCache {
  private static final int SHA_DIGITS = 40;

  /// What a script takes of the heap beside its code, about.
  private static final int SCRIPT_BYTES = 256;

  private final Interpreters interpreters;
  private final long mostBytes;
  private final Map<String, Script> bySha = new ConcurrentHashMap<>();

  /// The same scripts, so that EVAL computes no SHA-1.
  private final Map<Bytes, Script> byText = new ConcurrentHashMap<>();

  private final LinkedHashSet<String> evaluated = new LinkedHashSet<>(); // Threads: under this lock
  private final LinkedHashSet<String> loaded = new LinkedHashSet<>(); // the same
  private long bytes; // the same
  private long evicted; // the same

  private volatile Runnable whenFlushed = () -> {};

  ScriptCache(Interpreters interpreters, long mostBytes) {
    this.interpreters = interpreters;
    this.mostBytes = mostBytes;
  }

  /// The script with a SHA-1 in either case, or null.
  public @Nullable Script find(Bytes sha) {
    if (sha.length() != SHA_DIGITS) {
      return null;
    }
    String name = Shebang.latin1(sha);
    Script known = bySha.get(name);
    return known != null ? known : bySha.get(name.toLowerCase(Locale.ROOT));
  }

  /// The script of a text that EVAL brings, which is known from now on.
  ///
  /// @throws CommandError if it does not compile
  public Script evaluated(Bytes text) {
    Script known = byText.get(text);
    return known == null ? keep(compile(Interpreter.sha1Hex(text), text), false) : known;
  }

  /// The same for SCRIPT LOAD, whose client may never send the text again.
  public Script load(Bytes text) {
    String sha = Interpreter.sha1Hex(text);
    Script known = bySha.get(sha);
    return keep(known == null ? compile(sha, text) : known, true);
  }

  private Script compile(String sha, Bytes text) {
    Script script = Script.of(sha, text);
    Interpreter interpreter = interpreters.borrow();
    try {
      interpreter.compile(script.chunk());
      return script;
    } catch (ChunkException e) {
      throw new CommandError(String.valueOf(e.getMessage()));
    } finally {
      interpreters.giveBack(interpreter);
    }
  }

  private synchronized Script keep(Script script, boolean isLoaded) {
    String sha = script.name();
    if (!bySha.containsKey(sha)) {
      while (bytes + bytes(script) > mostBytes && !bySha.isEmpty()) {
        String oldest = (evaluated.isEmpty() ? loaded : evaluated).removeFirst();
        Script removed = Objects.requireNonNull(bySha.remove(oldest));
        byText.remove(removed.text());
        bytes -= bytes(removed);
        evicted++;
      }
      bySha.put(sha, script);
      byText.put(script.text(), script);
      bytes += bytes(script);
    }
    evaluated.remove(sha);
    (loaded.remove(sha) || isLoaded ? loaded : evaluated).add(sha);
    return script;
  }

  /// Forgets all.
  public void flush() {
    synchronized (this) {
      byText.clear();
      bySha.clear();
      evaluated.clear();
      loaded.clear();
      bytes = 0;
    }
    whenFlushed.run();
  }

  /// Runs an action after each [#flush], from now on.
  public void whenFlushed(Runnable action) {
    whenFlushed = action;
  }

  /// How many were evicted at the bound since the last [#resetEvicted].
  public synchronized long evicted() {
    return evicted;
  }

  /// For CONFIG RESETSTAT.
  public synchronized void resetEvicted() {
    evicted = 0;
  }

  /// How many there are.
  public int count() {
    return bySha.size();
  }

  /// What they take of the heap, about.
  public synchronized long bytes() {
    return bytes;
  }

  private static long bytes(Script script) {
    long copies = script.kind() == Script.Kind.PLAIN ? 1 : 2; // with its first line, and without
    return SCRIPT_BYTES + copies * script.text().length();
  }
}
