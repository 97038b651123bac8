package io.trivet.server.forward;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.KeyspaceHandler;
import io.trivet.server.command.RemoteCallHandler;
import io.trivet.server.command.WholeKeyspaceHandler;
import io.trivet.server.node.AllCommands;
import io.trivet.server.redis.RedisTalk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Any words to any command on data, on the node's own port: each request is answered once, and the
/// node goes on.
@Timeout(60)
final class AnyWordsTest {
  private static final List<String> WORDS =
      List.of(
          "0",
          "1",
          "2",
          "3",
          "-1",
          "99999999999999",
          "18446744073709551615",
          "x",
          "*",
          "NX",
          "GET",
          "SET",
          "LEFT",
          "COUNT",
          "MATCH",
          "TYPE",
          "LIMIT",
          "BY",
          "STORE",
          "WEIGHTS",
          "WITHSCORES");

  @Test
  void eachRequestIsAnsweredOnce() throws IOException {
    SplittableRandom random = new SplittableRandom(7);
    List<CommandSpec> specs =
        AllCommands.declared().stream()
            .filter(spec ->
                spec.handler() instanceof KeyspaceHandler
                    || spec.handler() instanceof WholeKeyspaceHandler)
            .filter(
                spec -> !(spec.handler() instanceof RemoteCallHandler)) // it would call any host
            .toList();
    try (LiveMembers members = new LiveMembers();
        RedisTalk client = members.talk()) {
      for (int round = 0; round < 100; round++) {
        List<String> requests = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
          CommandSpec spec = specs.get(random.nextInt(specs.size()));
          StringBuilder request = new StringBuilder(spec.name().replace('|', ' '));
          for (int word = random.nextInt(7); word > 0; word--) {
            boolean isKey = random.nextBoolean();
            request.append(' ');
            request.append(
                isKey
                    ? members.key(random.nextInt(1, 4), random.nextInt(3))
                    : WORDS.get(random.nextInt(WORDS.size())));
          }
          requests.add(request.toString());
        }
        requests.add("ECHO round" + round);
        assertThat(client.askAll(requests).getLast()).as("%s", requests).isEqualTo("round" + round);
      }
    }
  }
}
