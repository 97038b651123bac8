package io.trivet.server.cluster.leader;

import io.trivet.raft.MalformedConfigException;
import io.trivet.raft.NodeId;
import io.trivet.raft.ShardState;
import io.trivet.raft.ShardStateCodec;
import io.trivet.raft.group.RosterStep;
import io.trivet.raft.group.RosterStep.Reason;
import io.trivet.raft.map.ShardStatus;
import io.trivet.server.replication.TransferProgress;
import io.trivet.server.view.GroupFacts;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// What a shard's primary tells the map's leader, as one line:
///
/// ```
/// SHARD CONFIG-VERSION IMPORTING SENT TO-SEND RATE DELAY PRIMARY STATE SETTLED MIN-IN-SYNC
///     BYTES MULTI-SLOT IN-SYNC-COUNT NODE... MISSING-COUNT (NODE MS)...
/// ```
///
/// STATE is the [ShardStateCodec] in Base64. On the wire: never change, never reuse.
///
/// @param configVersion orders the reports of different primaries
/// @param transfer the sum of the full resyncs that the primary sends
record ShardReport(
    int shard,
    long configVersion,
    boolean isImporting,
    TransferProgress transfer,
    Delay delay,
    ShardStatus status) {
  /// What the primary waits for, if that may not pass without an operator and the leader cannot see
  /// it. The names are on the wire.
  enum Delay {
    NONE,
    MIN_IN_SYNC,
    UNARCHIVED_WAL,
    PLANNED_FAILOVER;

    static Delay of(RosterStep step) {
      return switch (step) {
        case RosterStep.MovePrimary _ -> PLANNED_FAILOVER;
        case RosterStep.Wait wait when wait.reason() == Reason.MIN_IN_SYNC -> MIN_IN_SYNC;
        case RosterStep.Wait wait when wait.reason() == Reason.UNARCHIVED_WAL -> UNARCHIVED_WAL;
        case RosterStep.Wait _, RosterStep.Change _, RosterStep.PrepareSplit _, RosterStep.Done _ ->
            NONE;
      };
    }
  }

  /// The report of a primary on this node.
  ///
  /// @param missingMs of the shard's nodes that this one does not hear
  static ShardReport of(NodeId self, LocalNode.Primary primary, Map<NodeId, Long> missingMs) {
    List<TransferProgress> transfers =
        primary.group().standbys().stream()
            .map(GroupFacts.Standby::transfer)
            .filter(Objects::nonNull)
            .toList();
    return new ShardReport(
        primary.shard(),
        primary.roster().configVersion(),
        primary.isImporting(),
        new TransferProgress(
            false,
            transfers.stream().mapToLong(TransferProgress::doneBytes).sum(),
            transfers.stream().mapToLong(TransferProgress::totalBytes).sum(),
            transfers.stream().mapToLong(TransferProgress::bytesPerSecond).sum()),
        Delay.of(primary.roster().step()),
        new ShardStatus(
            self,
            primary.roster().shard(),
            primary.roster().isSettled(),
            Set.copyOf(primary.group().inSync()),
            primary.minInSync(),
            primary.bytes(),
            missingMs,
            primary.multiSlotCommands()));
  }

  String encode() {
    List<Object> words = new ArrayList<>();
    words.addAll(List.of(shard, configVersion, isImporting ? 1 : 0));
    words.addAll(List.of(transfer.doneBytes(), transfer.totalBytes(), transfer.bytesPerSecond()));
    words.addAll(List.of(delay.name(), status.primary()));
    words.add(Base64.getEncoder().encodeToString(ShardStateCodec.encode(status.state())));
    words.addAll(List.of(status.isSettled() ? 1 : 0, status.minInSync(), status.bytes()));
    words.addAll(List.of(status.multiSlotCommands(), status.inSync().size()));
    status.inSync().stream().sorted().forEach(words::add);
    words.add(status.missingMs().size());
    new TreeMap<>(status.missingMs()).forEach((node, ms) -> words.addAll(List.of(node, ms)));
    return words.stream().map(String::valueOf).collect(Collectors.joining(" "));
  }

  /// Reads what [#encode] wrote.
  ///
  /// @throws IllegalArgumentException if it did not
  static ShardReport decode(String line) {
    Fields fields = Fields.of(line);
    ShardReport report =
        new ShardReport(
            fields.integer(),
            fields.number(),
            fields.flag(),
            new TransferProgress(false, fields.number(), fields.number(), fields.number()),
            Delay.valueOf(fields.word()),
            status(fields));
    fields.end();
    return report;
  }

  private static ShardStatus status(Fields fields) {
    NodeId primary = fields.node();
    ShardState state = state(fields.word());
    boolean isSettled = fields.flag();
    int minInSync = fields.integer();
    long bytes = fields.number();
    long multiSlotCommands = fields.number();
    Set<NodeId> inSync = new HashSet<>();
    for (int left = fields.integer(); left > 0; left--) {
      inSync.add(fields.node());
    }
    Map<NodeId, Long> missingMs = new HashMap<>();
    for (int left = fields.integer(); left > 0; left--) {
      missingMs.put(fields.node(), fields.number());
    }
    return new ShardStatus(
        primary, state, isSettled, inSync, minInSync, bytes, missingMs, multiSlotCommands);
  }

  private static ShardState state(String word) {
    try {
      return ShardStateCodec.decode(Base64.getDecoder().decode(word));
    } catch (MalformedConfigException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }
}
