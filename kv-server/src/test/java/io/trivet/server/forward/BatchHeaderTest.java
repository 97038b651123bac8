package io.trivet.server.forward;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class BatchHeaderTest {

  /// Each byte of a parcel is the last byte of its client's id.
  @Test
  void findsEveryParcelHoweverTheBytesArrive() {
    SplittableRandom random = new SplittableRandom(1);
    ByteBuf stream = Unpooled.buffer();
    int parcels = 0;
    for (int batch = 0; batch < 40; batch++) {
      int count = random.nextInt(1, batch % 10 == 0 ? 300 : 4);
      ByteBuf requests = Unpooled.buffer();
      stream.writeInt(count);
      for (int i = 0; i < count; i++) {
        int client = random.nextInt();
        int length = random.nextInt(1, 12);
        stream.writeInt(client).writeInt(length);
        for (int j = 0; j < length; j++) {
          requests.writeByte(client);
        }
      }
      stream.writeBytes(requests);
      parcels += count;
    }

    BatchHeader header = new BatchHeader();
    while (stream.isReadable()) {
      ByteBuf in = stream.readSlice(Math.min(random.nextInt(1, 30), stream.readableBytes()));
      while (header.read(in) && in.isReadable()) {
        assertThat(in.getByte(in.readerIndex())).isEqualTo((byte) header.client());
        int ahead = random.nextInt((int) Math.min(header.leftBytes(), in.readableBytes()));
        long through = header.bytesThroughParcel(ahead);
        int step = (int) Math.min(through, in.readableBytes());
        header.skip(step);
        assertThat(header.isWithinParcel()).isEqualTo(step < through);
        assertThat(in.getByte(in.readerIndex() + ahead)).isEqualTo((byte) header.lastClient());
        in.skipBytes(step);
      }
    }
    assertThat(header.begunParcels()).isEqualTo(parcels);
  }

  @ParameterizedTest
  @ValueSource(strings = {"00000000", "ffffffff", "7fffffff", "000000010000000100000000"})
  void refusesImpossibleCountsAndLengths(String hex) {
    ByteBuf in = Unpooled.wrappedBuffer(ByteBufUtil.decodeHexDump(hex));

    assertThatIllegalArgumentException().isThrownBy(() -> new BatchHeader().read(in));
  }
}
