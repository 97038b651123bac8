package io.trivet.server.command.zset;

import io.trivet.server.command.ChunkedCommand;
import io.trivet.server.reply.Reply;
import io.trivet.server.reply.ReplySize;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.List;

/// Collects elements for an answer, with or without their scores, and refuses too many.
final class Elements implements ChunkedCommand.MemberReply {
  private final List<Bytes> members = new ArrayList<>();
  private final List<Reply> flat = new ArrayList<>();
  private final boolean withScores;
  private final ReplySize size;

  Elements(boolean withScores) {
    this.withScores = withScores;
    this.size = new ReplySize(withScores ? 2 : 1);
  }

  @Override
  public void visit(byte[] array, int from, int to, double score) {
    size.add((long) to - from);
    Bytes member = Bytes.copyOf(array, from, to);
    if (withScores) {
      flat.add(Reply.bulk(member));
      flat.add(Reply.number(score));
    } else {
      members.add(member);
    }
  }

  /// The members; with scores, pairs that RESP2 shows flat.
  @Override
  public Reply reply() {
    return withScores ? Reply.pairs(flat) : Reply.bulks(members);
  }

  /// The first member.
  Reply first() {
    return Reply.bulk(members.getFirst());
  }
}
