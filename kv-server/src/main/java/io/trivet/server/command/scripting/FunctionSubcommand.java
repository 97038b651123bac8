package io.trivet.server.command.scripting;

import static io.trivet.server.command.CommandFlag.NOSCRIPT;
import static io.trivet.server.command.CommandFlag.WRITE;
import static io.trivet.server.command.CommandGroup.SCRIPTING;
import static io.trivet.server.command.ShardStrategy.Plain.ANY_SHARD;
import static io.trivet.server.command.ShardStrategy.Plain.WHOLE_SHARDS;

import io.trivet.server.command.Call;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.RequestPolicy;
import io.trivet.server.command.ResponsePolicy;
import io.trivet.server.command.Routing;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;

/// What the declarations of FUNCTION's subcommands have in common.
final class FunctionSubcommand {

  private FunctionSubcommand() {}

  /// One that reads the libraries.
  static CommandSpec.Builder reading(String name) {
    return CommandSpec.named("FUNCTION|" + name)
        .since("7.0.0")
        .group(SCRIPTING)
        .complexity("O(N), N being the size of all libraries")
        .acrossShards(ANY_SHARD)
        .flags(NOSCRIPT);
  }

  /// One that changes them, in every shard.
  static CommandSpec.Builder changing(String name) {
    return reading(name)
        .acrossShards(WHOLE_SHARDS)
        .flags(WRITE)
        .hints("request_policy:all_shards", "response_policy:all_succeeded")
        .routing(Routing.of(RequestPolicy.ALL_SHARDS, ResponsePolicy.SAME));
  }

  /// What is said to too many words.
  static CommandError surplus(Call call) {
    return new CommandError(
        ErrorText.UNKNOWN_SUBCOMMAND_OR_ARITY, call.request().word(1), "FUNCTION");
  }
}
