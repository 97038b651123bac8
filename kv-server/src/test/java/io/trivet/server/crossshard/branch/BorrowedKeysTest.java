package io.trivet.server.crossshard.branch;

import static io.trivet.server.node.NodeFixture.PAGED;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.trivet.raft.SlotRange;
import io.trivet.server.crossshard.protocol.Claim;
import io.trivet.server.crossshard.protocol.Outcome;
import io.trivet.server.crossshard.protocol.ShardBranches;
import io.trivet.server.crossshard.step.Caller;
import io.trivet.server.crossshard.step.StepBuilder;
import io.trivet.server.crossshard.step.StepResult;
import io.trivet.server.node.AllCommands;
import io.trivet.server.node.NodeClient;
import io.trivet.server.node.NodeFixture;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import io.trivet.server.resp.RespEncoder;
import io.trivet.storage.key.Slot;
import io.trivet.storage.memory.RequestBudget;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.EncodingLimits;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A command that borrows keys ends as it would on one shard (ADR 0094).
///
/// Keys with the tag `{b}` are on the first of two shards, and those with `{a}` on the second.
final class BorrowedKeysTest {
  private static final List<SlotRange> RANGES =
      List.of(new SlotRange(0, 8191), new SlotRange(8192, 16_383));
  private static final int DRAFTS_BYTES = 2 << 20;

  /// Each is run for both tags.
  private static final List<String> DATA =
      List.of(
          "SET {?}string value-of-? PX 90000",
          "SET {?}number 12",
          "SADD {?}set 1 2 3 4 5 6 7 8 9 ?",
          "ZADD {?}zset 1 one 2 two 3 three 4 four 5 five 9 ?",
          "RPUSH {?}list 3 1 2 9 8 7 6 5 4",
          "HSET {?}hash f 1 g 2 due 3",
          "HPEXPIRE {?}hash 90000 FIELDS 1 f",
          "XADD {?}stream 1-1 f ?",
          "XGROUP CREATE {?}stream group 0",
          "XREADGROUP GROUP group consumer STREAMS {?}stream >",
          "PFADD {?}hll x y ?");

  private static final List<String> COMMANDS =
      List.of(
          "SUNIONSTORE {b}string {a}set {b}set",
          "SDIFFSTORE {a}set {a}set {b}set",
          "SINTERSTORE {b}list {a}set {b}none",
          "SINTERCARD 2 {a}set {b}set",
          "SINTERSTORE {b}set {a}string {b}set",
          "ZUNIONSTORE {b}zset 3 {a}zset {b}zset {a}set",
          "ZRANGESTORE {b}stream {a}zset 1 3",
          "BITOP XOR {b}hash {a}string {b}number",
          "PFMERGE {b}hll {a}hll",
          "PFCOUNT {a}hll {b}hll",
          "LCS {a}string {b}string",
          "SORT {a}list STORE {b}zset",
          "RENAME {a}string {b}list",
          "RENAME {a}list {b}none",
          "RENAME {a}hash {b}hash",
          "RENAME {a}stream {b}set",
          "RENAME {a}none {b}set",
          "RENAMENX {a}zset {b}stream",
          "COPY {a}number {b}zset REPLACE",
          "COPY {a}zset {b}hash",
          "LMOVE {a}list {b}list LEFT RIGHT");

  /// Only overwritten, so they travel without content.
  private static final List<String> OVERWRITTEN = List.of("{b}stream", "{b}hash");

  private final NodeFixture direct = node();
  private final List<NodeFixture> shards = List.of(node(), node());
  private final List<NodeClient> clients = shards.stream().map(NodeFixture::connect).toList();
  private final NodeClient directClient = direct.connect();

  @AfterEach
  void close() {
    direct.close();
    shards.forEach(NodeFixture::close);
  }

  @ParameterizedTest
  @CsvSource({"0, false", "1, false", "0, true", "1, true"})
  void repliesDataAndEventsAreThoseOfOneShard(int runner, boolean isPaged) {
    List<NodeFixture> nodes = List.of(direct, shards.getFirst(), shards.getLast());
    nodes.forEach(node -> node.limits(isPaged ? PAGED : EncodingLimits.defaults()));
    List<NodeClient> subscribers = nodes.stream().map(NodeFixture::connect).toList();
    subscribers.forEach(subscriber -> subscriber.ask("PSUBSCRIBE", "__keyspace*"));
    for (String command : COMMANDS) {
      List<String> keys =
          Stream.of(command.split(" ")).filter(word -> word.startsWith("{")).distinct().toList();
      keys.forEach(this::create);
      subscribers.forEach(NodeClient::take);
      String expected = directClient.ask(command.split(" "));

      List<BranchDriver> branches = List.of(open(0), open(1));
      Reply reply = run(branches, runner, command, keys);
      branches.forEach(BranchDriver::finish);

      assertThat(text(reply)).as(command).isEqualTo(expected);
      assertThat(events(subscribers.get(1).take() + subscribers.get(2).take()))
          .as(command)
          .containsExactlyInAnyOrderElementsOf(events(subscribers.getFirst().take()));
      for (String key : keys) {
        assertThat(describe(clients.get(shardOf(key)), key))
            .as("%s after %s", key, command)
            .isEqualTo(describe(directClient, key));
        assertThat(clients.get(1 - shardOf(key)).ask("EXISTS", key)).isEqualTo(":0\r\n");
      }
    }
  }

