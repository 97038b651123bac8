package io.trivet.server.forward;

import io.netty.buffer.ByteBuf;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.ResponsePolicy;
import io.trivet.server.config.Config;
import io.trivet.server.config.ObservabilityOptions;
import io.trivet.server.resp.Request;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Merges the nodes' replies to SLOWLOG and COMMANDLOG into those of one log, and skips nodes that
/// do not answer. The ids of the entries are times, so the highest is the newest.
///
/// @param count the most entries that GET returns
/// @param maxLength of one log
record CommandLogMerge(long count, long maxLength) implements SpecialMerge {
  private static final long DEFAULT_COUNT = 10;

  private record Row(long id, ByteBuf encoded) {}

  /// Null for any other command.
  ///
  /// @param request that this node has executed, so it is valid
  static @Nullable CommandLogMerge of(CommandSpec spec, Request request, Config config) {
    if (spec.routing().response() != ResponsePolicy.COMMAND_LOG) {
      return null;
    }
    long count = request.count() > 2 && request.isInt64(2) ? request.int64(2) : DEFAULT_COUNT;
    long maxLength = maxLength(request, config);
    return new CommandLogMerge(count < 0 ? maxLength : Math.min(count, maxLength), maxLength);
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
  public boolean takesErrors() {
    return true;
  }

  @Override
  public void write(List<WholeReply> all, ByteBuf out) {
    List<WholeReply> replies = all.stream().filter(reply -> !reply.isError()).toList();
    if (replies.isEmpty() || replies.getFirst().startsWith("+")) {
      all.getFirst().copyRest(out);
      return;
    }
    if (!replies.getFirst().isArray()) {
      long length = Math.min(maxLength, replies.stream().mapToLong(WholeReply::number).sum());
      out.writeCharSequence(":" + length + "\r\n", StandardCharsets.US_ASCII);
      return;
    }
    List<Row> rows = new ArrayList<>();
    for (WholeReply reply : replies) {
      for (long left = reply.number(); left > 0; left--) {
        rows.add(read(reply));
      }
    }
    List<Row> newest =
        rows.stream().sorted(Comparator.comparingLong(Row::id).reversed()).limit(count).toList();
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
