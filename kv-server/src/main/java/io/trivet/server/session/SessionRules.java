package io.trivet.server.session;

import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.FlowHandler;
import io.trivet.server.command.Permissions;
import io.trivet.server.config.Config;
import io.trivet.server.config.NetworkOptions;
import io.trivet.server.config.Option;
import io.trivet.server.config.Permission;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.resp.Request;
import io.trivet.server.resp.RespEncoder;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// What a session may do in the state it is in.
final class SessionRules {
  private SessionRules() {}

  /// Why a command is refused wherever it would be executed, or null.
  static @Nullable CommandError refusal(CommandSpec spec, Request request, Session session) {
    if (spec.has(CommandFlag.PROTECTED)
        && session.entrance() != Entrance.PEER
        && !isPermitted(spec, session)) {
      return protectedCommand(spec);
    }
    if (!session.isAuthenticated()
        && !spec.has(CommandFlag.NO_AUTH)
        && !(spec.has(CommandFlag.SENTINEL) && session.isSentinelClient())) {
      return new CommandError(ErrorText.NO_AUTH);
    }
    if (session.inTransaction() && spec.has(CommandFlag.NO_MULTI)) {
      return new CommandError(ErrorText.NOT_IN_MULTI);
    }
    CommandError denied =
        session.isAuthenticated() ? Permissions.refusal(spec, request, session) : null;
    if (denied != null) {
      return denied;
    }
    if (session.protocol() == RespEncoder.RESP2
        && session.subscriptions().isAny()
        && !spec.has(CommandFlag.WHILE_SUBSCRIBED)) {
      return new CommandError(ErrorText.SUBSCRIBED_CONTEXT, spec.name());
    }
    if (session.isMonitor() && usesKeys(spec)) {
      return new CommandError(ErrorText.MONITOR_KEYSPACE);
    }
    return null;
  }

  /// Why a client may not connect, or null.
  static @Nullable CommandError admission(Session session, ClientLink link) {
    if (session.entrance() == Entrance.PEER) {
      return null;
    }
    Config config = session.server().config();
    if (link.lacksDescriptors()
        || session.server().clients().count() > config.get(NetworkOptions.MAX_CLIENTS)) {
      return new CommandError(ErrorText.MAX_CLIENTS);
    }
    boolean isOpen = !session.server().access().isLoginRequired();
    if (isOpen && config.get(NetworkOptions.PROTECTED_MODE) && !session.isLocal()) {
      return new CommandError(ErrorText.PROTECTED_MODE);
    }
    return null;
  }

  /// Whether a command writes: by itself, or by what it executes.
  static boolean writes(CommandSpec spec, Transaction transaction) {
    return spec.handler() == FlowHandler.EXEC
        ? transaction.queued().stream().anyMatch(queued -> queued.spec().has(CommandFlag.WRITE))
        : spec.has(CommandFlag.WRITE);
  }

  /// Whether a command needs memory: by itself, or by what it executes.
  static boolean needsMemory(CommandSpec spec, Session session) {
    return spec.has(CommandFlag.DENY_OOM)
        || (spec.handler() == FlowHandler.EXEC
            && session.transaction().queued().stream()
                .anyMatch(queued -> queued.spec().has(CommandFlag.DENY_OOM)));
  }

  private static boolean isPermitted(CommandSpec spec, Session session) {
    Option<Permission> option = spec.permission();
    Permission permission = option == null ? Permission.NO : session.server().config().get(option);
    return switch (permission) {
      case YES -> true;
      case LOCAL -> session.isLocal();
      case NO -> false;
    };
  }

  /// Redis has such an option for each container whose commands are protected.
  private static CommandError protectedCommand(CommandSpec spec) {
    String container = spec.firstWord();
    return new CommandError(
        ErrorText.PROTECTED_COMMAND,
        container.toUpperCase(Locale.ROOT),
        "enable-" + container + "-command");
  }

  private static boolean usesKeys(CommandSpec spec) {
    return spec.has(CommandFlag.WRITE)
        || spec.has(CommandFlag.READONLY)
        || spec.has(CommandFlag.MAY_REPLICATE);
  }
}
