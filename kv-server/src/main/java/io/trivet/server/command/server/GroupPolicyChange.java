package io.trivet.server.command.server;

import io.trivet.raft.CommitPolicy;
import io.trivet.raft.agent.PolicyOutcome;
import io.trivet.server.command.Answer;
import io.trivet.server.config.ConfigAccess;
import io.trivet.server.config.ConfigSetException;
import io.trivet.server.config.GroupMember;
import io.trivet.server.config.Setting;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.view.GroupFacts;
import io.trivet.server.view.PolicyControl;
import io.trivet.server.view.ServerAccess;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// CONFIG SET of options that are the group's, so that only its primary changes them: appendfsync,
/// write-policy, min-in-sync. If they come to another policy, the quorum decides first; this node's
/// configuration follows, as that of the other members does.
record GroupPolicyChange(ServerAccess server, PolicyControl control, CommitPolicy wanted) {
  private static final long PATIENCE_MS = 10_000;
  static final List<String> OPTIONS = List.of("appendfsync", "write-policy", "min-in-sync");

  /// The change of the group's options that settings come to; null if there is none, or only the
  /// primary's own copy is concerned. While a change is undecided, the present values are one too:
  /// they take its place.
  ///
  /// @throws ConfigSetException if the settings are refused anyway
  static @Nullable GroupPolicyChange of(
      List<Setting> settings, ConfigAccess access, ServerAccess server) throws ConfigSetException {
    PolicyControl control = server.group().policies();
    if (control == null || settings.stream().noneMatch(each -> isOfPolicy(each.name()))) {
      return null;
    }
    CommitPolicy before = server.config().policyAfter(List.of(), access);
    CommitPolicy after = server.config().policyAfter(settings, access);
    boolean isHere = server.group().role() == GroupFacts.Role.PRIMARY;
    return after.equals(before)
            && !control.isUndecided()
            && (isHere || areInForce(settings, access, server))
        ? null
        : new GroupPolicyChange(server, control, after);
  }

  /// Whether the group's options are as the settings want them.
  private static boolean areInForce(
      List<Setting> settings, ConfigAccess access, ServerAccess server) {
    return settings.stream()
        .filter(each -> isOfPolicy(each.name()))
        .allMatch(each ->
            server.config().show(List.of(each.name()), access).values().stream()
                .allMatch(each.value()::equalsIgnoreCase));
  }

  /// Whether an option is the group's.
  static boolean isOfPolicy(String option) {
    return OPTIONS.stream().anyMatch(option::equalsIgnoreCase)
        || option.matches("(?i)min-(replicas|slaves)-to-write");
  }

  /// Whether all options of a CONFIG SET are the group's. Tools for Redis also send the lag.
  static boolean areOfPolicy(List<String> options) {
    return options.stream().anyMatch(GroupPolicyChange::isOfPolicy)
        && options.stream()
            .allMatch(
                each -> isOfPolicy(each) || each.matches("(?i)min-(replicas|slaves)-max-lag"));
  }

  /// Asks for it, and sets the options when it is in force.
  void begin(List<Setting> settings, ConfigAccess access, Answer answer) {
    GroupFacts group = server.group().facts();
    if (group == null || group.role() != GroupFacts.Role.PRIMARY) {
      throw elsewhere(group);
    }
    answer.giveAfter(PATIENCE_MS, () -> Reply.error(ErrorText.POLICY_UNDECIDED));
    control.change(wanted, outcome -> answer.give(reply(outcome, settings, access)));
  }

  private Reply reply(PolicyOutcome outcome, List<Setting> settings, ConfigAccess access) {
    return switch (outcome) {
      case COMMITTED -> set(settings, access);
      case NOT_PRIMARY -> Reply.error(ErrorText.POLICY_ELSEWHERE, "");
      case TOO_FEW_COPIES -> Reply.error(ErrorText.POLICY_NEEDS_COPIES);
      case REPLACED -> Reply.error(ErrorText.POLICY_REPLACED);
      case UNDECIDED -> Reply.error(ErrorText.POLICY_UNDECIDED);
    };
  }

  private Reply set(List<Setting> settings, ConfigAccess access) {
    try {
      server.config().set(settings, access);
      return Reply.OK;
    } catch (ConfigSetException refused) {
      return Reply.error("ERR " + refused.getMessage());
    }
  }

  private static CommandError elsewhere(@Nullable GroupFacts group) {
    GroupMember primary = group == null ? null : group.primaryMember();
    return new CommandError(
        ErrorText.POLICY_ELSEWHERE, primary == null ? "" : ", " + primary.client());
  }
}
