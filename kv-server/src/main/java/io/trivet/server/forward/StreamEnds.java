package io.trivet.server.forward;

import io.netty.buffer.ByteBuf;
import io.trivet.server.command.BlockingHandler;
import io.trivet.server.command.Call;
import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandGroup;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.KeyPositions;
import io.trivet.server.resp.Request;
import io.trivet.server.session.CrossShardPrefix;
import io.trivet.storage.value.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/// Where the streams end whose `$` an XREAD waits behind on another node. Should the wait go on at
/// the next primary, `$` would mean a later id there, and entries in between would be passed by.
///
/// So each is asked just before the XREAD, over the same lane, and the call remembers its request
/// with the answer in place of `$`. What lies behind that id was added after the client asked.
final class StreamEnds {
  private static final Bytes LAST = Bytes.utf8("$");

  /// `*1 *2 $41` and the longest id are within so many bytes.
  private static final int ID_END = 64;

  private StreamEnds() {}

  /// Asks for the ends, if the call is such an XREAD.
  ///
  /// @param isCrossShard whether its streams may be in other shards than the lane's
  static void ask(Call call, Lane lane, boolean isCrossShard, PendingRequests pending) {
    CommandSpec spec = call.spec();
    if (spec.group() != CommandGroup.STREAM
        || spec.has(CommandFlag.WRITE)
        || !(spec.handler() instanceof BlockingHandler handler)
        || handler.timeoutMs().applyAsLong(call) == BlockingHandler.NOT_AT_ALL) {
      return;
    }
    Request request = call.request();
    KeyPositions keys = new KeyPositions();
    int count = spec.keys(request, keys) ? keys.count() : 0;
    for (int i = 0; i < count; i++) {
      int idWord = keys.word(i) + count;
      if (request.word(idWord).equals(LAST)) {
        List<Bytes> question =
            new ArrayList<>(Request.of("XREVRANGE", "", "+", "-", "COUNT", "1").words(0, 6));
        question.set(1, request.word(keys.word(i)));
        Request plain = Request.of(question);
        Request sent = isCrossShard ? CrossShardPrefix.of(plain) : plain;
        var _ = pending.ask(lane, sent, false, reply -> fix(call, idWord, reply));
      }
    }
  }

  /// An error is left to the XREAD, which meets it too.
  private static void fix(Call call, int idWord, WholeReply reply) {
    if (!reply.isError()) {
      ByteBuf bytes = reply.bytes();
      int length = Math.min(ID_END, bytes.readableBytes());
      String[] lines =
          bytes
              .toString(bytes.readerIndex(), length, StandardCharsets.ISO_8859_1)
              .split("\r\n", -1);
      Request before = call.remembered() instanceof Request fixed ? fixed : call.request();
      List<Bytes> words = new ArrayList<>(before.words(0, before.count()));
      words.set(idWord, Bytes.utf8(lines[0].equals("*1") ? lines[3] : "0"));
      call.remember(Request.of(words));
    }
    reply.release();
  }
}
