package io.trivet.storage.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/// Rows whose checksums are right may still be anything: the decoders refuse them or read them
/// within their bounds.
final class DamagedPagesTest {
  private static final int ROUNDS = 10_000;

  private final Random random = new Random(1);
  private final PageMemory memory = new PageMemory(PageLimits.DEFAULT);

  @Test
  void aLeafIsRefusedOrReadWithinItsBlock() {
    Cells sound = new Cells(memory, Integer.BYTES, 0);
    sound.insert(0, 1, new byte[] {1}, new byte[2], 300);
    sound.insert(1, 2, Cell.NO_BYTES, Cell.NO_BYTES, 0);
    sound.insert(2, 3, new byte[3], new byte[1], 0);
    memory.useNative(new CountingMeter());
    fuzz(
        sound.toRow(),
        row -> {
          Cells cells = Cells.ofRow(memory, Integer.BYTES, row, 3);
          for (int index = 0; index < 3; index++) {
            cells.read(index, new Cell());
          }
          assertThat(cells.toRow()).isEqualTo(row);
          cells.free();
        });
    assertThat(memory.nativeBytes()).isZero();
  }

  /// Regression: the first cell was taken for one byte long, and read as two.
  @Test
  void aLengthWithNeedlessBytesIsRefused() {
    assertThatThrownBy(() -> Cells.ofRow(memory, 0, new byte[] {(byte) 0x80, 0}, 2))
        .isInstanceOf(CorruptPageException.class);
  }

  @Test
  void aBranchIsRefusedOrHasItsCells() {
    PageTree tree = new PageSet(PageLimits.DEFAULT, 0).addTree(Long.BYTES);
    Branch branch = Branch.over(Node.cold(tree, 0, new PageRef(1, 200, 4000, -1)));
    branch.insert(1, Node.cold(tree, 0, new PageRef(300, 5, 70, 9)), 7, new byte[3]);
    fuzz(
        BranchRow.encode(branch, Long.BYTES),
        row ->
            assertThat(
                    BranchRow.decode(row, Long.BYTES, 205).stream()
                        .mapToInt(child -> child.ref().count())
                        .sum())
                .isEqualTo(205));
  }

  @Test
  void aHeaderIsRefusedOrIsWhatItEncodesTo() {
    HeaderRow.Root root = new HeaderRow.Root(4, 1, 9000, new PageRef(4, 500, 60, 7));
    byte[] sound = new HeaderRow(PageLimits.DEFAULT, 1, 5, 0, List.of(root, root)).encode();
    fuzz(
        Arrays.copyOf(sound, sound.length - Integer.BYTES),
        content -> {
          byte[] row =
              ByteBuffer.allocate(content.length + Integer.BYTES)
                  .put(content)
                  .putInt(PageRef.checksum(content))
                  .array();
          assertThat(HeaderRow.decode(row).encode()).isEqualTo(row);
        });
  }

  private void fuzz(byte[] sound, Consumer<byte[]> decoder) {
    decoder.accept(sound);
    int refused = 0;
    for (int round = 0; round < ROUNDS; round++) {
      int length = random.nextInt(4) == 0 ? random.nextInt(sound.length + 9) : sound.length;
      byte[] row = Arrays.copyOf(sound, length);
      for (int flips = random.nextInt(4); flips > 0 && length > 0; flips--) {
        int at = random.nextInt(length);
        int end = random.nextInt(8) == 0 ? Math.min(length, at + random.nextInt(12)) : at + 1;
        Arrays.fill(row, at, end, (byte) (random.nextBoolean() ? random.nextInt() : 0x80));
      }
      try {
        decoder.accept(row);
      } catch (CorruptPageException _) {
        refused++;
      }
    }
    assertThat(refused).isBetween(ROUNDS / 10, ROUNDS * 9 / 10);
  }
}
