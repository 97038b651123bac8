package io.trivet.server.execute;

import io.trivet.raft.PeerVersions;
import io.trivet.server.lua.Chunk;
import io.trivet.server.lua.ChunkException;
import io.trivet.server.lua.Interpreter;
import io.trivet.server.lua.RegisteredFunction;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.script.Catalog;
import io.trivet.server.script.Interpreters;
import io.trivet.server.script.Library;
import io.trivet.server.view.ServerAccess;
import io.trivet.storage.txn.Libraries;
import io.trivet.storage.value.Bytes;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;

/// Runs the code of function libraries, which registers their functions.
///
/// Threads: the transaction's.
public final class LibraryLoader {
  /// For which the code of a new library may run, as in Redis.
  private static final long LOAD_MS = 500;

  /// The same for one that is stored: it has been quick enough once, perhaps on a better day.
  private static final long RELOAD_MS = 20 * LOAD_MS;

  private static final Pattern NEWER_GLOBAL = Pattern.compile("global variable '(server|os)'");

  private final ServerAccess server;
  private final LongSupplier checkTime;
  private final Consumer<Runnable> tell;

  /// @param checkTime returns the monotonic time, or throws to roll the transaction back
  /// @param tell runs an action once the transaction is not expected to be repeated
  public LibraryLoader(ServerAccess server, LongSupplier checkTime, Consumer<Runnable> tell) {
    this.server = server;
    this.checkTime = checkTime;
    this.tell = tell;
  }

  /// The functions of the stored libraries.
  public Catalog catalog(Libraries stored) {
    return server.scripts().functions().current(stored, code -> register(code, RELOAD_MS, true));
  }

  /// See [ScriptScope#load].
  public Library load(Bytes text) {
    boolean isUpgraded = server.group().peerVersion() >= PeerVersions.WITH_RECOVERY;
    return Library.of(text, code -> register(code, LOAD_MS, isUpgraded));
  }

  private List<RegisteredFunction> register(Chunk code, long mostMs, boolean allowsNewerGlobals) {
    Interpreters interpreters = server.scripts().interpreters();
    Interpreter interpreter = interpreters.borrow();
    try {
      return interpreter.load(
          code, new LibraryHost(server, checkTime, tell, mostMs, allowsNewerGlobals));
    } catch (ChunkException e) {
      String error = String.valueOf(e.getMessage());
      throw !allowsNewerGlobals && NEWER_GLOBAL.matcher(error).find()
          ? new CommandError(ErrorText.LIBRARY_NEEDS_UPGRADE)
          : new CommandError(error);
    } finally {
      interpreters.giveBack(interpreter);
    }
  }
}
