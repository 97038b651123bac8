package io.trivet.server.command.server;

import static io.trivet.server.command.Arguments.bytes;

import io.trivet.server.command.Argument;
import io.trivet.server.command.BytesArg;
import io.trivet.server.command.Call;
import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandGroup;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.Help;
import io.trivet.server.config.DirectiveText;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.storage.disk.FileFailure;
import io.trivet.storage.gc.ReferenceList;
import io.trivet.storage.pack.PackId;
import io.trivet.storage.tier.CopyTier;
import io.trivet.storage.tier.LostKey;
import io.trivet.storage.tier.Tier;
import io.trivet.storage.tier.TierClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Stream;

/// TIER: what `kv tier` asks each node.
final class TierCommand {
  private static final int PACKS_PER_REPLY = 10_000;
  private static final BytesArg AFTER = bytes("after");

  static final CommandSpec SPEC =
      CommandSpec.named("TIER")
          .since("7.2.0")
          .group(CommandGroup.SERVER)
          .summary("The requests of kv tier.")
          .complexity("Depends on the subcommand.")
          .subcommands(
              subcommand(
                  "CHECK",
                  "Looks for missing packs in the background.",
                  _ ->
                      tier -> {
                        tier.requestRound();
                        return Reply.OK;
                      }),
              subcommand(
                  "DISCARD",
                  "Deletes the next deferred keys that a primary on this node has lost.",
                  _ -> tier -> lostKeys(tier, true)),
              Help.of("TIER", "7.2.0", CommandGroup.SERVER),
              subcommand(
                  "HOLDERS",
                  "Names the reference lists of the checkpoints on this node.",
                  _ -> tier -> texts(tier.localLists().stream())),
              subcommand(
                  "LISTS",
                  "Describes the current reference lists in the store.",
                  _ -> TierCommand::lists),
              subcommand(
                  "LOST",
                  "Lists the deferred keys, and whether they need a missing or corrupt pack.",
                  _ -> tier -> lostKeys(tier, false)),
              subcommand(
                  "PACKS",
                  "Lists the next packs that this node uses.",
                  call -> packs(call.get(AFTER).toString()),
                  AFTER))
          .container();

  /// Work that may wait for the store.
  @FunctionalInterface
  interface Work {
    Reply run(Tier tier) throws IOException;
  }

  private TierCommand() {}

  private static CommandSpec subcommand(
      String name, String summary, Function<Call, Work> work, Argument... arguments) {
    return inBackground(
        CommandSpec.named("TIER|" + name)
            .since("7.2.0")
            .group(CommandGroup.SERVER)
            .summary(summary)
            .complexity("O(N) where N is the number of packs or deferred keys")
            .flags(CommandFlag.ADMIN, CommandFlag.NOSCRIPT, CommandFlag.STALE, CommandFlag.NO_MULTI)
            .arguments(arguments),
        work);
  }

  /// Completes a command whose client waits for such work.
  static CommandSpec inBackground(CommandSpec.Builder command, Function<Call, Work> parse) {
    return command.deferredHandler(
        (call, session, answer) -> {
          Tier tier = session.server().tier();
          if (tier == null) {
            throw new CommandError(ErrorText.TIER_OFF);
          }
          Work work = parse.apply(call);
          return tier.tryExecute(() -> answer.give(outcome(work, tier)))
              ? null
              : Reply.error(ErrorText.TIER_FAILED, "too many requests wait for the object store");
        },
        (_, _) -> Reply.error(ErrorText.NOT_IN_MULTI));
  }

  private static Reply outcome(Work work, Tier tier) {
    try {
      return work.run(tier);
    } catch (IOException e) {
      return Reply.error(ErrorText.TIER_FAILED, FileFailure.text(e));
    }
  }

  /// Name, node, shard and number of packs, separated by spaces.
  private static Reply lists(Tier tier) throws IOException {
    return texts(
        ReferenceList.current(tier.lists().all()).stream()
            .map(list ->
                "%s %s %d %d"
                    .formatted(
                        list.name(),
                        list.holdings().node(),
                        list.holdings().shard(),
                        list.holdings().packs().size())));
  }

  /// State, shard, database and quoted key, separated by spaces.
  private static Reply lostKeys(Tier tier, boolean deletes) throws IOException {
    List<LostKey> found = new ArrayList<>();
    for (CopyTier copy : tier.copies()) {
      found.addAll(copy.lostKeys(deletes));
      if (found.stream().anyMatch(LostKey::isDeleted)) {
        break; // a failure of the next copy would hide their names
      }
    }
    return texts(
        found.stream()
            .map(key ->
                "%s %d %d %s"
                    .formatted(
                        key.state(),
                        key.shard(),
                        key.database(),
                        DirectiveText.quoted(key.key().toString()))));
  }

  private static Work packs(String after) {
    return tier ->
        texts(
            tier.copies().stream()
                .flatMap(copy -> copy.packs().stream())
                .map(PackId::toString)
                .filter(name -> name.compareTo(after) > 0)
                .sorted()
                .distinct()
                .limit(PACKS_PER_REPLY));
  }

  private static Reply texts(Stream<String> texts) {
    return Reply.array(texts.<Reply>map(Reply::bulk).toList());
  }

  /// Adds the fields of INFO.
  static void describe(InfoText text, Tier tier) {
    TierClient client = tier.client();
    text.field("trivet_tier_to", client.place());
    text.field("trivet_tier_local_bytes", tier.total(CopyTier::localBytes));
    text.field("trivet_tier_local_limit_bytes", tier.options().localBytes());
    text.field("trivet_tier_remote_bytes", tier.total(CopyTier::remoteBytes));
    text.field("trivet_tier_garbage_bytes", tier.total(CopyTier::garbageBytes));
    text.field("trivet_tier_missing_packs", tier.total(CopyTier::missingPacks));
    text.field("trivet_tier_deferred_keys", tier.total(CopyTier::deferredKeys));
    for (TierClient.Request kind : TierClient.Request.values()) {
      text.field(
          "trivet_tier_" + kind.name().toLowerCase(Locale.ROOT) + "_requests",
          client.requests(kind));
    }
    text.field("trivet_tier_errors", client.errors());
    text.field("trivet_tier_mean_read_usec", client.readNs() / Math.max(1, client.reads()) / 1_000);
    text.field("trivet_tier_problem", tier.problem().replaceAll("\\s+", " "));
    text.field("trivet_tier_last_error", client.lastError().replaceAll("\\s+", " "));
  }
}
