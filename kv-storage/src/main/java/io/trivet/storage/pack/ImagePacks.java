package io.trivet.storage.pack;

import io.trivet.storage.object.SealedText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// The file in a copy of a tiered checkpoint that names its packs.
///
/// @param list the sender's reference list, which is not superseded while that copy exists; empty
///   if it has published none since its start
public record ImagePacks(String list, List<PackInfo> packs) {
  /// Persistent: never change, never reuse.
  public static final String FILE = "TIER-PACKS";

  private static final String KIND = "packs";

  byte[] encode() {
    SealedText text = new SealedText(KIND).line("list", list);
    packs.forEach(pack -> pack.write(text));
    return text.seal();
  }

  public static ImagePacks decode(byte[] bytes) throws IOException {
    return SealedText.read(
        KIND,
        FILE,
        bytes,
        lines -> new ImagePacks(SealedText.word(lines, "list"), PackInfo.allIn(lines)));
  }

  /// Those of the image in a directory; none if it is not tiered.
  public static ImagePacks in(Path image) throws IOException {
    Path file = image.resolve(FILE);
    return Files.notExists(file) ? new ImagePacks("", List.of()) : decode(Files.readAllBytes(file));
  }
}
