package io.trivet.server.command.connection;

import static io.trivet.server.command.Arguments.bytes;
import static io.trivet.server.command.Arguments.oneOf;
import static io.trivet.server.command.Arguments.repeated;

import io.trivet.server.command.Call;
import io.trivet.server.command.CallWords;
import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.RequiredChoice;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.view.ReplyMode;
import io.trivet.server.view.SessionAccess;

/// CLIENT REPLY, NO-EVICT, NO-TOUCH, CAPA and IMPORT-SOURCE: how a client wants to be treated.
final class ClientTreatment {

  private enum Action {
    ON,
    OFF,
    SKIP
  }

  private enum Switch {
    ON,
    OFF
  }

  private static final RequiredChoice<Action> ACTION = oneOf("action", Action.class).required();
  private static final RequiredChoice<Switch> EVICTION = oneOf("enabled", Switch.class).required();
  private static final RequiredChoice<Switch> TOUCH = oneOf("enabled", Switch.class).required();
  private static final RequiredChoice<Switch> IMPORTING = oneOf("enabled", Switch.class).required();

  static final CommandSpec REPLY =
      Client.subcommand("REPLY", "3.2.0")
          .summary("Says whether commands are answered.")
          .complexity("O(1)")
          .arguments(ACTION)
          .handler(ClientTreatment::reply);

  static final CommandSpec NO_EVICT =
      Client.subcommand("NO-EVICT", "7.0.0")
          .summary("Says whether the connection may be closed for memory.")
          .complexity("O(1)")
          .flags(CommandFlag.ADMIN)
          .arguments(EVICTION)
          .handler(ClientTreatment::evict);

  static final CommandSpec NO_TOUCH =
      Client.subcommand("NO-TOUCH", "7.2.0")
          .summary("Says whether commands of the connection count as uses of their keys.")
          .complexity("O(1)")
          .arguments(TOUCH)
          .handler(ClientTreatment::touch);

  static final CommandSpec CAPA =
      Client.subcommand("CAPA", "8.0.0")
          .summary("Declares what the client can handle, such as REDIRECT errors.")
          .complexity("O(1)")
          .flags(CommandFlag.ALLOW_BUSY)
          .arguments(repeated("capability", bytes("capability")))
          .handler(ClientTreatment::capabilities);

  static final CommandSpec IMPORT_SOURCE =
      Client.subcommand("IMPORT-SOURCE", "8.1.0")
          .summary("Accepts only OFF: there is no import mode; use `kv import`.")
          .complexity("O(1)")
          .arguments(IMPORTING)
          .handler(ClientTreatment::importSource);

  private ClientTreatment() {}

  /// Unknown capabilities are ignored, so that newer clients can connect.
  private static Reply capabilities(Call call, SessionAccess session) {
    CallWords words = call.words();
    while (words.left() > 0) {
      if (words.take("REDIRECT")) {
        session.traits().followRedirects();
      } else if (words.take("TOPOLOGY")) {
        session.traits().requestTopology();
      } else {
        var _ = words.take();
      }
    }
    return Reply.OK;
  }

  private static Reply importSource(Call call, SessionAccess session) {
    if (call.get(IMPORTING) == Switch.ON) {
      throw new CommandError(ErrorText.NO_IMPORT_MODE);
    }
    return Reply.OK;
  }

  private static Reply reply(Call call, SessionAccess session) {
    return switch (call.get(ACTION)) {
      case ON -> {
        session.traits().replyMode(ReplyMode.ON);
        yield Reply.OK;
      }
      case OFF -> {
        session.traits().replyMode(ReplyMode.OFF);
        yield Reply.NONE;
      }
      case SKIP -> {
        if (session.traits().replyMode() != ReplyMode.OFF) {
          session.traits().replyMode(ReplyMode.SKIP_NEXT);
        }
        yield Reply.NONE;
      }
    };
  }

  private static Reply evict(Call call, SessionAccess session) {
    session.traits().keptFromEviction(call.get(EVICTION) == Switch.ON);
    return Reply.OK;
  }

  private static Reply touch(Call call, SessionAccess session) {
    session.traits().leavesAccessClock(call.get(TOUCH) == Switch.ON);
    return Reply.OK;
  }
}