  @Test
  void aCopyTakesNoMemoryAfterItsStep() {
    shards.forEach(shard -> shard.limits(PAGED));
    List<String> keys = List.of("{a}set", "{a}zset", "{b}zset");
    keys.forEach(this::create);
    List<BranchDriver> branches = List.of(open(0), open(1));
    run(branches, 0, "ZINTERCARD 3 {a}set {a}zset {b}zset", keys);
    long before = shards.getFirst().usedBytes();

    run(branches, 0, "ZINTERCARD 3 {a}set {a}zset {b}zset", keys);

    assertThat(shards.getFirst().usedBytes()).isEqualTo(before);
  }

  @Test
  void aCopyHasTheOwnersClockAndEarlierSteps() {
    create("{a}string");
    shards.getFirst().pass(100_000);
    List<BranchDriver> branches = List.of(open(0), open(1));
    branches.getLast().run("APPEND {a}string !");

    Reply reply = run(branches, 0, "BITOP OR {b}none {a}string", List.of("{b}none", "{a}string"));

    assertThat(reply).isEqualTo(Reply.integer("value-of-a!".length()));
  }

  @Test
  void aKeyThatIsDueTravelsAsAbsent() {
    create("{a}string");
    shards.getLast().pass(100_000);
    List<BranchDriver> branches = List.of(open(0), open(1));

    Reply reply = run(branches, 0, "COPY {a}string {b}none", List.of("{a}string", "{b}none"));

    assertThat(reply).isEqualTo(Reply.integer(0));
  }

  @Test
  void aValueAboveTheLimitIsRefusedBeforeItsPagesAreRead() {
    NodeFixture owner = shards.getLast();
    owner.limits(PAGED);
    for (int i = 0; i < 30; i++) {
      clients.getLast().ask("RPUSH", "{a}large", "x".repeat(10_000));
    }
    owner.evictPages("{a}large");
    BranchDriver branch = open(1);
    StepBuilder export = new StepBuilder(Caller.PLAIN);
    export.export(0, Bytes.utf8("{a}large"), true);

    assertThat(branch.attempt(export)).isEqualTo(new Outcome.TooLarge());
    assertThat(owner.disk().pages().reads()).isZero();
  }

  @Test
  void aShardWithFullMemoryAdoptsNoData() {
    List<String> keys = List.of("{a}set", "{b}set");
    keys.forEach(this::create);
    List<BranchDriver> branches = List.of(open(0), open(1));
    StepBuilder adopt = new StepBuilder(Caller.PLAIN);
    adopt.adopt(borrow(branches, 1, "SUNIONSTORE {b}set {a}set", keys).changes(0));
    shards.getFirst().memoryFull(true);

    assertThat(branches.getFirst().attempt(adopt))
        .isEqualTo(KeyspaceBranches.rejected(ErrorText.OUT_OF_MEMORY));
  }

  private static NodeFixture node() {
    return new NodeFixture(
        AllCommands.declared(),
        "--notify-keyspace-events",
        "KAnoc",
        "--enable-debug-command",
        "yes");
  }

  private static int shardOf(String key) {
    return RANGES.getFirst().contains(Slot.of(Bytes.utf8(key).array())) ? 0 : 1;
  }

  /// Gives a key its value from [#DATA], on its shard and on the direct node.
  private void create(String key) {
    for (NodeClient client : List.of(directClient, clients.get(shardOf(key)))) {
      client.ask("DEL", key);
      DATA.stream()
          .map(command -> command.replace('?', key.charAt(1)))
          .filter(command -> command.contains(key))
          .forEach(command -> assertThat(client.ask(command.split(" "))).doesNotStartWith("-"));
    }
    shards.get(shardOf(key)).evictPages(key);
  }

  private BranchDriver open(int shard) {
    ShardBranches branches =
        shards.get(shard).branches(shard, RANGES.get(shard), new RequestBudget(DRAFTS_BYTES));
    return new BranchDriver(shards.get(shard), branches.open(BranchDriver.ATTEMPT))
        .hold(new Claim.Shard(true));
  }

  private static Reply run(
      List<BranchDriver> branches, int runner, String command, List<String> keys) {
    StepResult result = borrow(branches, runner, command, keys);
    StepBuilder adopt = new StepBuilder(Caller.PLAIN);
    adopt.adopt(result.changes(0));
    branches.get(1 - runner).execute(adopt);
    return result.reply(0);
  }

  private static StepResult borrow(
      List<BranchDriver> branches, int runner, String command, List<String> keys) {
    List<Bytes> copies = new ArrayList<>();
    for (String key : keys) {
      if (shardOf(key) != runner) {
        StepBuilder export = new StepBuilder(Caller.PLAIN);
        export.export(0, Bytes.utf8(key), !OVERWRITTEN.contains(key));
        copies.add(branches.get(1 - runner).execute(export).exported(0));
      }
    }
    String[] words = command.split(" ");
    StepBuilder step = new StepBuilder(Caller.PLAIN);
    step.runBorrowing(0, words[0].toLowerCase(Locale.ROOT), Request.of(words), copies);
    return branches.get(runner).execute(step);
  }

  private static String describe(NodeClient client, String key) {
    return client.ask("DEBUG", "DIGEST-VALUE", key)
        + client.ask("PEXPIRETIME", key)
        + client.ask("TYPE", key);
  }

  private static List<String> events(String messages) {
    return List.of(messages.split("\\*4\r\n"));
  }

  private static String text(Reply reply) {
    ByteBuf out = Unpooled.buffer();
    new RespEncoder().write(reply, out, RespEncoder.RESP2);
    return out.toString(StandardCharsets.ISO_8859_1);
  }
}
