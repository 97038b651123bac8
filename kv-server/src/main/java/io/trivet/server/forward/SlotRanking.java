package io.trivet.server.forward;

import io.netty.buffer.ByteBuf;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.ResponsePolicy;
import io.trivet.server.command.SlotQuery;
import io.trivet.server.resp.Request;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Merges the shards' replies to CLUSTER SLOT-STATS, in the order and with the limit that the
/// request asks for.
///
/// @param request owns its arguments
record SlotRanking(Request request) implements SpecialMerge {
  /// One element of a shard's reply.
  private record Row(int slot, long value, ByteBuf encoded) {}

  /// Null for any other command.
  static @Nullable SlotRanking of(CommandSpec spec, Request request) {
    return spec.routing().response() == ResponsePolicy.SLOT_STATS
        ? new SlotRanking(request.copy())
        : null;
  }

  /// Merges replies, none of which is an error; so the request is valid.
  @Override
  public void write(List<WholeReply> replies, ByteBuf out) {
    SlotQuery query = SlotQuery.of(request);
    List<Row> rows = new ArrayList<>();
    for (WholeReply reply : replies) {
      for (long left = reply.number(); left > 0; left--) {
        rows.add(read(reply, query.metric()));
      }
    }
    List<Row> selected = query.select(rows.stream(), Row::slot, Row::value);
    out.writeCharSequence("*" + selected.size() + "\r\n", StandardCharsets.US_ASCII);
    selected.forEach(row -> out.writeBytes(row.encoded()));
  }

  /// Reads a slot and its map of metrics, which in RESP2 is a flat array.
  private static Row read(WholeReply reply, String metric) {
    int from = reply.bytes().readerIndex();
    reply.number();
    int slot = (int) reply.number();
    long value = 0;
    for (long left = reply.isArray() ? reply.number() / 2 : reply.number(); left > 0; left--) {
      reply.number();
      boolean isWanted = reply.text().equals(metric);
      long amount = reply.number();
      value = isWanted ? amount : value;
    }
    return new Row(slot, value, reply.bytes().slice(from, reply.bytes().readerIndex() - from));
  }
}
