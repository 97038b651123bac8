package io.trivet.server.command;

import io.trivet.server.config.Option;
import io.trivet.server.config.Permission;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.resp.Request;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/// What a command declares. [CommandSpec] derives the rest.
record Declaration(
    String name,
    String since,
    CommandGroup group,
    String summary,
    String complexity,
    Set<CommandFlag> flags,
    Set<AclCategory> addedCategories,
    boolean isInGroupCategory,
    List<Argument> arguments,
    List<CommandSpec> subcommands,
    List<String> hints,
    List<CommandSpec.Change> history,
    CommandSpec.@Nullable Deprecation deprecation,
    ErrorText surplusError,
    boolean namesSurplusWord,
    boolean takesOptionsOnce,
    boolean hasFreeWords,
    @Nullable Function<CallWords, CommandError> mistake,
    @Nullable Int64Arg database,
    List<Int64Arg> exchanged,
    @Nullable ClusterLimit clusterLimit,
    @Nullable Routing routing,
    @Nullable ShardStrategy strategy,
    Secrets secrets,
    @Nullable ToIntFunction<Request> variableFlags,
    @Nullable Function<Call, @Nullable CommandError> unnamedKeys,
    @Nullable Option<Permission> permission) {

  Declaration withSubcommands(List<CommandSpec> others) {
    return new Declaration(
        name,
        since,
        group,
        summary,
        complexity,
        flags,
        addedCategories,
        isInGroupCategory,
        arguments,
        others,
        hints,
        history,
        deprecation,
        surplusError,
        namesSurplusWord,
        takesOptionsOnce,
        hasFreeWords,
        mistake,
        database,
        exchanged,
        clusterLimit,
        routing,
        strategy,
        secrets,
        variableFlags,
        unnamedKeys,
        permission);
  }

  Set<CommandFlag> derivedFlags(boolean areKeysMovable) {
    EnumSet<CommandFlag> all = EnumSet.noneOf(CommandFlag.class);
    all.addAll(flags);
    if (areKeysMovable) {
      all.add(CommandFlag.MOVABLE_KEYS);
    }
    return all;
  }

  Set<AclCategory> derivedCategories(boolean isContainer) {
    AclCategory ofGroup = isInGroupCategory && !isContainer ? group.category() : null;
    return AclCategories.of(flags, ofGroup, addedCategories);
  }
}
