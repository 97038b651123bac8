package io.trivet.server.crossshard.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.trivet.raft.SlotRange;
import io.trivet.server.crossshard.protocol.TransactionMessage.Abort;
import io.trivet.server.crossshard.protocol.TransactionMessage.Await;
import io.trivet.server.crossshard.protocol.TransactionMessage.Changed;
import io.trivet.server.crossshard.protocol.TransactionMessage.Commit;
import io.trivet.server.crossshard.protocol.TransactionMessage.Confirmed;
import io.trivet.server.crossshard.protocol.TransactionMessage.Delayed;
import io.trivet.server.crossshard.protocol.TransactionMessage.Ending;
import io.trivet.server.crossshard.protocol.TransactionMessage.Execute;
import io.trivet.server.crossshard.protocol.TransactionMessage.Executed;
import io.trivet.server.crossshard.protocol.TransactionMessage.Finished;
import io.trivet.server.crossshard.protocol.TransactionMessage.Heartbeat;
import io.trivet.server.crossshard.protocol.TransactionMessage.Inquiry;
import io.trivet.server.crossshard.protocol.TransactionMessage.Prepared;
import io.trivet.server.crossshard.protocol.TransactionMessage.Refused;
import io.trivet.server.crossshard.protocol.TransactionMessage.Working;
import io.trivet.server.crossshard.protocol.TransactionRecord.Decision;
import io.trivet.server.crossshard.protocol.TransactionRecord.Prepare;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The bytes of the commit protocol's messages and records.
///
/// `-Drewrite` regenerates the golden file, which only a new peer version may change.
final class TransactionCodecTest {
  private static final Path GOLDEN = Path.of("src/test/resources/transactions.golden");

  private static final AttemptId ID = new AttemptId(3, 0x8102030405060708L, 0xF1F2F3F4F5F6F7F8L);
  private static final AttemptId OTHER_ID = new AttemptId(3, 1, 2);
  private static final LogPosition POSITION = new LogPosition(2, 7, 0x0A0B0C0D0EL);
  private static final Bytes KEY = Bytes.utf8("key");
  private static final Bytes RESULT = Bytes.utf8("+OK");
  private static final SlotRange SLOTS = new SlotRange(5461, 16383);
  private static final List<Claim> CLAIMS =
      List.of(
          new Claim.Key(9, KEY, true),
          new Claim.Key(0, Bytes.EMPTY, false),
          new Claim.Shard(false));

  private static final List<TransactionRecord> RECORDS =
      List.of(
          new Prepare(ID, 1_700_000_000_000L, CLAIMS, Bytes.utf8("draft")),
          new Decision(ID, List.of(1, 2)));

  @Test
  void theRecordsOfAPartlyAppliedDraftStayAsTheyAre() throws MalformedTransactionException {
    TransactionRecord progress = new TransactionRecord.Progress(ID, 0x102);
    String id = HexFormat.of().formatHex(RecordCodec.key(ID).array());

    assertThat(HexFormat.of().formatHex(RecordCodec.encode(progress).array()))
        .isEqualTo("03" + id + "0000000000000102");
    assertThat(RecordCodec.decode(RecordCodec.encode(progress))).isEqualTo(progress);
    assertThat(HexFormat.of().formatHex(RecordCodec.homeDraftKey(ID).array())).isEqualTo(id + "01");
  }

  private static List<TransactionMessage> messages() {
    List<Watch> watches = List.of(new Watch(9, KEY, 7, Bytes.utf8("v")));
    Step step = new Step(CLAIMS, Bytes.utf8("step"));
    Step none = new Step(List.of(), Bytes.EMPTY);
    return List.of(
        new Execute(ID, true, true, SLOTS, 0, watches, step, Ending.HOLD),
        new Execute(ID, true, false, SLOTS, 0, List.of(), step, Ending.PREPARE_OR_HOLD),
        new Execute(ID, false, false, SLOTS, 0, List.of(), none, Ending.PREPARE_OR_CONFIRM),
        new Execute(ID, false, false, SLOTS, 0, List.of(), none, Ending.CONFIRM),
        new Heartbeat(ID),
        new Commit(ID, POSITION),
        new Abort(ID, true),
        new Executed(ID, 2, RESULT),
        new Confirmed(ID, 2, RESULT),
        new Prepared(ID, POSITION, RESULT),
        new Refused(ID, new Refusal.Conflict()),
        new Refused(ID, new Refusal.Unavailable(2)),
        new Refused(ID, new Outcome.WatchFailed()),
        new Refused(ID, new Outcome.ShardDown(1)),
        new Refused(ID, new Outcome.TooLarge()),
        new Refused(ID, new Outcome.TimedOut()),
        new Refused(ID, new Outcome.HeapShort()),
        new Refused(ID, new Outcome.Rejected("OOM")),
        new Working(ID, 2),
        new Inquiry(ID),
        new Finished(POSITION, List.of(ID, OTHER_ID)),
        new Await(3, 9, KEY, 0x0102030405060708L),
        new Changed(9, KEY, 0x0102030405060708L),
        new Delayed(ID, 0x0102),
        new Execute(ID, false, false, SLOTS, 0x0102030405060708L, List.of(), none, Ending.HOLD));
  }

