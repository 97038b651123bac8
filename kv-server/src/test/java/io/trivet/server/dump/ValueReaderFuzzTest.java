package io.trivet.server.dump;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.trivet.server.command.CommandFixture;
import io.trivet.server.command.generic.GenericCommands;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.EncodingLimits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Whatever stands in a well-sealed payload: it is refused, or becomes a value that the log replays
/// and DUMP gives back.
///
/// As a plain test it runs its corpus; see `RequestDecoderFuzzTest` for how to search.
final class ValueReaderFuzzTest {
  private static final Path CORPUS =
      Path.of(
          "src/test/resources/io/trivet/server/dump/ValueReaderFuzzTestInputs/restoresOrRefuses");
  private static final Reply MALFORMED = Reply.error(ErrorText.PAYLOAD_FORMAT);

  private final CommandFixture fixture =
      new CommandFixture(GenericCommands.all(), EncodingLimits.defaults());

  @AfterEach
  void close() {
    fixture.close();
  }

  @FuzzTest(maxDuration = "60s")
  void restoresOrRefuses(byte[] body) {
    Reply reply = restore(body);
    if (!reply.equals(Reply.OK)) {
      assertThat(reply.toString()).contains(ErrorText.PAYLOAD_FORMAT.text());
    }
    if (reply.equals(Reply.OK)) {
      assertThat(restore(((Reply.Bulk) fixture.run("DUMP", "k")).value())).isEqualTo(Reply.OK);
    }
  }

  @Test
  void restoresOrRefusesTheCorpusWithAnyByteChanged() throws IOException {
    try (Stream<Path> files = Files.list(CORPUS)) {
      for (Path file : files.sorted().toList()) {
        byte[] body = Files.readAllBytes(file);
        for (int at = 0; at < body.length; at++) {
          restoresOrRefuses(Arrays.copyOf(body, at));
          for (int octet : new int[] {0, 0x80, 0xFF, body[at] + 1}) {
            byte[] changed = body.clone();
            changed[at] = (byte) octet;
            restoresOrRefuses(changed);
          }
        }
      }
    }
  }

  /// Redis takes the first two unless it is told to look, and tries to allocate the others.
  @Test
  void refusesWhatWouldBreakAValueOrFillTheHeap() throws IOException {
    for (String name : List.of("field-twice", "score-nan-text", "lzf-claims-much", "count-huge")) {
      assertThat(restore(Files.readAllBytes(CORPUS.resolve(name)))).as(name).isEqualTo(MALFORMED);
    }
  }

  @Test
  void takesThePackedSetsOfNewerVersions() throws IOException {
    assertThat(restore(Files.readAllBytes(CORPUS.resolve("set-listpack")))).isEqualTo(Reply.OK);
    assertThat(fixture.run("SORT", "k", "ALPHA"))
        .isEqualTo(Reply.bulks(Stream.of("3", "a", "b").map(Bytes::utf8).toList()));
  }

  private Reply restore(byte[] body) {
    return restore(Payload.seal(out -> out.raw(body, 0, body.length)));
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
