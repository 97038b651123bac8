package io.trivet.server.command.server;

import static io.trivet.server.command.Arguments.token;

import io.trivet.server.command.AclCategory;
import io.trivet.server.command.Answer;
import io.trivet.server.command.Call;
import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandGroup;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.Token;
import io.trivet.server.config.DurabilityOptions;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.view.Checkpoints;
import io.trivet.server.view.ServerAccess;
import io.trivet.server.view.SessionAccess;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// SAVE, BGSAVE, BGREWRITEAOF and LASTSAVE: a checkpoint at once, instead of at its time.
///
/// A checkpoint takes only what is committed. So it begins when that is true of what the client has
/// written before, as in a pipeline.
final class Save {
  private static final Reply STARTED = Reply.simple("Background saving started");
  private static final Reply REWRITE_STARTED =
      Reply.simple("Background append only file rewriting started");
  private static final Reply REWRITE_SCHEDULED =
      Reply.simple("Background append only file rewriting scheduled");

  private static final Token CANCEL = token("CANCEL");
  private static final Token SCHEDULE = token("SCHEDULE");

  static final CommandSpec SAVE =
      declaration("SAVE")
          .summary("Makes a checkpoint, and answers when it is on disk.")
          .complexity("O(N) where N is the number of keys changed since the last checkpoint")
          .flags(CommandFlag.NO_MULTI)
          .workingHandler(Save::save, (call, session) -> Reply.error(ErrorText.NOT_IN_MULTI));

  static final CommandSpec BGSAVE =
      declaration("BGSAVE")
          .summary("Begins a checkpoint.")
          .complexity("O(1)")
          .history("3.2.2", "The option `SCHEDULE`.")
          .history("8.1.0", "The option `CANCEL`.")
          .arguments(SCHEDULE, CANCEL)
          .flags(CommandFlag.ANY_SESSION)
          .deferredHandler(Save::beginSoon, Save::begin);

  static final CommandSpec BGREWRITEAOF =
      declaration("BGREWRITEAOF")
          .summary("Begins a checkpoint, behind which the log is cut.")
          .complexity("O(1)")
          .flags(CommandFlag.ANY_SESSION)
          .handler(Save::rewrite);

  static final CommandSpec LASTSAVE =
      CommandSpec.named("LASTSAVE")
          .since("1.0.0")
          .group(CommandGroup.SERVER)
          .summary("Tells when the last checkpoint was complete.")
          .complexity("O(1)")
          .flags(CommandFlag.LOADING, CommandFlag.STALE, CommandFlag.FAST, CommandFlag.ANY_SESSION)
          .categories(AclCategory.ADMIN, AclCategory.DANGEROUS)
          .hints("nondeterministic_output")
          .handler(Save::last);

  private Save() {}

  private static CommandSpec.Builder declaration(String name) {
    return CommandSpec.named(name)
        .since("1.0.0")
        .group(CommandGroup.SERVER)
        .flags(CommandFlag.NO_ASYNC_LOADING, CommandFlag.ADMIN, CommandFlag.NOSCRIPT);
  }

  private static @Nullable Reply save(Call call, SessionAccess session, Answer answer) {
    requirePersistence(session.server(), "SAVE");
    Checkpoints saves = session.checkpoints();
    requireIdle(saves);
    session.whenCommitted(() -> {
      var _ = saves.save().whenComplete((_, failure) -> answer.give(outcome(failure)));
    });
    return null;
  }

  /// Refuses what needs a WAL or a checkpoint on disk, if `persistence` is `none`.
  ///
  /// @param what its name in the error
  static void requirePersistence(ServerAccess server, String what) {
    if (DurabilityOptions.isVolatile(server.config())) {
      throw new CommandError(ErrorText.NO_PERSISTENCE, what);
    }
  }

  /// OK, or an error that tells why the work failed.
  static Reply outcome(@Nullable Throwable failure) {
    if (failure == null) {
      return Reply.OK;
    }
    Throwable cause = Objects.requireNonNullElse(failure.getCause(), failure);
    return Reply.error(
        ErrorText.SAVE_FAILED, Objects.requireNonNullElse(cause.getMessage(), cause.toString()));
  }

  private static @Nullable Reply beginSoon(Call call, SessionAccess session, Answer answer) {
    requirePersistence(session.server(), "BGSAVE");
    refuseCancel(call, session.checkpoints());
    requireIdle(session.checkpoints());
    session.whenCommitted(() -> answer.give(begun(session.checkpoints(), STARTED)));
    return null;
  }

  private static Reply begin(Call call, SessionAccess session) {
    requirePersistence(session.server(), "BGSAVE");
    Checkpoints saves = session.checkpoints();
    refuseCancel(call, saves);
    return saves.isSaving()
        ? Reply.error(ErrorText.BACKGROUND_SAVE_RUNNING)
        : begun(saves, STARTED);
  }

  /// There is no child process to kill, and an abandoned checkpoint would only be made again.
  private static void refuseCancel(Call call, Checkpoints saves) {
    if (call.has(CANCEL)) {
      ErrorText state = saves.isSaving() ? ErrorText.SAVE_GOES_ON : ErrorText.NO_BACKGROUND_SAVE;
      throw new CommandError(call.has(SCHEDULE) ? ErrorText.SYNTAX_ERROR : state);
    }
  }

  private static Reply rewrite(Call call, SessionAccess session) {
    requirePersistence(session.server(), "BGREWRITEAOF");
    Checkpoints saves = session.checkpoints();
    return begun(saves, saves.isSaving() ? REWRITE_SCHEDULED : REWRITE_STARTED);
  }

  /// Begins a checkpoint and answers `started`, unless it fails at once, as on a member without
  /// data.
  private static Reply begun(Checkpoints saves, Reply started) {
    CompletableFuture<?> save = saves.save().toCompletableFuture();
    return save.state() == Future.State.FAILED ? outcome(save.exceptionNow()) : started;
  }

  private static Reply last(Call call, SessionAccess session) {
    return Reply.integer(TimeUnit.MILLISECONDS.toSeconds(session.checkpoints().lastSaveMs()));
  }

  private static void requireIdle(Checkpoints saves) {
    if (saves.isSaving()) {
      throw new CommandError(ErrorText.BACKGROUND_SAVE_RUNNING);
    }
  }
}
