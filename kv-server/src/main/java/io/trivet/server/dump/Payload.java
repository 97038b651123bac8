package io.trivet.server.dump;

import static io.trivet.server.rdb.MalformedRdbException.require;

import io.trivet.server.command.LongWords;
import io.trivet.server.rdb.ByteCursor;
import io.trivet.server.rdb.MalformedRdbException;
import io.trivet.server.rdb.PayloadFooter;
import io.trivet.server.rdb.RdbReader;
import io.trivet.server.rdb.RdbVersion;
import io.trivet.server.rdb.RdbWriter;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.Consumer;

/// The envelope of what DUMP gives and RESTORE takes: a body and a [PayloadFooter].
public final class Payload {
  /// Of a payload that is made: what RESTORE takes as one word.
  private static final long MOST_BYTES = Math.min(1L << 30, LongWords.MOST_ELEMENT_BYTES);

  /// No client could have sent a longer string.
  private static final int MOST_STRING_BYTES = 512 << 20;

  /// Decodes the body of a payload.
  @FunctionalInterface
  public interface BodyDecoder<T> {
    T decode(RdbReader body, RdbVersion version) throws IOException;
  }

  private Payload() {}

  /// The payload of what `body` writes. That is called twice and must write the same: the first
  /// time it is only measured, so that no more memory is taken than the payload has.
  ///
  /// @throws CommandError if it is too large for the heap
  public static Bytes seal(Consumer<RdbWriter> body) {
    return seal(RdbVersion.WRITTEN, body);
  }

  /// [#seal(Consumer)] of a body that older versions cannot read.
  static Bytes seal(int version, Consumer<RdbWriter> body) {
    RdbWriter measure = new RdbWriter(null);
    body.accept(measure);
    requireRoom(measure.size());
    byte[] payload = new byte[(int) measure.size() + PayloadFooter.BYTES];
    body.accept(new RdbWriter(payload));
    PayloadFooter.write(payload, version);
    return Bytes.of(payload);
  }

  /// Checks the footer and decodes the body.
  ///
  /// @throws CommandError if the version is unknown, the checksum wrong or the body malformed
  public static <T> T read(Bytes payload, BodyDecoder<T> decoder) {
    int bodyBytes = payload.length() - PayloadFooter.BYTES;
    if (bodyBytes < 0 || !PayloadFooter.isIntact(payload)) {
      throw new CommandError(ErrorText.PAYLOAD_FOOTER);
    }
    RdbVersion version = PayloadFooter.version(payload);
    if (!version.isKnown()) {
      throw new CommandError( // tools match the text of Redis, so it comes first
          "%s: unknown RDB version %d (supported: up to %d, and %d)"
              .formatted(
                  ErrorText.PAYLOAD_FOOTER.text(),
                  version.number(),
                  RdbVersion.NEWEST_OF_REDIS,
                  RdbVersion.VALKEY_9));
    }
    ByteCursor body = new ByteCursor(payload.array(), bodyBytes);
    try {
      return decoder.decode(RdbReader.of(body, Payload::checkExpansion), version);
    } catch (MalformedRdbException _) {
      throw new CommandError(ErrorText.PAYLOAD_FORMAT);
    } catch (IOException e) {
      throw new UncheckedIOException("a payload in memory needs no I/O", e);
    }
  }

  private static void checkExpansion(long bytes) {
    require(bytes <= MOST_STRING_BYTES);
    LongWords.requireElement((int) bytes);
  }

  /// Refuses to make a payload with a body of this size if it is too large.
  static void requireRoom(long bodyBytes) {
    if (bodyBytes + PayloadFooter.BYTES > MOST_BYTES) {
      throw new CommandError(ErrorText.REPLY_TOO_LARGE);
    }
  }
}
