package io.trivet.server.failover;

import static io.trivet.server.failover.SimWatch.check;

import io.trivet.raft.GroupConfig;
import io.trivet.raft.WritePolicy;
import io.trivet.server.history.ListAccess;
import io.trivet.storage.frame.FrameDescriptor;
import io.trivet.storage.log.GroupLog;
import io.trivet.storage.log.LogLineage;
import io.trivet.storage.log.LogReader;
import io.trivet.storage.memory.Native;
import io.trivet.storage.txn.KeyspaceTxn;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;

/// The frames that are committed. The primaries' watermarks tell which: all below, from whomever
/// they are read, are one history that never changes (I4, I14, I18).
///
/// But for one thing: what a primary committed by itself, under `write-policy primary`, may be lost
/// when another takes over. Whoever has such frames is *astray*, and what it takes for committed
/// says nothing, until it has taken them back.
final class SimHistory {
  private static final int BUFFER_BYTES = 1 << 13;
  private static final int NONE = Integer.MAX_VALUE;

  /// A frame by its end, its epoch and its checksum.
  record Frame(long endSequence, int epoch, int crc) {}

  private final SimulatedGroup group;
  private final LongConsumer lostBehind;
  private final List<Frame> committed = new ArrayList<>();
  private final Set<Frame> lost = new HashSet<>();
  private final Map<SimServer, Integer> verified = new HashMap<>();
  private final Map<SimServer, Frame> strays = new HashMap<>();
  private final Map<SimServer, Long> strayEnds = new HashMap<>();
  private final Map<Integer, WritePolicy> policies = new HashMap<>(); // the last of each epoch
  private final Map<String, Long> sequences = new HashMap<>(); // of each element's first frame
  private long syncedEnd; // of the committed frames that any copy has synced
  private int laxFrom = NONE; // index of the first frame that only its primary need have
  private int rulingEpoch;

  /// @param lostBehind told that what was committed behind a sequence is lost, as it may be
  SimHistory(SimulatedGroup group, LongConsumer lostBehind) {
    this.group = group;
    this.lostBehind = lostBehind;
  }

  /// Begins with the frames of a split's parent, through the split's sequence.
  void inherit(SimHistory parent, long endSequence) {
    parent.committed.stream()
        .filter(frame -> frame.endSequence <= endSequence)
        .forEach(committed::add);
    sequences.putAll(parent.sequences);
    check(end() == endSequence, "E10: a split at %d, and committed is %d", endSequence, end());
  }

  /// No process has any of the frames.
  void loseAll() {
    lost.addAll(committed);
    committed.clear();
    loseElementsAfter(0);
  }

  /// The next primary may lack any of the frames.
  void mayLoseAny() {
    laxFrom = 0;
  }

  /// The end of the last committed frame.
  long end() {
    return committed.isEmpty() ? 1 : committed.getLast().endSequence;
  }

  /// The sequence of the frame with the newest element that an access shows; beyond [#end] if that
  /// is not committed.
  long sequenceOf(ListAccess access) {
    return switch (access) {
      case ListAccess.Append(_, String element) -> sequences.getOrDefault(element, Long.MAX_VALUE);
      case ListAccess.Read(_, List<String> read) ->
          read.isEmpty()
              ? KeyspaceTxn.INITIAL_STATE
              : sequences.getOrDefault(read.getLast(), Long.MAX_VALUE);
    };
  }

  int losses() {
    return lost.size();
  }

  /// A number for all of it.
  int trace() {
    return committed.isEmpty() ? 0 : committed.getLast().crc;
  }

  /// Whether a process has frames that were committed, and are lost.
  boolean isAstray(SimServer server) {
    Frame frame = strays.get(server);
    if (frame == null) {
      return false;
    }
    boolean isThere = has(server, frame);
    if (!isThere) {
      strays.remove(server);
      strayEnds.remove(server);
      verified.remove(server);
    }
    return isThere;
  }

