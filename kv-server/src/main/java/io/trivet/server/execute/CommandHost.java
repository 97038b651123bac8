package io.trivet.server.execute;

import io.trivet.server.command.CallingScript;
import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.Permissions;
import io.trivet.server.lua.Interpreter;
import io.trivet.server.lua.Outcome;
import io.trivet.server.lua.ScriptHost;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import io.trivet.server.script.RunningScript;
import io.trivet.server.session.Session;
import io.trivet.storage.memory.RequestMeter;
import io.trivet.storage.value.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// The world as one run of a script sees it: its commands are executed in its transaction, for the
/// session that has called it.
///
/// Threads: the script's.
final class CommandHost implements ScriptHost, CallingScript {
  private static final Logger LOG = LoggerFactory.getLogger("io.trivet.script");

  /// By the levels of `redis.log`.
  private static final List<Level> LEVELS =
      List.of(Level.TRACE, Level.DEBUG, Level.INFO, Level.WARN);

  private static final int MOST_LOGGED_BYTES = 1024;
  private static final long NOT_ASKED = Long.MIN_VALUE;

  private final ScriptContext context;
  private final RunningScript running;
  private final ScriptRules rules;

  /// The last error of a command. If the script ends with it, it counts as the reply, and once.
  private Reply uncounted = Reply.NONE;

  private long wallUs = NOT_ASKED;
  private LongSupplier luaBytes = () -> 0;

  CommandHost(ScriptContext context, RunningScript running, ScriptRules rules) {
    this.context = context;
    this.running = running;
    this.rules = rules;
  }

  /// Charges the growth of this interpreter to the request.
  void meter(Interpreter interpreter) {
    long before = interpreter.memoryBytes();
    luaBytes = () -> interpreter.memoryBytes() - before;
  }

  @Override
  public Reply execute(List<Bytes> command, int protocol) {
    long nowNs = context.checkTime();
    RequestMeter.lua(luaBytes.getAsLong());
    Reply reply = execute(Request.of(command), nowNs);
    if (reply instanceof Reply.Failure) {
      context.countError(uncounted);
      uncounted = reply;
    }
    return reply;
  }

  private Reply execute(Request request, long nowNs) {
    CommandSpec spec = context.services().commands().find(request);
    if (spec == null) {
      return Reply.error(ErrorText.SCRIPT_UNKNOWN_COMMAND);
    }
    CommandError refusal = rules.refusal(spec, request);
    if (refusal != null) {
      context.tell(() -> context.services().observer().rejected(spec));
      return refusal.reply();
    }
    if (spec.has(CommandFlag.WRITE) && !running.write()) {
      return Reply.error(ErrorText.SCRIPT_KILLED);
    }
    return context.executeCalled(spec, request, this, nowNs);
  }

  @Override
  public long wallUs() {
    if (wallUs == NOT_ASKED) {
      wallUs = context.timeUs();
    }
    return wallUs;
  }

  @Override
  public ScriptHost.Permission permission(List<Bytes> command) {
    Request request = Request.of(command);
    CommandSpec spec = context.services().commands().find(request);
    if (spec == null) {
      return ScriptHost.Permission.UNKNOWN_COMMAND;
    }
    Session session = context.session();
    return Permissions.allows(spec, request, session.databaseIndex(), session.user())
        ? ScriptHost.Permission.GRANTED
        : ScriptHost.Permission.DENIED;
  }

  @Override
  public long randomSeed() {
    return context.randomSeed();
  }

  @Override
  public double clockSeconds() {
    return context.session().server().scripts().clockSeconds();
  }

  @Override
  public void log(int level, Bytes message) {
    log(context::tell, level, message);
  }

  /// Writes the beginning of a script's message into the server's log, as one line.
  static void log(Consumer<Runnable> tell, int level, Bytes message) {
    if (LOG.isEnabledForLevel(LEVELS.get(level))) {
      int length = Math.min(message.length(), MOST_LOGGED_BYTES);
      String line =
          new String(message.array(), 0, length, StandardCharsets.UTF_8)
              .replaceAll("\\p{Cntrl}", " ");
      tell.accept(() -> LOG.atLevel(LEVELS.get(level)).log("script says message={}", line));
    }
  }

  /// All effects are logged and replicated whatever it asks for: copies are equal (I16).
  @Override
  public @Nullable String replicate(int targets) {
    return null;
  }

  @Override
  public @Nullable String poll() {
    context.checkTime();
    RequestMeter.lua(luaBytes.getAsLong());
    return running.isKilled() || context.isKilled() ? ErrorText.SCRIPT_KILLED.text() : null;
  }

  /// The script has ended so.
  void end(Outcome outcome) {
    if (!outcome.isCommandError()) {
      context.countError(uncounted);
    }
  }
}
