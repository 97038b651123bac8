package io.trivet.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.node.AllCommands;
import io.trivet.server.node.NodeClient;
import io.trivet.server.node.NodeFixture;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Conditional and expiring writes with keys on disk, full memory, watchers and access rules.
final class ConditionalWritesTest {
  private final NodeFixture node = new NodeFixture(AllCommands.declared());
  private final NodeClient client = node.connect();

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void conditionsSeeKeysThatAreOnlyOnDisk() {
    for (String key : List.of("a", "b", "c", "d", "e")) {
      node.disk().put(0, key, "hello");
    }
    node.disk().put(0, "n", "9");
    assertThat(ask("SET a x IFNE hello")).isEqualTo("$-1");
    assertThat(ask("DIGEST b")).endsWith("9555e8555c62dcfd");
    assertThat(ask("DELEX c IFDEQ 9555e8555c62dcfd")).isEqualTo(":1");
    assertThat(ask("DELIFEQ d hello")).isEqualTo(":1");
    assertThat(ask("MSETEX 2 fresh 1 e 2 NX")).isEqualTo(":0");
    assertThat(ask("INCREX n BYINT 5 UBOUND 10 SATURATE")).isEqualTo("*2 :10 :1");
    assertThat(ask("EXISTS c d fresh")).isEqualTo(":0");
    assertThat(node.disk().loads()).isPositive();
  }

  @Test
  void fullMemoryRefusesOnlyWhatAddsData() {
    ask("MSET a 1 b 2");
    ask("HSET h f 1 g 2");
    node.memoryFull(true);
    for (String line : List.of("MSETEX 1 a 2", "INCREX a", "HSETEX h FIELDS 1 f 2")) {
      assertThat(ask(line)).as(line).startsWith("-OOM");
    }
    assertThat(ask("HGETEX h EX 100 FIELDS 1 f")).isEqualTo("*1 $1 1");
    assertThat(ask("HGETDEL h FIELDS 1 g")).isEqualTo("*1 $1 2");
    assertThat(ask("DELEX a IFEQ 1")).isEqualTo(":1");
    assertThat(ask("DELIFEQ b 2")).isEqualTo(":1");
  }

  @Test
  void aCommandWithoutEffectWritesNothingToTheWal() {
    ask("SET k 5");
    ask("HSET h f 1");
    long before = node.access().saves().appendedSequence();
    for (String line :
        List.of(
            "SET k 6 IFEQ 4",
            "DELEX k IFNE 5",
            "DELIFEQ k 4",
            "MSETEX 2 other 1 k 1 NX",
            "INCREX k UBOUND 5 EX 100",
            "HSETEX h FNX FIELDS 2 g 1 f 2",
            "HSETEX other XX FIELDS 1 f 2",
            "HGETEX h PERSIST FIELDS 1 f",
            "HGETEX other EX 100 FIELDS 1 f",
            "HGETDEL h FIELDS 1 g")) {
      assertThat(ask(line)).as(line).doesNotStartWith("-");
      assertThat(node.access().saves().appendedSequence()).as(line).isEqualTo(before);
    }
  }

  @Test
  void anAbortedTransactionRestoresFieldsAndTheirExpiry() {
    String large = "v".repeat(100);
    ask("HSETEX h EXAT 4000000000 FIELDS 3 a 1 b 2 c " + large);
    ask("MULTI");
    ask("HSETEX h EX 5 FIELDS 2 a 9 d 9");
    ask("HGETEX h PERSIST FIELDS 1 b");
    ask("HGETDEL h FIELDS 1 c");
    ask("SETRANGE large 1000000 x");
    node.memoryRoom(100_000);
    assertThat(ask("EXEC")).startsWith("-EXECABORT");
    assertThat(ask("HMGET h a c d")).isEqualTo("*3 $1 1 $100 " + large + " $-1");
    assertThat(ask("HEXPIRETIME h FIELDS 3 a b c")).isEqualTo("*3" + " :4000000000".repeat(3));
  }

  @Test
  void keyPermissionsFollowWhatIsReturnedAndChanged() {
    ask("ACL SETUSER u on nopass +@all %R~r* %W~w* ~both*");
    ask("AUTH u any");
    for (String line :
        List.of(
            "SET w IFEQ XX",
            "DELEX w",
            "SET both 1 IFEQ GET",
            "DELEX both IFEQ 1",
            "DELIFEQ both 1",
            "MSETEX 2 w1 r both r",
            "HSETEX wh FIELDS 1 f 1",
            "DIGEST r")) {
      assertThat(ask(line)).as(line).doesNotStartWith("-");
    }
    for (String line :
        List.of(
            "SET w 1 IFEQ IFEQ GET",
            "SET w 1 IFEQ guess",
            "SET w 1 EX 5 ifne guess",
            "SET w 1 IFDEQ 9555e8555c62dcfd",
            "SET w 1 IFDNE 9555e8555c62dcfd",
            "DELEX w IFEQ guess",
            "DELEX w IFDNE 9555e8555c62dcfd",
            "DELIFEQ w guess",
            "DIGEST w",
            "INCREX w",
            "DELEX r",
            "MSETEX 2 w 1 r 1 EX 5",
            "HGETDEL wh FIELDS 1 f",
            "HGETEX wh FIELDS 1 f",
            "HGETEX r EX 0 FIELDS 1 f")) {
      assertThat(ask(line)).as(line).startsWith("-NOPERM");
    }
  }

  private String ask(String line) {
    return client.ask(line.split(" ")).strip().replace("\r\n", " ");
  }
}
