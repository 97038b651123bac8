package io.trivet.server.forward;

import io.netty.buffer.ByteBuf;
import io.trivet.server.command.KeyCounts;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import io.trivet.server.resp.RespEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Adds the keys of the other nodes to this node's INFO, whose last section is Keyspace. The slots
/// of a node that did not answer stay listed as missing.
///
/// @param head the text before the fields of that section
/// @param protocol of the client
record KeyspaceMerge(String head, int protocol) implements SpecialMerge {
  /// What the other nodes are asked.
  static final Request REQUEST = Request.of("INFO", "keyspace");

  private static final String HEADLINE = "# Keyspace\r\n";

  /// Null if this node's reply needs nothing from others.
  static @Nullable KeyspaceMerge of(Reply own, int protocol) {
    String text = own instanceof Reply.Verbatim verbatim ? utf8(verbatim) : "";
    int start = text.lastIndexOf(HEADLINE);
    return start < 0 || !text.contains(KeyCounts.MISSING_SLOTS)
        ? null
        : new KeyspaceMerge(text.substring(0, start + HEADLINE.length()), protocol);
  }

  private static String utf8(Reply.Verbatim reply) {
    return new String(reply.text().array(), StandardCharsets.UTF_8);
  }

  @Override
  public boolean takesErrors() {
    return true;
  }

  @Override
  public void write(List<WholeReply> replies, ByteBuf out) {
    KeyCounts total = new KeyCounts();
    for (WholeReply reply : replies) {
      String text = reply.bytes().toString(StandardCharsets.ISO_8859_1);
      int start = text.lastIndexOf(HEADLINE);
      if (start >= 0) {
        total.addFields(text.substring(start + HEADLINE.length()));
      }
    }
    StringBuilder text = new StringBuilder(head);
    total.fields().forEach((name, value) -> text.append(name + ":" + value + "\r\n"));
    new RespEncoder().write(Reply.verbatim(text.toString()), out, protocol);
  }
}
