package io.trivet.server.dump;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.command.CommandFixture;
import io.trivet.server.node.AllCommands;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.EncodingLimits;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// RESTORE of payloads that Redis 8.8.0 and Valkey 9.1.0 have dumped.
final class NewerPayloadsTest {
  /// Five entries; of the four pending ones, XNACK has released 3-1 and then 2-1.
  private static final String RELEASED_NODES =
      "1b011000000000000000010000000000000001c330404411440000001e00050100010101816102000102200a400c"
          + "000420090001e00009401580130003e00013000480090101ff";

  private static final String RELEASED_STATE =
      "05050101010000050101670401040400000000000000010000000000000001f9772fc3a201000001000000000000"
          + "000200000000000000010000000000000000817fffffffffffffff000000000000000300000000000000010000"
          + "0000000000000100000000000000040000000000000001f9772fc3a201000001010163f9772fc3a2010000f977"
          + "2fc3a2010000020000000000000001000000000000000100000000000000040000000000000001020000000000"
          + "000003000000000000000100000000000000020000000000000001406440640000000e00";

  /// Three entries, two idempotent producers and settings from XCFGSET.
  private static final String PRODUCER_NODES =
      "1b0110000001a2c32f77ff0000000000000000c3283011300000001400030100010101816102000102200a400c00"
          + "0420090001e002090001200f020401ff";

  private static final String PRODUCER_STATE =
      "0381000001a2c32f78000181000001a2c32f77ff000000030053880702017001016a81000001a2c32f7800000171"
          + "011024e542a55e77b8da287ecaeeeab674a281000001a2c32f78000103020e00";

  private static final String PLAIN_STREAM =
      "1b0110000000000000000100000000000000011c1c0000000a00010100010101816102000102010001000101010401"
          + "ff010101010100000100406440640000000e00a05faef5c0285e7b";

  private final CommandFixture fixture =
      new CommandFixture(AllCommands.declared(), EncodingLimits.defaults());

  @AfterEach
  void close() {
    fixture.close();
  }

  @ParameterizedTest
  @CsvSource({
    "STRLEN, 1, 00c0020e00fdf968c3abe76aba",
    "STRLEN, 1, 00c00250004088792d6686193f",
    "LLEN, 2, 1201020c0c00000002008161020101ff0e00e6cdf35cff24bef4",
    "LLEN, 2, 1201020c0c00000002008161020101ff50005bbce2b23245cd71",
    "SCARD, 2, 140d0d0000000200816102816202ff0e0011686fb8e70f2bac",
    "SCARD, 2, 140d0d0000000200816102816202ff5000ac197e562a6e5829",
    "ZCARD, 1, 110c0c00000002008161020101ff0e00da5e16c7849a2773",
    "ZCARD, 1, 110c0c00000002008161020101ff5000672f072949fb54f6"
  })
  void restoresTheSharedLayoutsOfBothServers(String command, long length, String payload) {
    assertThat(restore(payload)).isEqualTo(Reply.OK);
    assertThat(fixture.run(command, "k")).isEqualTo(new Reply.Int64(length));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "1900d8c32cbb0300001d1d00000006008161020101f400d8c32cbb0300000981620202010001ff0e00fc8995e33a83163c",
        "16020161c00100d8c32cbb0300000162c002ffffffffffffffff50005f5f2bc0a7e3b8d3"
      })
  void restoresFieldExpiryInBothDialects(String payload) {
    assertThat(restore(payload)).isEqualTo(Reply.OK);
    assertThat(fixture.run("HPEXPIRETIME", "k", "FIELDS", "1", "a").toString())
        .contains("4102444800000");
    assertThat(fixture.run("HPEXPIRETIME", "k", "FIELDS", "1", "b").toString()).contains("=-1");
  }

  @Test
  void dumpsReleasedEntriesAndProducersAsRedisDoes() {
    assertThat(restore(RELEASED_NODES + RELEASED_STATE + "9a76ceb2fe97404b")).isEqualTo(Reply.OK);
    assertThat(dumpWithoutChecksum()).startsWith("1b").endsWith(RELEASED_STATE);
    assertThat(restore(PRODUCER_NODES + PRODUCER_STATE + "0c59a7736c248cbb")).isEqualTo(Reply.OK);
    assertThat(dumpWithoutChecksum()).startsWith("1b").endsWith(PRODUCER_STATE);
  }

  @Test
  void onlyAStreamWithNewStateWaitsForAllPeersToBeUpgraded() {
    fixture.keyspace().hasOlderPeers(true);
    assertThat(restore(PRODUCER_NODES + PRODUCER_STATE + "0c59a7736c248cbb").toString())
        .contains("needs peer version 3");
    assertThat(restore(PLAIN_STREAM)).isEqualTo(Reply.OK);
    assertThat(dumpWithoutChecksum()).startsWith("13").endsWith("0a00");
  }

  @Test
  void restoresOrRefusesNewStreamStateWithAnyByteChanged() {
    for (String hex : List.of(RELEASED_NODES + RELEASED_STATE, PRODUCER_NODES + PRODUCER_STATE)) {
      byte[] body = HexFormat.of().parseHex(hex);
      for (int at = 0; at < body.length - Short.BYTES; at++) {
        byte[] changed = body.clone();
        changed[at]++;
        Reply reply = restore(Payload.seal(14, out -> out.raw(changed, 0, body.length - 2)));
        if (!reply.equals(Reply.OK)) {
          assertThat(reply.toString()).as("byte %d", at).contains("Bad data format");
        }
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "12, 22, unknown value type 22 in RDB version 12",
    "80, 24, unknown value type 24 in RDB version 80",
    "14, 28, arrays are not supported",
    "14, 7, module values are not supported",
    "14, 243, key metadata of modules",
    "15, 0, unknown RDB version 15",
    "81, 0, unknown RDB version 81"
  })
  void namesWhatItCannotRestore(int version, int type, String message) {
    assertThat(restore(Payload.seal(version, out -> out.octet(type))).toString()).contains(message);
  }

  private String dumpWithoutChecksum() {
    Bytes payload = ((Reply.Bulk) fixture.run("DUMP", "k")).value();
    return HexFormat.of().formatHex(payload.array(), 0, payload.length() - Long.BYTES);
  }

  private Reply restore(String hex) {
    return restore(Bytes.of(HexFormat.of().parseHex(hex)));
  }

  private Reply restore(Bytes payload) {
    return fixture.run(
        Request.of(
            List.of(
                Bytes.utf8("RESTORE"),
                Bytes.utf8("k"),
                Bytes.utf8("0"),
                payload,
                Bytes.utf8("REPLACE"))));
  }
}
