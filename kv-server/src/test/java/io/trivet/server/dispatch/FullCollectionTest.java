package io.trivet.server.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.node.AllCommands;
import io.trivet.server.node.NodeClient;
import io.trivet.server.node.NodeFixture;
import io.trivet.storage.keyspace.CollectionLimit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A full collection refuses what would grow it, at once, and nothing else. Only streams become
/// full, and any collection while an older standby must hold it on its heap.
final class FullCollectionTest {
  private static final String FULL = "OOM command not allowed when a collection has reached";
  private static final String JOB = "j".repeat(1_000);
  private static final long ADD_BYTES = 100_000;
  private static final long MOVE_BYTES = 130_000;

  private final NodeFixture node = new NodeFixture(AllCommands.declared());
  private final NodeClient client = node.connect();

  @BeforeEach
  void limit() {
    node.collectionLimit(new CollectionLimit(ADD_BYTES, MOVE_BYTES, false));
    node.hasOlderPeers(true);
  }

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void aCollectionIsNeverFullWithoutOlderPeers() {
    fill("SADD set #$");
    node.hasOlderPeers(false);
    for (int i = 0; i < 200; i++) {
      accept("SADD set more" + i + "$");
    }
  }

  @Test
  void workersDrainAFullList() {
    fill("LPUSH q #$");
    accept(
        "SET login 1",
        "HSET session user $",
        "LPUSH other $",
        "LMOVE q working RIGHT LEFT",
        "LMOVE working q LEFT RIGHT",
        "LMOVE q q RIGHT LEFT",
        "BLMOVE q working RIGHT LEFT 0",
        "RPOPLPUSH q working",
        "LMPOP 1 q RIGHT COUNT 10",
        "BRPOP q 0",
        "LPUSH q $",
        "DEL q");
  }

  @Test
  void workersDrainTheOtherTypes() {
    fill("SADD set #$");
    fill("HSET hash # $");
    fill("ZADD zset # #$");
    fill("XADD stream #-1 job $");
    accept("SMOVE set taken 1$", "SMOVE taken set 1$", "SPOP set", "HDEL hash 1");
    accept("ZPOPMIN zset", "BZPOPMAX zset 0", "ZREM zset 5$", "XTRIM stream MAXLEN 80");
    accept("XGROUP CREATE stream g 0");
    fill("XADD stream 1000-# job $");
    accept(
        "XREADGROUP GROUP g c COUNT 5 STREAMS stream >",
        "XAUTOCLAIM stream g d 0 0",
        "XACK stream g 20-1");
  }

  @Test
  void aTransactionThatTakesAJobMayWriteToTheQueueToo() {
    fill("ZADD q # #$");
    String lease = "redis.call('ZADD',KEYS[1],1e9,redis.call('ZPOPMIN',KEYS[1])[1])";
    accept("EVAL " + lease + "redis.call('HSET',KEYS[2],'data',ARGV[1]) 2 q job $");
    accept("MULTI", "ZREM q 2$", "ZADD q 1e9 2$", "INCR taken", "EXEC");
  }

  @Test
  void aTransactionThatAddsAJobIsRolledBack() {
    fill("LPUSH q #$");
    accept("MULTI", "INCR id", "LPUSH q $");
    assertThat(ask("EXEC")).startsWith("-EXECABORT").contains(FULL);
    assertThat(ask("EVAL redis.call('INCR',KEYS[1])redis.call('LPUSH',KEYS[2],ARGV[1]) 2 id q $"))
        .startsWith("-" + FULL);
    assertThat(ask("EXISTS id")).isEqualTo(":0\r\n");
  }

  @Test
  void movesCannotGrowACollectionWithoutEnd() {
    fill("LPUSH list #$");
    fill("SADD set #$");
    for (int i = 0; i < 60; i++) {
      accept("LPUSH from-list $", "SADD from-set x" + i + "$");
    }
    fill("LMOVE from-list list LEFT LEFT");
    fill("SMOVE from-set set x#$");
    assertThat(jobBytes("LLEN list")).isBetween(MOVE_BYTES - 10_000, MOVE_BYTES + 2_000);
    assertThat(jobBytes("SCARD set")).isBetween(MOVE_BYTES - 10_000, MOVE_BYTES + 2_000);

    NodeClient worker = node.connect();
    worker.send("BLMOVE", "empty", "list", "LEFT", "LEFT", "0");
    accept("LPUSH empty $");
    node.settle();
    assertThat(worker.take()).startsWith("-" + FULL);
    assertThat(ask("LLEN empty")).isEqualTo(":1\r\n");
  }

  @Test
  void pendingEntriesCannotGrowWithoutEnd() {
    node.collectionLimit(new CollectionLimit(5_000, 10_000, true));
    accept("XGROUP CREATE s g 0 MKSTREAM");
    for (int i = 0; i < 100; i++) {
      accept("XADD s * f v");
    }
    fill("XREADGROUP GROUP g c COUNT 1 STREAMS s >");
    accept("XREADGROUP GROUP g c STREAMS s 0", "XGROUP DELCONSUMER s g c");
    accept("XREADGROUP GROUP g c COUNT 1 STREAMS s >");
  }

  /// Strings between them must not hide the growth of collections either.
  @Test
  void stringsAreWrittenWhileAllLargeCollectionsLackRoom() {
    node.exhaustCollections();
    for (int i = 0; i < 100; i++) {
      accept("SET k $", "SETBIT bits 7 1", "PFADD visitors " + i, "MULTI", "INCR n", "EXEC");
    }
    assertThat(ask("LPUSH q $")).startsWith("-OOM");
  }

  /// Repeats a command, with `#` counting, until it is refused.
  private void fill(String command) {
    String reply = "";
    for (int i = 1; i < 1_000 && !reply.startsWith("-"); i++) {
      reply = ask(command.replace("#", "" + i));
    }
    assertThat(reply).as(command).startsWith("-" + FULL);
  }

  private void accept(String... commands) {
    for (String command : commands) {
      assertThat(ask(command)).as(command).isNotEmpty().doesNotContain("OOM", "ERR");
    }
  }

  private long jobBytes(String counting) {
    return JOB.length() * Long.parseLong(ask(counting).substring(1).trim());
  }

  private String ask(String command) {
    return client.ask(command.replace("$", JOB).split(" ", -1));
  }
}
