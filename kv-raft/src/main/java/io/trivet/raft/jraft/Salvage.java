package io.trivet.raft.jraft;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.snapshot.Snapshot;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotStorage;
import io.trivet.raft.MalformedConfigException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/// What one member's files say when its quorum cannot, and the rewriting of those files into the
/// beginning of a new quorum (ADR 0042).
///
/// @param state after every entry of the log, committed or not
/// @param lastIndex of the log, or of the snapshot if that is further
/// @param term the newest that the member has seen
record Salvage<S>(S state, long lastIndex, long term) {

  /// More elections than the lost members can have held without this one.
  private static final long SKIPPED_TERMS = 1L << 32;

  /// Whether a quorum was rebuilt after a member last saw one term and before the leader's.
  static boolean isRebuiltBetween(long memberTerm, long leaderTerm) {
    return memberTerm > 0 && leaderTerm - memberTerm >= SKIPPED_TERMS / 2;
  }

  /// Reads the files of a member, which may be running.
  static <S, O> Salvage<S> read(RaftStorage storage, Decider<S, O> decider) throws IOException {
    long index = SnapshotFiles.checkNewest(storage.snapshots(), decider.fileKind()).index();
    try {
      S state = index == 0 ? decider.first() : decider.decode(snapshot(storage, decider, index));
      LogEntry entry;
      while ((entry = storage.entry(index + 1)) != null) {
        index++;
        if (entry.getType() == EntryType.ENTRY_TYPE_DATA) {
          byte[] proposal = ProposalEntry.decode(entry.getData()).proposal().toByteArray();
          S made = decider.made(decider.decide(state, proposal));
          state = made == null ? state : made;
        }
      }
      return new Salvage<>(state, index, storage.progress().term());
    } catch (MalformedConfigException e) {
      throw new IOException("the Raft log cannot be replayed: " + e.getMessage(), e);
    }
  }

  private static byte[] snapshot(RaftStorage storage, Decider<?, ?> decider, long index)
      throws IOException {
    Path directory = storage.snapshots().resolve(Snapshot.JRAFT_SNAPSHOT_PREFIX + index);
    ByteBuffer payload =
        new SealedFile(directory.resolve(SnapshotFiles.STATE), decider.fileKind()).read();
    byte[] bytes = new byte[payload.remaining()];
    payload.get(bytes);
    return bytes;
  }

  /// Makes the closed directory that of the only member of a new quorum; durable on return.
  ///
  /// Each step is atomic and leaves a directory that opens. Until the snapshot is in place the
  /// member is one that its own log does not list: it cannot vote or lead, and the rebuild can be
  /// repeated.
  ///
  /// @param settings of the member under its present generation
  /// @param next the member under a generation that was never used
  /// @param rebuilt the state with which the quorum continues
  /// @return where a copy of the old directory is kept
  Path rebuild(QuorumSettings settings, PeerAddress next, Decider<S, ?> decider, S rebuilt)
      throws IOException {
    try (RaftDirectory directory =
        RaftDirectory.open(settings.directory(), settings.groupId(), settings.self())) {
      Path aside = directory.copyAside();
      directory.reassign(settings.groupId(), next, term + SKIPPED_TERMS);
      writeSnapshot(directory.snapshots(), next, decider, rebuilt);
      try (RaftLogFile log = directory.openLog()) {
        log.reset(lastIndex + 2);
      }
      return aside;
    }
  }

  private void writeSnapshot(Path snapshots, PeerAddress only, Decider<S, ?> decider, S rebuilt)
      throws IOException {
    LocalSnapshotStorage storage =
        new LocalSnapshotStorage(snapshots.toString(), null, new RaftOptions());
    SnapshotWriter writer = storage.init(null) ? storage.create() : null;
    if (writer == null) {
      throw new IOException("no snapshot can be written in " + snapshots);
    }
    new SealedFile(Path.of(writer.getPath(), SnapshotFiles.STATE), decider.fileKind())
        .replace(ByteBuffer.wrap(decider.encode(rebuilt)));
    writer.addFile(SnapshotFiles.STATE);
    writer.saveMeta(
        SnapshotMeta.newBuilder()
            .setLastIncludedIndex(lastIndex + 1)
            .setLastIncludedTerm(term + SKIPPED_TERMS)
            .addPeers(only.peerId().toString())
            .build());
    writer.close(); // renames it into place, which is why a failure above must not close it
    if (storage.getLastSnapshotIndex() != lastIndex + 1) {
      throw new IOException("the snapshot was not written in " + snapshots);
    }
  }
}
