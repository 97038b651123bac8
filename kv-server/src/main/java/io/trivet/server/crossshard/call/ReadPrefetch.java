package io.trivet.server.crossshard.call;

import io.trivet.server.command.CommandFlag;
import io.trivet.server.crossshard.strategy.ScriptRounds.Command;
import io.trivet.server.reply.Reply;
import io.trivet.server.reply.ReplySize;
import io.trivet.server.script.ReplyHints;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Batches the reads of a script that loops over keys and branches on each reply (ADR 0134).
///
/// The script *runs ahead* on guessed replies, and executes nothing. The reads that it has called
/// are then sent together. Their keys stay reserved, so each reply is valid until the script itself
/// writes that key.
///
/// Threads: the script's.
final class ReadPrefetch {
  /// A script runs ahead only after so many round trips, which no shared one makes.
  static final int MIN_WAITS = ScriptFootprint.MAX_CALLS;

  /// Each costs a pass, and may gain nothing if the replies name the next keys.
  static final int MAX_RUNS = 8;

  /// Calls and polls of one run.
  private static final int MAX_STEPS = 8_192;

  private static final int MAX_ARGUMENT_BYTES = 512 << 10;
  private static final int MAX_GUESS_BYTES = 1_024;

  private record Read(int database, List<Bytes> arguments) {
    Read(Command command) {
      this(command.database(), command.request().words(0, command.request().count()));
    }
  }

  private final ReplyHints hints;
  private final Map<ReplyHints.Site, Reply> lastReplies = new HashMap<>();
  private final Map<Bytes, Map<Read, Reply>> repliesByKey = new HashMap<>();
  private int waits;
  private int runs;

  // Of the present run:
  private final Map<Read, Command> wanted = new LinkedHashMap<>();
  private final Set<Bytes> written = new HashSet<>();
  private boolean isRunningAhead;
  private int steps;
  private long argumentBytes;

  ReadPrefetch(ReplyHints hints) {
    this.hints = hints;
  }

  /// Notes a real reply, as the guess for its site.
  void record(ReplyHints.Site site, Reply reply) {
    if (reply instanceof Reply.Failure || ReplySize.bytes(reply) > MAX_GUESS_BYTES) {
      lastReplies.remove(site);
    } else {
      lastReplies.put(site, reply);
    }
  }

  /// The script calls a command in earnest. Returns its prefetched reply, once, or else null.
  @Nullable Reply take(Command command) {
    if (repliesByKey.isEmpty()) {
      return null;
    }
    if (isSimpleRead(command)) {
      Map<Read, Reply> replies = repliesByKey.get(keys(command).getFirst());
      return replies == null ? null : replies.remove(new Read(command));
    }
    if (!command.spec().needsOneRound()) {
      repliesByKey.clear(); // it may change keys that it does not name
    } else if (command.spec().has(CommandFlag.WRITE)) {
      keys(command).forEach(repliesByKey::remove);
    }
    return null;
  }

  /// The script would have to wait for this command. Returns whether it runs ahead instead.
  boolean begin(Command command, ReplyHints.Site site) {
    if (++waits > MIN_WAITS
        && runs < MAX_RUNS
        && lastReplies.containsKey(site)
        && isSimpleRead(command)) {
      isRunningAhead = true;
      waits = 0;
      runs++;
    }
    return isRunningAhead;
  }

  boolean isRunningAhead() {
    return isRunningAhead;
  }

  /// Counts a call or a poll of the run. Returns false if that must end.
  boolean step() {
    return ++steps <= MAX_STEPS && argumentBytes <= MAX_ARGUMENT_BYTES;
  }

  /// A reply with which the run goes on; null if it must end.
  @Nullable Reply guess(Command command, ReplyHints.Site site) {
    if (!command.spec().needsOneRound()) {
      return null;
    }
    Reply guess = lastReplies.getOrDefault(site, hints.predict(site));
    if (command.spec().has(CommandFlag.WRITE)) {
      written.addAll(keys(command));
    } else if (guess != null && isSimpleRead(command) && !written.containsAll(keys(command))) {
      wanted.put(new Read(command), command);
    }
    argumentBytes += command.request().wordBytes();
    return guess;
  }

  /// The reads that the run has called.
  List<Command> wanted() {
    return new ArrayList<>(wanted.values());
  }

  /// Ends the run, with one reply for each read that is [#wanted].
  void fetched(List<Reply> replies) {
    repliesByKey.clear();
    int index = 0;
    for (Map.Entry<Read, Command> read : wanted.entrySet()) {
      Reply reply = replies.get(index++);
      if (!(reply instanceof Reply.Failure)) {
        repliesByKey
            .computeIfAbsent(keys(read.getValue()).getFirst(), _ -> HashMap.newHashMap(1))
            .put(read.getKey(), reply);
      }
    }
    wanted.clear();
    written.clear();
    isRunningAhead = false;
    steps = 0;
    argumentBytes = 0;
  }

  /// Drops all replies.
  void clear() {
    lastReplies.clear();
    repliesByKey.clear();
  }

  private static boolean isSimpleRead(Command command) {
    return command.spec().has(CommandFlag.READONLY)
        && command.spec().needsOneRound()
        && (command.spec().isSingleKey() || command.request().count() == 2);
  }

  private static List<Bytes> keys(Command command) {
    return command.spec().isSingleKey() || command.request().count() == 2
        ? List.of(command.request().word(1))
        : command.spec().keys(command.request(), _ -> true);
  }
}
