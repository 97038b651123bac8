package io.trivet.server.command;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.config.Rewrite;
import io.trivet.server.node.AllCommands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The command table against what Redis 7.2 says of its own, and docs/reference/commands.md against
/// the table. With `-Drewrite` the page's list is made anew.
final class CommandReferenceTest {
  private static final Path PAGE =
      Path.of("").toAbsolutePath().getParent().resolve("docs/reference/commands.md");
  private static final Path FACTS = Path.of("src/test/resources/redis-7.2/commands.txt");
  private static final String HEADING = "## All commands\n";

  /// Redis's own replication, for which the page says what to use.
  private static final Set<String> ABSENT = Set.of("psync");

  /// Those that differ for the reason that [FamilyFactsTest] gives, or as in Redis 7.4.
  private static final Set<String> DIFFERENT = Set.of("config|rewrite", "script|debug", "waitaof");

  private final CommandTable table = CommandTable.of(AllCommands.declared());

  @Test
  void everyCommandOfRedisHasItsArityKeysFlagsAndCategories() throws IOException {
    List<String> different = new ArrayList<>();
    for (String line : Files.readAllLines(FACTS).stream().skip(1).toList()) {
      String name = line.split(" ")[1];
      CommandSpec spec = table.find(name);
      String ours = spec == null ? "absent" : facts(spec);
      if (ours.equals(ABSENT.contains(name) ? "absent" : line) == DIFFERENT.contains(name)) {
        different.add("%nredis %s%nours  %s".formatted(line, ours));
      }
    }
    assertThat(different).isEmpty();
  }

  @Test
  void thePageListsTheTable() throws IOException {
    String text = Files.readString(PAGE);
    String expected = text.substring(0, text.indexOf(HEADING)) + HEADING + list();
    if (Rewrite.isAsked()) {
      Files.writeString(PAGE, expected);
    }
    assertThat(Files.readString(PAGE)).as("%s; -Drewrite makes it anew", PAGE).isEqualTo(expected);
  }

  private static String facts(CommandSpec spec) {
    KeySpec.Range keys = spec.keyRange();
    return "%s %s %d %d %d %d %s %s"
        .formatted(
            spec.group().wireName(),
            spec.name(),
            spec.arity(),
            keys.first(),
            keys.last(),
            keys.step(),
            words(spec.flags().stream().filter(CommandFlag::isTold).map(CommandFlag::wireName)),
            words(spec.categories().stream().map(category -> "@" + category.wireName())));
  }

  private static String words(Stream<String> words) {
    String joined = words.sorted().collect(joining(","));
    return joined.isEmpty() ? "-" : joined;
  }

  private String list() {
    List<CommandSpec> specs =
        table.commands().stream()
            .flatMap(spec -> spec.isContainer() ? spec.subcommands().stream() : Stream.of(spec))
            .sorted(Comparator.comparing(CommandSpec::name))
            .toList();
    StringBuilder list = new StringBuilder();
    for (String group :
        specs.stream().map(s -> s.group().wireName()).distinct().sorted().toList()) {
      list.append("\n### %s\n\n| Syntax | Description |\n|---|---|\n".formatted(group));
      specs.stream()
          .filter(spec -> spec.group().wireName().equals(group))
          .forEach(spec -> list.append("| %s | %s |\n".formatted(shown(spec), spec.summary())));
    }
    return list.toString();
  }

  private static String shown(CommandSpec spec) {
    return "`" + Syntax.of(spec).replace("|", "\\|") + "`";
  }
}
