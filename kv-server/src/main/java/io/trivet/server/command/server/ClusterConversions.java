package io.trivet.server.command.server;

import static io.trivet.server.command.Arguments.bytes;

import io.trivet.raft.NodeId;
import io.trivet.server.command.Answer;
import io.trivet.server.command.BytesArg;
import io.trivet.server.command.Call;
import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandGroup;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.view.ConversionControl;
import io.trivet.server.view.SessionAccess;
import io.trivet.storage.disk.FileFailure;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// CLUSTER CONVERSION, PREPARE-CONVERSION and CANCEL-CONVERSION, which Redis does not have: with
/// them `kv cluster create --from` turns a single node or a standalone group into a cluster. All
/// wait for the disk, so they run in the background.
final class ClusterConversions {
  private static final BytesArg NODE_ID = bytes("node-id");
  private static final BytesArg MAP = bytes("map");

  static final CommandSpec DESCRIBE =
      subcommand("CONVERSION", "Describes this node for `kv cluster create --from`.")
          .hints("nondeterministic_output")
          .arguments(NODE_ID)
          .workingHandler(
              ClusterConversions::describe, (call, session) -> Reply.error(ErrorText.NOT_IN_MULTI));

  static final CommandSpec PREPARE =
      subcommand("PREPARE-CONVERSION", "Has the next start as a cluster node keep the data.")
          .arguments(MAP)
          .secrets((_, word) -> word > 1)
          .workingHandler(
              ClusterConversions::prepare, (call, session) -> Reply.error(ErrorText.NOT_IN_MULTI));

  static final CommandSpec CANCEL =
      subcommand("CANCEL-CONVERSION", "Cancels a prepared conversion into a cluster.")
          .workingHandler(
              ClusterConversions::cancel, (call, session) -> Reply.error(ErrorText.NOT_IN_MULTI));

  @FunctionalInterface
  private interface Work {
    Reply on(ConversionControl conversions) throws IOException;
  }

  private ClusterConversions() {}

  private static CommandSpec.Builder subcommand(String name, String summary) {
    return CommandSpec.named("CLUSTER|" + name)
        .since("7.2.0")
        .group(CommandGroup.CLUSTER)
        .complexity("O(1)")
        .summary(summary)
        .flags(CommandFlag.STALE, CommandFlag.ADMIN, CommandFlag.LOADING);
  }

  private static @Nullable Reply describe(Call call, SessionAccess session, Answer answer) {
    NodeId id = nodeId(text(call, NODE_ID));
    List<String> fields = new ArrayList<>(List.of("run-id", session.server().facts().runId()));
    return inBackground(
        session,
        answer,
        conversions -> {
          fields.addAll(conversions.describe(id));
          return Reply.array(fields.stream().<Reply>map(Reply::bulk).toList());
        });
  }

  private static NodeId nodeId(String text) {
    try {
      return new NodeId(text);
    } catch (IllegalArgumentException _) {
      throw new CommandError(ErrorText.SYNTAX_ERROR);
    }
  }

  private static @Nullable Reply prepare(Call call, SessionAccess session, Answer answer) {
    String map = text(call, MAP);
    return inBackground(
        session,
        answer,
        conversions -> {
          conversions.prepare(map);
          return Reply.OK;
        });
  }

  private static @Nullable Reply cancel(Call call, SessionAccess session, Answer answer) {
    return inBackground(
        session,
        answer,
        conversions -> {
          conversions.cancel();
          return Reply.OK;
        });
  }

  private static String text(Call call, BytesArg argument) {
    return new String(call.get(argument).array(), StandardCharsets.UTF_8);
  }

  private static @Nullable Reply inBackground(SessionAccess session, Answer answer, Work work) {
    ConversionControl conversions = session.server().conversions();
    session.server().background().execute(() -> answer.give(outcome(work, conversions)));
    return null;
  }

  private static Reply outcome(Work work, ConversionControl conversions) {
    try {
      return work.on(conversions);
    } catch (IOException e) {
      return Reply.error(ErrorText.CONVERSION_REFUSED, FileFailure.text(e));
    }
  }
}
