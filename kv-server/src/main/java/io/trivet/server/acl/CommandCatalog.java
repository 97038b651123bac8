package io.trivet.server.acl;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The commands and categories that rules can name. Renaming a command does not change its name
/// here.
///
/// @param subcommands of each command and subcommand, by full names such as `config|get`
/// @param categories the full names in each, by its name without `@`
public record CommandCatalog(
    Map<String, List<String>> subcommands, Map<String, List<String>> categories) {
  public CommandCatalog {
    subcommands = Map.copyOf(subcommands);
    categories = Map.copyOf(categories);
  }

  /// The full names of all commands and subcommands.
  Set<String> names() {
    return subcommands.keySet();
  }

  /// @throws BadRuleException if there is no such command
  List<String> subcommandsOf(String command) throws BadRuleException {
    return known(subcommands.get(command));
  }

  /// @throws BadRuleException if there is no such category
  List<String> commandsOf(String category) throws BadRuleException {
    return known(categories.get(category));
  }

  private static List<String> known(@Nullable List<String> names) throws BadRuleException {
    if (names == null) {
      throw new BadRuleException(BadRuleException.Fault.UNKNOWN_NAME);
    }
    return names;
  }
}