  /// All messages and records of the golden file.
  static Stream<byte[]> samples() {
    return Stream.concat(
        messages().stream().map(TransactionCodecTest::encode),
        RECORDS.stream().map(record -> RecordCodec.encode(record).array()));
  }

  static byte[] encode(TransactionMessage message) {
    ByteBuf out = Unpooled.buffer();
    MessageCodec.encode(message, out);
    return ByteBufUtil.getBytes(out);
  }

  static TransactionMessage decode(byte[] bytes) throws MalformedTransactionException {
    return MessageCodec.decode(Unpooled.wrappedBuffer(bytes));
  }

  @Test
  void bytesMatchTheGoldenFile() throws IOException {
    List<String> lines = new ArrayList<>();
    messages().forEach(message -> lines.add(line(message, encode(message))));
    RECORDS.forEach(record -> lines.add(line(record, RecordCodec.encode(record).array())));
    lines.add(line(ID, RecordCodec.key(ID).array()));
    if (System.getProperty("rewrite") != null) {
      Files.write(GOLDEN, lines);
    }
    assertThat(lines).isEqualTo(Files.readAllLines(GOLDEN));
  }

  private static String line(Object value, byte[] bytes) {
    return value.getClass().getSimpleName() + " " + HexFormat.of().formatHex(bytes);
  }

  @Test
  void homeDraftKeyHasItsGoldenBytes() {
    assertThat(HexFormat.of().formatHex(RecordCodec.homeDraftKey(ID).array()))
        .isEqualTo("000000038102030405060708f1f2f3f4f5f6f7f8" + "01");
  }

  @Test
  void everyKindOfMessageAndRecordReadsBack() throws MalformedTransactionException {
    for (TransactionMessage message : messages()) {
      assertThat(decode(encode(message))).isEqualTo(message);
    }
    for (TransactionRecord record : RECORDS) {
      assertThat(RecordCodec.decode(RecordCodec.encode(record))).isEqualTo(record);
    }
    assertThat(messages().stream().map(Object::getClass).distinct())
        .hasSameSizeAs(TransactionMessage.class.getPermittedSubclasses());
  }

  @Test
  void truncatedOrExtendedBytesAreRefused() {
    for (TransactionMessage message : messages()) {
      otherLengths(encode(message))
          .forEach(bytes ->
              assertThatThrownBy(() -> decode(bytes))
                  .isInstanceOf(MalformedTransactionException.class));
    }
    for (TransactionRecord record : RECORDS) {
      otherLengths(RecordCodec.encode(record).array())
          .forEach(bytes ->
              assertThatThrownBy(() -> RecordCodec.decode(Bytes.of(bytes)))
                  .isInstanceOf(MalformedTransactionException.class));
    }
  }

  private static Stream<byte[]> otherLengths(byte[] bytes) {
    return Stream.iterate(0, length -> length <= bytes.length + 1, length -> length + 1)
        .filter(length -> length != bytes.length)
        .map(length -> Arrays.copyOf(bytes, length));
  }

  @Test
  void changedByteIsRefusedOrReadExactly() {
    samples()
        .forEach(bytes -> {
          for (int at = 0; at < bytes.length; at++) {
            for (int mask : new int[] {0x01, 0x40, 0x80}) {
              byte[] changed = bytes.clone();
              changed[at] = (byte) (changed[at] ^ mask);
              TransactionCodecFuzzTest.check(changed);
            }
          }
        });
  }
}