  /// Whether some committed frames may be lost, or are and a process has them still.
  boolean mayBeAstray(SimServer server) {
    return laxFrom != NONE || isAstray(server);
  }

  /// Compares what a process takes for committed with what is.
  void look(SimServer server) {
    GroupConfig newest = group.quorum.newest();
    policies.put(newest.epoch(), newest.policy().writePolicy());
    if (isAstray(server)) {
      loseStrayElements(server);
      return;
    }
    GroupLog log = server.storage().log();
    int index = Math.min(verified.getOrDefault(server, 0), committed.size());
    check(
        log.appendedSequence() >= endBefore(index),
        "I18: %s has cut what is committed: %d of %d",
        server,
        log.appendedSequence(),
        endBefore(index));
    int epoch = log.lastEpoch();
    boolean mayRule =
        epoch >= rulingEpoch && (epoch != newest.epoch() || newest.isPrimary(server.copy().id));
    if (mayRule && epoch > rulingEpoch && server.hasBegunItsEpoch()) {
      rulingEpoch = epoch;
    }
    if (endBefore(index) < firstReadable(server)) {
      index = passPruned(server, log, index);
      if (index == NONE) {
        return;
      }
    }
    long limit = Math.min(server.committed(), log.publishedSequence());
    if (limit > Math.max(1, endBefore(index))) {
      index = read(server, log, index, limit);
    }
    boolean hasAllCommitted = limit >= log.epochs().lastStartSequence();
    if (mayRule
        && hasAllCommitted
        && index < committed.size()
        && server.hasBegunItsEpoch()
        && isReadable(server)) {
      lose(server, index);
    }
    verified.put(server, index);
    syncedEnd = Math.max(syncedEnd, Math.min(endBefore(index), log.durableSequence()));
  }

  /// No start reads what a checkpoint covers, so corruption may have stayed there.
  private static long firstReadable(SimServer server) {
    long first = server.storage().log().firstSequence();
    return server.copy().isCorrupted
        ? Math.max(first, server.storage().startReport().redoSequence())
        : first;
  }

  /// The index of the first frame of a pruned log; [#NONE] if the process is astray before it.
  private int passPruned(SimServer server, GroupLog log, int from) {
    long first = firstReadable(server);
    int epoch = log.epochs().epochOf(first); // 0 if that is pruned, too
    for (int index = from; index < committed.size(); index++) {
      Frame frame = committed.get(index);
      if (frame.endSequence == first && (epoch == 0 || epoch == frame.epoch)) {
        return index + 1;
      }
    }
    check(!lost.isEmpty(), "I10: %s has pruned up to %d, which is not committed", server, first);
    strays.put(server, new Frame(first, epoch, 0));
    return NONE;
  }

  private int read(SimServer server, GroupLog log, int from, long limit) {
    AtomicInteger index = new AtomicInteger(from);
    return from
        + forEachFrame(
            server,
            endBefore(from),
            limit,
            address -> compare(server, log.lastEpoch(), address, index.getAndIncrement()));
  }

  /// Shows the address of each frame until the visitor rejects one; returns how many it accepted.
  private static int forEachFrame(SimServer server, long from, long limit, LongPredicate visitor) {
    int count = 0;
    try (LogReader reader = server.storage().log().reader(from, BUFFER_BYTES)) {
      for (int bytes = reader.read(limit); bytes > 0; bytes = reader.read(limit)) {
        for (int at = 0; at < bytes; at += FrameDescriptor.length(reader.address() + at)) {
          if (!visitor.test(reader.address() + at)) {
            return count;
          }
          count++;
        }
      }
    } catch (IOException e) {
      check(!isReadable(server), "%s cannot read its log: %s", server, e);
    }
    return count;
  }

  private static boolean isReadable(SimServer server) {
    return !server.isGone() && !server.copy().hasFailed();
  }

