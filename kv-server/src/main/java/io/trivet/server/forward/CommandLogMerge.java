package io.trivet.server.forward;

import io.netty.buffer.ByteBuf;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.config.Config;
import io.trivet.server.config.ObservabilityOptions;
import io.trivet.server.resp.Request;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Merges the nodes' replies to GET and LEN of SLOWLOG and COMMANDLOG into those of one log. The
/// ids of their entries are times, so the highest is the newest.
///
/// @param limit the most entries to return or count
record CommandLogMerge(long limit) implements SpecialMerge {
  private static final long DEFAULT_COUNT = 10;

  private record Row(long id, ByteBuf encoded) {}

  /// Null for any other command.
  ///
  /// @param request that this node has executed, so it is valid
  static @Nullable CommandLogMerge of(CommandSpec spec, Request request, Config config) {
    long slow = config.get(ObservabilityOptions.SLOWLOG_MAX_LEN);
    return switch (spec.name()) {
      case "slowlog|len" -> new CommandLogMerge(slow);
      case "slowlog|get" -> newest(request.count() > 2 ? request.int64(2) : DEFAULT_COUNT, slow);
      case "commandlog|len" -> new CommandLogMerge(maxLength(request, config));
      case "commandlog|get" -> newest(request.int64(2), maxLength(request, config));
      default -> null;
    };
  }

  private static CommandLogMerge newest(long count, long maxLength) {
    return new CommandLogMerge(count < 0 ? maxLength : Math.min(count, maxLength));
  }

  private static long maxLength(Request request, Config config) {
    String type = request.word(request.count() - 1).toString().toLowerCase(Locale.ROOT);
    return config.get(
        switch (type) {
          case "large-request" -> ObservabilityOptions.COMMANDLOG_LARGE_REQUEST_MAX_LEN;
          case "large-reply" -> ObservabilityOptions.COMMANDLOG_LARGE_REPLY_MAX_LEN;
          default -> ObservabilityOptions.SLOWLOG_MAX_LEN;
        });
  }

  @Override
  public void write(List<WholeReply> replies, ByteBuf out) {
    if (!replies.getFirst().isArray()) {
      long count = Math.min(limit, replies.stream().mapToLong(WholeReply::number).sum());
      out.writeCharSequence(":" + count + "\r\n", StandardCharsets.US_ASCII);
      return;
    }
    List<Row> rows = new ArrayList<>();
    for (WholeReply reply : replies) {
      for (long left = reply.number(); left > 0; left--) {
        rows.add(read(reply));
      }
    }
    List<Row> newest =
        rows.stream().sorted(Comparator.comparingLong(Row::id).reversed()).limit(limit).toList();
    out.writeCharSequence("*" + newest.size() + "\r\n", StandardCharsets.US_ASCII);
    newest.forEach(row -> out.writeBytes(row.encoded()));
  }

  private static Row read(WholeReply reply) {
    int from = reply.bytes().readerIndex();
    long fields = reply.number();
    long id = reply.number();
    for (long left = fields - 1; left > 0; left--) {
      reply.skipElement();
    }
    return new Row(id, reply.bytes().slice(from, reply.bytes().readerIndex() - from));
  }
}
