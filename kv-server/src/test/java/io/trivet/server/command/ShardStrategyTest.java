package io.trivet.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.node.AllCommands;
import io.trivet.server.resp.Request;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// The declarations that transactions across shards rely on.
final class ShardStrategyTest {
  private static final CommandTable TABLE = CommandTable.of(AllCommands.declared());

  @Test
  void exactlyTheCommandsThatCanLeaveAShardDeclareAStrategy() {
    List<CommandSpec> wrong =
        IntStream.range(0, TABLE.size())
            .mapToObj(TABLE::byId)
            .filter(spec -> canLeaveAShard(spec) != (spec.strategy() != null))
            .toList();

    assertThat(wrong).isEmpty();
  }

  private static boolean canLeaveAShard(CommandSpec spec) {
    return switch (spec.handler()) {
      case WholeKeyspaceHandler _, ScriptHandler _ -> true;
      case KeyspaceHandler _, BlockingHandler _ ->
          spec.keySpecs().size() > 1
              || spec.keySpecs().stream().anyMatch(keys -> !isOneKey(keys.find()));
      default -> false;
    };
  }

  private static boolean isOneKey(KeySpec.Find find) {
    return find instanceof KeySpec.Find.Range range && range.last() == 0;
  }

  @Test
  void aPartKeepsTheValuesIdsAndOptionsOfItsKeys() {
    assertThat(parts("MSET a 1 b 2 a 3")).containsExactly("[MSET, a, 1, a, 3]", "[MSET, b, 2]");
    assertThat(parts("BLMPOP 0 3 a b a LEFT"))
        .containsExactly("[BLMPOP, 0, 2, a, a, LEFT]", "[BLMPOP, 0, 1, b, LEFT]");
    assertThat(parts("XREAD COUNT 1 STREAMS a b 1 2"))
        .containsExactly("[XREAD, COUNT, 1, STREAMS, a, 1]", "[XREAD, COUNT, 1, STREAMS, b, 2]");
  }

  private static List<String> parts(String line) {
    Request request = Request.of(line.split(" "));
    return KeyPartition.of(TABLE.find(request), request, key -> key.at(0)).requests().stream()
        .map(Request::toString)
        .toList();
  }

  @Test
  void stepsFindCommandsThatClientsCannot() {
    CommandTable table = CommandTable.of(AllCommands.declared(), Map.of("lpop", "", "llen", "x"));

    assertThat(table.find("lpop")).isNull();
    assertThat(table.findDeclared("lpop").name()).isEqualTo("lpop");
    assertThat(table.findDeclared("llen")).isSameAs(table.find("x"));
  }
}