  /// @return false if the process is astray with that frame
  private boolean compare(SimServer server, int epoch, long address, int index) {
    Frame found = frameAt(address);
    boolean isNew = index == committed.size();
    if (!isNew && committed.get(index).equals(found)) {
      return true;
    }
    boolean isLax = policies.get(epoch) == WritePolicy.PRIMARY;
    boolean isRuling = server.hasBegunItsEpoch() && epoch == rulingEpoch;
    if (!isNew && isRuling) {
      lose(server, index);
    }
    if (isRuling || (isNew && server.isPrimary() && !isLax)) {
      committed.add(found);
      elementsAt(address).forEach(element -> sequences.putIfAbsent(element, found.endSequence));
      laxFrom = isLax ? Math.min(laxFrom, index) : NONE;
      return true;
    }
    if (server.isPrimary() && isLax) {
      lost.add(found); // it does not know yet that another is primary
    }
    check(
        lost.contains(found),
        "%s: %s takes %s for committed, which is %s",
        isNew ? "I14" : "I4",
        server,
        found,
        isNew ? "not" : committed.get(index));
    strays.put(server, found);
    loseStrayElements(server);
    return false;
  }

  private void lose(SimServer server, int index) {
    check(
        laxFrom <= index || isLostWithPower(committed.get(index)),
        "I4: %s does not have what is committed: %s",
        server,
        committed.get(index));
    List<Frame> gone = committed.subList(index, committed.size());
    lost.addAll(gone);
    gone.clear();
    verified.replaceAll((_, count) -> Math.min(count, index));
    laxFrom = laxFrom >= index ? NONE : laxFrom;
    loseElementsAfter(endBefore(index));
  }

  /// Whether the group has resumed without a frame that no copy had synced, and that none has now
  /// (I38).
  private boolean isLostWithPower(Frame frame) {
    return group.quorum.newest().resume().epoch() > frame.epoch
        && frame.endSequence > syncedEnd
        && group.copies().stream()
            .map(SimCopy::server)
            .noneMatch(server -> server != null && has(server, frame));
  }

  private static boolean has(SimServer server, Frame frame) {
    LogLineage log = server.storage().log().lineage();
    return log.endSequence() >= frame.endSequence
        && log.epochs().epochOf(frame.endSequence) == frame.epoch;
  }

  private void loseElementsAfter(long sequence) {
    syncedEnd = Math.min(syncedEnd, sequence);
    sequences.forEach((element, at) -> {
      if (at > sequence) {
        group.machines.history.lose(element);
      }
    });
    sequences.values().removeIf(at -> at > sequence);
    lostBehind.accept(sequence);
  }

  /// A deposed primary may go on committing alone until its lease ends.
  private void loseStrayElements(SimServer server) {
    GroupLog log = server.storage().log();
    long limit = Math.min(server.committed(), log.publishedSequence());
    long from = Math.max(firstReadable(server), strayEnds.getOrDefault(server, 0L));
    if (limit > from) {
      strayEnds.put(server, limit);
      forEachFrame(
          server,
          from,
          limit,
          address -> {
            elementsAt(address).stream()
                .filter(element -> !sequences.containsKey(element))
                .forEach(group.machines.history::lose);
            return true;
          });
    }
  }

  private static List<String> elementsAt(long address) {
    byte[] frame = new byte[FrameDescriptor.length(address)];
    Native.copyOut(address, frame, 0, frame.length);
    return ClientHistory.elementsIn(new String(frame, StandardCharsets.ISO_8859_1));
  }

  private long endBefore(int index) {
    return index == 0 ? 0 : committed.get(index - 1).endSequence;
  }

  private static Frame frameAt(long address) {
    return new Frame(
        FrameDescriptor.start(address) + FrameDescriptor.length(address),
        FrameDescriptor.epoch(address),
        Native.getInt(address + FrameDescriptor.CRC_AT));
  }
}
