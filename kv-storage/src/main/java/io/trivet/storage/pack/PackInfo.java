package io.trivet.storage.pack;

import io.trivet.storage.object.Chunk;
import io.trivet.storage.object.SealedText;
import java.util.ArrayList;
import java.util.List;

/// A pack, with its size and its name in a backup.
public record PackInfo(PackId id, int bytes, Chunk chunk) {
  private static final String LINE = "pack";

  public static PackInfo of(PackId id, byte[] content) {
    return new PackInfo(id, content.length, Chunk.of(content));
  }

  public void write(SealedText text) {
    text.line(LINE, id, bytes, chunk.sha256());
  }

  /// Reads the lines that [#write] has added.
  public static List<PackInfo> allIn(List<List<String>> lines) {
    List<PackInfo> packs = new ArrayList<>();
    for (List<String> line : lines) {
      if (line.getFirst().equals(LINE)) {
        PackId id = PackId.parse(line.get(1));
        if (id == null) {
          throw new IllegalArgumentException("invalid pack name " + line.get(1));
        }
        packs.add(new PackInfo(id, Integer.parseInt(line.get(2)), new Chunk(line.get(3))));
      }
    }
    return packs;
  }
}
