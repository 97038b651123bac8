package io.trivet.server.resp;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.trivet.server.reply.BulkList;
import io.trivet.server.reply.Reply;
import io.trivet.server.reply.ReplySize;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class BulkListTest {
  private static final byte[] NO_BLOCK = {};

  @Test
  void isReadAndSentAsAListOfItsElements() {
    SplittableRandom random = new SplittableRandom(1);
    byte[] used = new byte[BulkList.BLOCK_BYTES];
    for (int round = 0; round < 200; round++) {
      List<Bytes> plain = new ArrayList<>();
      BulkList list = ReplySize.bulksFor(random.nextInt(60), round % 2 == 0 ? NO_BLOCK : used);
      for (int i = 2 * random.nextInt(30); i > 0; i--) {
        byte[] bytes = new byte[2 + random.nextInt(1 << random.nextInt(16))];
        random.nextBytes(bytes);
        list.visit(bytes, 1, bytes.length - 1);
        plain.add(Bytes.copyOf(bytes, 1, bytes.length - 1));
        int any = random.nextInt(plain.size());
        assertThat(list.get(any)).isEqualTo(plain.get(any));
      }
      assertThat(list).isEqualTo(plain);
      for (Reply.Form form : Reply.Form.values()) {
        int protocol = random.nextInt(RespEncoder.RESP2, RespEncoder.RESP3 + 1);
        assertThat(sent(form, list, protocol)).isEqualTo(sent(form, plain, protocol));
      }
    }
  }

  /// EXEC keeps all its answers, and limits them by what is counted.
  @Test
  void holdsLittleMoreThanItsElementsHoweverTheirLengthsDiffer() {
    SplittableRandom random = new SplittableRandom(2);
    for (int round = 0; round < 2000; round++) {
      int count = random.nextInt(1, 40);
      BulkList list = ReplySize.bulksFor(count, NO_BLOCK);
      long plainBytes = 0;
      for (int i = 0; i < count; i++) {
        int length = random.nextInt(5) == 0 ? random.nextInt(1 << random.nextInt(15)) : 5;
        list.visit(new byte[length], 0, length);
        plainBytes += 40 + length;
      }
      assertThat(heldBytes(list)).isLessThan(3 * plainBytes);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {700, 2000, 2100, 5500, 8200, 16_384})
  void aLargeHashOfLongValuesHoldsAboutItsBytes(int valueBytes) {
    BulkList list = ReplySize.bulksFor(2000, NO_BLOCK);
    for (int i = 0; i < 1000; i++) {
      list.visit(new byte[12], 0, 12);
      list.visit(new byte[valueBytes], 0, valueBytes);
    }
    assertThat(heldBytes(list)).isLessThan(1200L * valueBytes);
  }

  private static long heldBytes(BulkList list) {
    Set<byte[]> blocks = Collections.newSetFromMap(new IdentityHashMap<>());
    list.forEachPiece((block, _, _) -> blocks.add(block));
    return blocks.stream().mapToLong(block -> block.length).sum();
  }

  private static ByteBuf sent(Reply.Form form, List<Bytes> elements, int protocol) {
    ByteBuf out = Unpooled.buffer();
    new RespEncoder().write(new Reply.Bulks(form, elements), out, protocol);
    return out;
  }
}
