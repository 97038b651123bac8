package io.trivet.server.execute;

import io.trivet.server.lua.ScriptHost;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.view.ServerAccess;
import io.trivet.storage.value.Bytes;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The world as the code of a library sees it while it registers its functions: a log and a limit
/// of time.
///
/// Threads: the attempt's.
final class LibraryHost implements ScriptHost {
  private final ServerAccess server;
  private final LongSupplier checkTime;
  private final Consumer<Runnable> tell;
  private final long deadlineNs;
  private final boolean allowsNewerGlobals;

  LibraryHost(
      ServerAccess server,
      LongSupplier checkTime,
      Consumer<Runnable> tell,
      long mostMs,
      boolean allowsNewerGlobals) {
    this.allowsNewerGlobals = allowsNewerGlobals;
    this.server = server;
    this.checkTime = checkTime;
    this.tell = tell;
    this.deadlineNs = server.clock().monotonicNs() + TimeUnit.MILLISECONDS.toNanos(mostMs);
  }

  @Override
  public Reply execute(List<Bytes> command, int protocol) {
    return Reply.error(ErrorText.SCRIPT_COMMAND_DENIED);
  }

  @Override
  public ScriptHost.Permission permission(List<Bytes> command) {
    return ScriptHost.Permission.DENIED;
  }

  /// Every copy must load a library alike.
  @Override
  public long randomSeed() {
    return 0;
  }

  @Override
  public double clockSeconds() {
    return server.scripts().clockSeconds();
  }

  @Override
  public boolean allowsNewerGlobals() {
    return allowsNewerGlobals;
  }

  @Override
  public void log(int level, Bytes message) {
    CommandHost.log(tell, level, message);
  }

  @Override
  public @Nullable String replicate(int targets) {
    return ErrorText.SCRIPT_COMMAND_DENIED.text();
  }

  @Override
  public @Nullable String poll() {
    long nowNs = checkTime.getAsLong();
    return nowNs - deadlineNs > 0 ? ErrorText.FUNCTION_LOAD_TIMEOUT.text() : null;
  }
}
