package io.trivet.server.acl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.server.command.Demands;
import io.trivet.server.node.AllCommands;
import io.trivet.server.resp.Request;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Rules that name commands of newer servers, and what older and later releases make of them.
final class AbsentCommandsTest {
  private static final CommandCatalog CATALOG = Demands.catalog(AllCommands.declared());
  private static final Grammar GRAMMAR = new Grammar(CATALOG, false);

  @Test
  void everyNameOfValkeyAndRedisIsAccepted() throws IOException, BadRuleException {
    List<String> lines = Files.readAllLines(Path.of("src/test/resources/newer-acl-names.txt"));
    List<String> names =
        lines.stream().skip(1).flatMap(line -> Stream.of(line.split(" "))).toList();
    assertThat(names).contains("hotkeys|get", "@array", "vadd");
    for (String name : names) {
      assertThat(user("-" + name + " +" + name).line()).endsWith(" -@all +" + name);
    }
  }

  @Test
  void theyGrantNothingAndAreWrittenBack() throws BadRuleException {
    String rules = "+hotkeys|get +@array +@search +json.get +ft.config|get -vadd +psync";
    User user = user(rules);
    assertThat(CATALOG.names()).noneMatch(command -> allows(user, command));
    assertThat(user.line()).endsWith(" -@all " + rules);
  }

  @Test
  void theyApplyInAReleaseThatHasTheCommand() throws BadRuleException {
    Map<String, List<String>> commands = new HashMap<>(CATALOG.subcommands());
    commands.putAll(Map.of("arget", List.of(), "arset", List.of()));
    Map<String, List<String>> categories = new HashMap<>(CATALOG.categories());
    categories.put("array", List.of("arget", "arset"));
    Grammar later = new Grammar(new CommandCatalog(commands, categories), false);
    User now = user("~* &* +@all -@array +arget");
    User then = Users.decode(Users.of(List.of(now)).encode(), later).find("u");
    assertThat(Stream.of("get", "arget", "arset").filter(command -> allows(then, command)))
        .containsExactly("get", "arget");
    assertThat(now.isUnrestricted()).as("its rules are forwarded with its scripts").isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "-flushal",
        "-@dangerus",
        "-config.set",
        "-config|sett",
        "-flushall.",
        "-hotkeys|other",
        "-flushall,flushdb",
        "+nonsense"
      })
  void aTypoIsRefused(String rule) {
    assertThatThrownBy(() -> user("+@all " + rule)).hasMessageContaining("Unknown command");
  }

  @Test
  void rulesThatOlderNodesCannotReadAreKnown() throws BadRuleException {
    User user =
        user(
            "+@all -@admin -client|kill +select|0 +debug|sleep +psync alldbs"
                + " -commandlog +client|capa (db=1 +@array +clusterscan|0)");
    assertThat(Users.of(List.of(user("+@all -commandlog -upgrade db=1"))).newerRules(3))
        .containsExactly("-upgrade");
    assertThat(Users.of(List.of(user)).newerRules(2))
        .containsExactly("-commandlog", "+client|capa", "db=1", "+@array", "+clusterscan|0");
  }

  private static User user(String rules) throws BadRuleException {
    return User.of("u", List.of(rules.split(" ")), GRAMMAR);
  }

  private static boolean allows(User user, String command) {
    return user.denial(new Demand(command, false, Request.of(command), List.of(), List.of()))
        == null;
  }
}
