package io.trivet.server.resp;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.trivet.server.reply.BulkList;
import io.trivet.server.reply.Reply;
import io.trivet.server.reply.ReplySize;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class BulkListTest {

  @Test
  void isReadAndSentAsAListOfItsElements() {
    SplittableRandom random = new SplittableRandom(1);
    for (int round = 0; round < 200; round++) {
      List<Bytes> plain = new ArrayList<>();
      BulkList list = ReplySize.bulksFor(random.nextInt(60));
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
      BulkList list = ReplySize.bulksFor(count);
      long plainBytes = 0;
      for (int i = 0; i < count; i++) {
        int length = random.nextInt(5) == 0 ? random.nextInt(1 << random.nextInt(15)) : 5;
        list.visit(new byte[length], 0, length);
        plainBytes += 40 + length;
      }
      AtomicLong held = new AtomicLong();
      list.forEachBlock((block, _, _) -> held.addAndGet(block.length));
      assertThat(held.get()).isLessThan(3 * plainBytes);
    }
  }

  private static ByteBuf sent(Reply.Form form, List<Bytes> elements, int protocol) {
    ByteBuf out = Unpooled.buffer();
    new RespEncoder().write(new Reply.Bulks(form, elements), out, protocol);
    return out;
  }
}
