package io.trivet.server.acl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.trivet.server.command.AclCategory;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.CommandTable;
import io.trivet.server.command.Demands;
import io.trivet.server.node.AllCommands;
import io.trivet.server.node.NodeClient;
import io.trivet.server.node.NodeFixture;
import io.trivet.server.redis.RedisServer;
import io.trivet.server.redis.RedisTalk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Random users and random requests of all commands that both have: ACL DRYRUN says here what it
/// says on the redis-server that is installed, down to the key or channel that it names.
@Tag("servers")
final class RedisDecisionsTest {
  private static final long SEED = Long.getLong("trivet.seed", 24);
  private static final int USERS = 500;
  private static final int REQUESTS_OF_EACH = 200;

  private static final List<String> NAMES = List.of("a", "b", "a:1", "a:2", "b:1", "ab", "a*", "*");
  private static final List<String> PATTERNS =
      List.of("a", "a*", "a:*", "?:1", "[ab]", "[^a]*", "*b", "a\\*", "*");

  /// Requests whose keys, or what is done with them, depend on their words; `_` is any name.
  private static final List<String> FORMS =
      List.of(
          """
          set _ v|set _ v get|set _ get nx|set _ v xx get ex 1|select 0|select 1
          bitfield _ get u8 0|bitfield _ get u8 0 set u8 0 1|bitfield _ overflow sat incrby u8 0 1
          sort _|sort _ by _ get _ store _|sort _ limit 0 1 store _|sort_ro _ by _
          zunion 2 _ _|zinter 1 _|zdiff 2 _ _|zintercard 2 _ _|sintercard 2 _ _ limit 1
          zunionstore _ 2 _ _|zinterstore _ 2 _ _ weights 1 2|zdiffstore _ 1 _
          lmpop 2 _ _ left|blmpop 0 2 _ _ right|zmpop 1 _ min|bzmpop 0 2 _ _ max
          eval s 2 _ _ _|eval_ro s 1 _ _|evalsha s 1 _|evalsha_ro s 2 _ _|fcall f 1 _ _|fcall_ro f 1 _
          xread count 1 streams _ _ 0 0|xreadgroup group g c streams _ >
          georadius _ 0 0 1 km store _|georadiusbymember _ m 1 km storedist _
          pfmerge _ _|pfmerge _ _ _
          migrate h 1 _ 0 1|migrate h 1 _ 0 1 copy auth keys\
          """
              .split("[|\n]"));

  @TempDir Path folder;
  private final SplittableRandom random = new SplittableRandom(SEED);
  private final List<String> commands = new ArrayList<>();
  private final List<String> forms = new ArrayList<>();

  @Test
  void hundredThousandDecisionsAreTheSame() throws IOException, InterruptedException {
    boolean isRequired = Boolean.getBoolean("trivet.requireRedis");
    assumeTrue(isRequired || Files.isExecutable(Path.of("/usr/bin/redis-server")));
    Map<String, String> wrong = new TreeMap<>();
    Map<String, Integer> kinds = new TreeMap<>();
    try (RedisServer server = RedisServer.start(folder);
        RedisTalk redis = new RedisTalk(server.connect());
        NodeFixture node = new NodeFixture(AllCommands.declared())) {
      findCommands(redis);
      NodeClient client = node.connect();
      for (int user = 0; user < USERS; user++) {
        List<String> lines = linesOfAUser();
        List<String> theirs = redis.askAll(lines);
        for (int i = 0; i < lines.size(); i++) {
          String[] words = lines.get(i).split(" ");
          String ours = text(client.ask(words));
          if (!ours.equals(theirs.get(i).replace("This user has", "User u has"))) {
            wrong.putIfAbsent(
                words[3],
                "%n%s%n%s%n  here %s%n  Redis %s"
                    .formatted(lines.getFirst(), lines.get(i), ours, theirs.get(i)));
          }
          kinds.merge(ours.substring(ours.lastIndexOf(' ') + 1), 1, Integer::sum);
        }
      }
    }
    assertThat(wrong.values()).as("-Dtrivet.seed=%d", SEED).isEmpty();
    assertThat(kinds).containsOnlyKeys("OK", "command", "key", "channel");
    assertThat(kinds.values()).allMatch(count -> count > 1_000);
  }

  /// A simple string, an error or a bulk string without its frame.
  private static String text(String reply) {
    return (reply.startsWith("$") ? reply.substring(reply.indexOf('\n')) : reply.substring(1))
        .strip();
  }

  private void findCommands(RedisTalk redis) throws IOException {
    CommandTable table = CommandTable.of(AllCommands.declared());
    for (int id = 0; id < table.size(); id++) {
      CommandSpec spec = table.byId(id);
      String name = spec.name().replace('|', ' ');
      String facts = redis.ask("COMMAND", "INFO", spec.name());
      if (facts.equals("[(nil)]")) {
        continue;
      }
      int arity = Integer.parseInt(facts.split(", ", -1)[1]); // that of another version
      commands.add(Demands.name(spec));
      List<String> own = FORMS.stream().filter(form -> form.startsWith(name + " ")).toList();
      if (!own.isEmpty()) {
        forms.addAll(own);
      } else if (spec.subcommands().isEmpty()) {
        String least =
            name
                + " _".repeat(Math.max(Math.abs(arity), Math.abs(spec.arity())) - spec.nameWords());
        forms.add(least);
        forms.add(arity < 0 && spec.arity() < 0 ? least + " _ _" : least);
      }
    }
  }

  private List<String> linesOfAUser() {
    StringBuilder rules = new StringBuilder("ACL SETUSER u reset" + selector());
    for (int more = random.nextInt(3); more > 0; more--) {
      rules.append(" (").append(selector().strip()).append(")");
    }
    List<String> lines = new ArrayList<>(List.of(rules.toString()));
    List<String> ofChannels =
        forms.stream().filter(form -> form.matches("\\w*(subsc|publ).*")).toList();
    while (lines.size() <= REQUESTS_OF_EACH) {
      String form = any(random.nextInt(10) == 0 ? ofChannels : forms);
      Stream<String> words = Arrays.stream(form.split(" "));
      lines.add(
          words
              .map(word -> word.equals("_") ? any(NAMES) : word)
              .collect(Collectors.joining(" ", "ACL DRYRUN u ", "")));
    }
    return lines;
  }

  private String selector() {
    StringBuilder rules = new StringBuilder(random.nextInt(3) == 0 ? " -@all" : " +@all");
    for (int more = random.nextInt(8); more > 0; more--) {
      String sign = random.nextBoolean() ? " +" : " -";
      rules.append(
          switch (random.nextInt(7)) {
            case 0, 1, 2 -> sign + "@" + any(List.of(AclCategory.values())).wireName();
            case 3 -> any(List.of(" +select|0", " +get|A", " +set|a:1"));
            default -> sign + any(commands);
          });
    }
    patterns(rules, List.of(" ~", " %R~", " %W~", " %RW~"));
    patterns(rules, List.of(" &"));
    return rules.toString();
  }

  /// Nothing may follow the pattern for all.
  private void patterns(StringBuilder rules, List<String> prefixes) {
    String rule = "";
    for (int more = random.nextInt(4); more > 0 && !rule.matches(" [~&]\\*"); more--) {
      rule = any(prefixes) + any(PATTERNS);
      rules.append(rule);
    }
  }

  private <T> T any(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }
}
