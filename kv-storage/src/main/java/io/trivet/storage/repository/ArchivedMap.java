package io.trivet.storage.repository;

import io.trivet.storage.object.SealedText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/// A cluster map, and the time at which it was in force.
///
/// @param text empty for a node or a group
public record ArchivedMap(long timeMs, String text) {

  private static final String KIND = "cluster-map";

  byte[] encode() {
    return new SealedText(KIND)
        .line("map", Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8)))
        .seal();
  }

  static ArchivedMap decode(long timeMs, String key, byte[] bytes) throws IOException {
    byte[] text =
        SealedText.read(
            KIND, key, bytes, lines -> Base64.getDecoder().decode(SealedText.word(lines, "map")));
    return new ArchivedMap(timeMs, new String(text, StandardCharsets.UTF_8));
  }
}
