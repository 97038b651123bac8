package io.trivet.server.crossshard.step;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.trivet.server.crossshard.protocol.Claim;
import io.trivet.server.crossshard.protocol.MalformedTransactionException;
import io.trivet.server.crossshard.protocol.Step;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import io.trivet.storage.key.PlacementRules;
import io.trivet.storage.reservation.DatabaseKey;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.ValueType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.provider.MethodSource;

/// The bytes of steps and results, which only a new peer version may change.
final class StepCodecTest {
  private static final Bytes KEY = Bytes.utf8("k");
  private static final Path GOLDEN = Path.of("src/test/resources/steps.golden");

  private static final StepResult RESULT =
      new StepResult(
          List.of(
              StepResult.Item.of(new KeyInfo(ValueType.ZSET, 9)),
              StepResult.Item.of(new KeyInfo(null, 0)),
              StepResult.Item.NONE,
              new StepResult.Item(
                  Reply.array(
                      Reply.OK,
                      Reply.error("ERR \u00ff"),
                      Reply.integer(-2),
                      Reply.bulk(KEY),
                      Reply.bulk("t"),
                      Reply.absent(),
                      Reply.absentArray(),
                      Reply.number(-0.5),
                      Reply.decimal("1.50"),
                      Reply.truth(true),
                      Reply.bigNumber("12"),
                      Reply.verbatim("v"),
                      Reply.mapOrPairs(List.of(Reply.OK, Reply.OK)),
                      Reply.bulks(Arrays.asList(KEY, null)),
                      new Reply.Attributed(
                          List.of(Reply.OK, Reply.OK), Reply.bulkSet(List.of(KEY)))),
                  Reply.bulk(KEY))));

  private static Step step() {
    StepBuilder step = new StepBuilder(new Caller(true, false, true));
    step.savepoint();
    step.dryRun(0, "type", Request.of("TYPE", "k"));
    step.run(1, "get", Request.of("GET", "k"));
    step.rollBack();
    step.inspect(2, KEY);
    step.export(2, KEY, true);
    step.runBorrowing(3, "rename", Request.of("RENAME", "k", ""), List.of(KEY));
    step.adopt(KEY);
    return step.build();
  }

  private static Bytes chunkedStep() {
    StepBuilder step = new StepBuilder(Caller.PLAIN);
    Operation.Run run = new Operation.Run(1, "copy", Request.of("COPY", "k", ""));
    List.of(
            new ChunkOperation.Describe(run),
            new ChunkOperation.Read(1, KEY, 2, 3, 4),
            new ChunkOperation.Probe(1, KEY, Bytes.EMPTY),
            new ChunkOperation.Begin(run, 4),
            new ChunkOperation.Write(5, KEY),
            new ChunkOperation.Merge(),
            new ChunkOperation.Finish(run, 6))
        .forEach(step::chunked);
    return step.build().commands();
  }

  @Test
  void bytesMatchTheGoldenFile() throws IOException {
    List<String> lines =
        Stream.of(step().commands(), RESULT.encode(), chunkedStep())
            .map(each -> HexFormat.of().formatHex(each.array()))
            .toList();
    if (System.getProperty("rewrite") != null) {
      Files.write(GOLDEN, lines);
    }
    assertThat(lines).isEqualTo(Files.readAllLines(GOLDEN));
  }

  @Test
  void theRuleOperationsKeepTheirBytes() throws MalformedTransactionException {
    PlacementRules rules = PlacementRules.parse("2");
    Bytes a = Bytes.utf8("a");
    List<Operation> operations =
        List.of(
            new RuleOperation.Search(rules, true),
            new RuleOperation.HoldWatches(rules),
            new RuleOperation.ListKeys(rules),
            new RuleOperation.Relocate(rules, List.of(new DatabaseKey(3, a)), List.of(a)));
    Bytes encoded = StepCodec.encode(new StepCodec.Content(Caller.PLAIN, operations));

    assertThat(HexFormat.of().formatHex(encoded.array()))
        .isEqualTo(
            "00000000000004"
                + "0a000000013201"
                + "0d0000000132"
                + "0b0000000132"
                + "0c0000000132"
                + "00000001000000030000000161"
                + "000000010000000161");
    assertThat(StepCodec.decode(encoded).operations()).isEqualTo(operations);
  }

  @Test
  void theClockOperationKeepsItsBytes() {
    StepBuilder step = new StepBuilder(Caller.PLAIN);
    step.advanceClock(258);
    assertThat(HexFormat.of().formatHex(step.build().commands().array()))
        .isEqualTo("000000" + "00000001" + "09" + "0000000000000102");
  }

  @Test
  void readsBackWhatWasWritten() throws MalformedTransactionException {
    assertThat(StepCodec.encode(StepCodec.decode(step().commands()))).isEqualTo(step().commands());
    assertThat(StepCodec.encode(StepCodec.decode(chunkedStep()))).isEqualTo(chunkedStep());
    assertThat(step().claims()).containsExactly(new Claim.Key(2, KEY, false));
    StepResult result = StepResult.decode(RESULT.encode());
    assertThat(result).isEqualTo(RESULT);
    assertThat(result.keyInfo(0)).isEqualTo(new KeyInfo(ValueType.ZSET, 9));
    assertThat(result.keyInfo(1).exists()).isFalse();
  }

  /// Every truncation, and every single-byte change, of both samples.
  static Stream<byte[]> corrupted() {
    return Stream.of(step().commands().array(), RESULT.encode().array(), chunkedStep().array())
        .flatMap(sample ->
            IntStream.range(1, sample.length)
                .boxed()
                .flatMap(at -> {
                  byte[] changed = sample.clone();
                  changed[at] ^= (byte) 0x41;
                  return Stream.of(changed, Arrays.copyOf(sample, at));
                }));
  }

  @Test
  void corruptedBytesAreRefusedOrReadExactly() {
    corrupted().forEach(StepCodecTest::readsBackOrRefuses);
  }

  static Stream<byte[]> samples() {
    return Stream.of(step().commands().array(), RESULT.encode().array(), chunkedStep().array());
  }

  @MethodSource("samples")
  @FuzzTest(maxDuration = "60s")
  void anyBytesAreRefusedOrReadExactly(byte[] input) {
    if (input.length > 0) {
      readsBackOrRefuses(input);
    }
  }

  private static void readsBackOrRefuses(byte[] input) {
    try {
      assertThat(StepCodec.encode(StepCodec.decode(Bytes.of(input))).array()).isEqualTo(input);
    } catch (MalformedTransactionException e) {
      assertThat(e.getMessage()).isNotEmpty();
    }
    try {
      assertThat(StepResult.decode(Bytes.of(input)).encode().array()).isEqualTo(input);
    } catch (IllegalArgumentException e) {
      assertThat(e).hasCauseInstanceOf(MalformedTransactionException.class);
    }
  }
}
