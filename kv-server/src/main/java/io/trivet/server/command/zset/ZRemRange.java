package io.trivet.server.command.zset;

import static io.trivet.server.command.Arguments.int64;
import static io.trivet.server.command.Arguments.key;
import static io.trivet.server.command.CommandFlag.WRITE;
import static io.trivet.server.command.CommandGroup.SORTED_SET;
import static io.trivet.server.command.KeyFlag.DELETE;
import static io.trivet.server.command.KeyFlag.RW;

import io.trivet.server.command.Call;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.GrowingResult;
import io.trivet.server.command.IndexRange;
import io.trivet.server.command.Int64Arg;
import io.trivet.server.command.KeyArg;
import io.trivet.server.command.MemberPages;
import io.trivet.server.command.ParsedArg;
import io.trivet.server.reply.Reply;
import io.trivet.storage.event.KeyEvent;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.txn.ZSetEditor;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.LexBound;
import io.trivet.storage.value.ScoreBound;
import io.trivet.storage.value.ScoredVisitor;
import io.trivet.storage.value.ZSetValue;
import java.util.ArrayList;
import java.util.List;

/// ZREMRANGEBYRANK, ZREMRANGEBYSCORE, ZREMRANGEBYLEX: remove a range.
public final class ZRemRange {
  private static final int MEMBERS_AT_ONCE = 1000;

  /// A set with cold pages is rebuilt if it loses at least so many members for each that remains.
  private static final int REBUILD_RATIO = 4;

  private static final KeyArg KEY = key("key", RW, DELETE);
  private static final Int64Arg FIRST_RANK = int64("start");
  private static final Int64Arg LAST_RANK = int64("stop");
  private static final ParsedArg<ScoreBound> MIN_SCORE = Bounds.scoreArg("min");
  private static final ParsedArg<ScoreBound> MAX_SCORE = Bounds.scoreArg("max");
  private static final ParsedArg<LexBound> MIN_MEMBER = Bounds.memberArg("min");
  private static final ParsedArg<LexBound> MAX_MEMBER = Bounds.memberArg("max");

  public static final CommandSpec ZREMRANGEBYRANK =
      named("ZREMRANGEBYRANK", "2.0.0")
          .summary("Removes the members of a range of ranks.")
          .arguments(KEY, FIRST_RANK, LAST_RANK)
          .handler(ZRemRange::byRank);

  public static final CommandSpec ZREMRANGEBYSCORE =
      named("ZREMRANGEBYSCORE", "1.2.0")
          .summary("Removes the members of a range of scores.")
          .arguments(KEY, MIN_SCORE, MAX_SCORE)
          .handler(ZRemRange::byScore);

  public static final CommandSpec ZREMRANGEBYLEX =
      named("ZREMRANGEBYLEX", "2.8.9")
          .summary("Removes the members of a range of members, where all scores are equal.")
          .arguments(KEY, MIN_MEMBER, MAX_MEMBER)
          .handler(ZRemRange::byMember);

  private ZRemRange() {}

  private static CommandSpec.Builder named(String name, String since) {
    return CommandSpec.named(name)
        .since(since)
        .group(SORTED_SET)
        .complexity(
            "O(log(N)+M*log(N)), N being the size of the sorted set and M the number of members"
                + " removed")
        .flags(WRITE);
  }

  private static Reply byRank(Call call, KeyspaceTxn txn) {
    return remove(
        call,
        txn,
        KeyEvent.ZREMRANGEBYRANK,
        new ElementRange.Ranks(call.get(FIRST_RANK), call.get(LAST_RANK)));
  }

  private static Reply byScore(Call call, KeyspaceTxn txn) {
    return remove(
        call,
        txn,
        KeyEvent.ZREMRANGEBYSCORE,
        new ElementRange.Scores(call.get(MIN_SCORE), call.get(MAX_SCORE)));
  }

  private static Reply byMember(Call call, KeyspaceTxn txn) {
    return remove(
        call,
        txn,
        KeyEvent.ZREMRANGEBYLEX,
        new ElementRange.Members(call.get(MIN_MEMBER), call.get(MAX_MEMBER)));
  }

  /// Replies with the number of members removed.
  private static Reply remove(Call call, KeyspaceTxn txn, KeyEvent event, ElementRange range) {
    Bytes key = call.get(KEY);
    ZSetValue zset = txn.view(CollectionType.ZSET, key);
    if (zset == null) {
      return Reply.integer(0);
    }
    IndexRange ranks = range.in(zset, false);
    if (ranks.size() == zset.size()) {
      txn.remove(key);
    } else if (isCheaperToRebuild(zset, ranks)) {
      txn.putCollection(key, remainder(zset, ranks, txn), txn.expiresAtMs(key));
    } else {
      MemberPages.requireRanks(txn, zset, ranks.from(), ranks.to());
      remove(ranks, txn.edit(CollectionType.ZSET, key));
    }
    if (ranks.size() > 0) {
      txn.raise(event, key);
    }
    return Reply.integer(ranks.size());
  }

  /// The members of a range are scattered over the tree that is ordered by hash, so removing them
  /// needs up to one page each in memory. The remainder is on adjacent pages of the other tree. Its
  /// copy needs room to write, so it must be smaller than what a removal would read.
  private static boolean isCheaperToRebuild(ZSetValue zset, IndexRange removed) {
    int remaining = zset.size() - removed.size();
    return zset.hasColdPages()
        && removed.size() > MEMBERS_AT_ONCE
        && removed.size() / REBUILD_RATIO >= remaining
        && zset.contentBytes() - zset.residentBytes()
            > zset.contentBytes() / zset.size() * remaining;
  }

  private static ZSetValue remainder(ZSetValue zset, IndexRange removed, KeyspaceTxn txn) {
    ZSetValue result = ZSetValue.create();
    ScoredVisitor copy = GrowingResult.into(result, txn);
    zset.forEach(0, removed.from(), copy);
    zset.forEach(removed.to(), zset.size(), copy);
    return result;
  }

  /// A part at a time: a range may have any number of members, and each is copied.
  private static void remove(IndexRange ranks, ZSetEditor zset) {
    for (int left = ranks.size(); left > 0; left -= MEMBERS_AT_ONCE) {
      List<Bytes> members = new ArrayList<>();
      zset.value()
          .forEach(
              ranks.from(),
              ranks.from() + Math.min(left, MEMBERS_AT_ONCE),
              (array, from, to, _) -> members.add(Bytes.copyOf(array, from, to)));
      members.forEach(zset::remove);
    }
  }
}
