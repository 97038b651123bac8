package io.trivet.raft.jraft;

import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.entity.codec.v2.V2Decoder;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The open directory of one member, with every file read and checked against the others.
///
/// Threads: opened and closed by one; the queries from any, [#peers] from one.
final class RaftStorage implements AutoCloseable {
  private final PeerAddress self;
  private final RaftDirectory directory;
  private final Founders founders;
  private final SnapshotFiles snapshot;
  private final PeerProgress peers;
  private final RaftLogFile log;
  private final MembershipHistory memberships = new MembershipHistory();
  private final boolean isNew;
  private volatile long term;

  private RaftStorage(QuorumSettings settings, RaftDirectory directory, int stateKind)
      throws IOException {
    this.self = settings.self();
    this.directory = directory;
    founders = directory.openFounders();
    term = directory.openVotes((_, _) -> {}).getTerm();
    snapshot = SnapshotFiles.checkNewest(directory.snapshots(), stateKind);
    peers = PeerProgress.read(settings.directory());
    SnapshotMeta meta = snapshot.meta();
    log = directory.openLog();
    isNew = self.generation() > 0 && log.last() == 0;
    for (long index = log.first(); index <= log.last(); index++) {
      LogEntry entry = entry(index);
      if (entry != null) {
        memberships.appended(entry);
      }
    }
    if (meta != null) {
      memberships.restored(meta);
    }
  }

  /// Opens and checks the directory.
  ///
  /// @param stateKind of the [SealedFile] in a snapshot
  /// @throws CorruptRaftFileException if it is not what this member left
  /// @throws IOException if it is in use
  static RaftStorage open(QuorumSettings settings, int stateKind) throws IOException {
    RaftDirectory directory =
        RaftDirectory.open(settings.directory(), settings.groupId(), settings.self());
    RaftStorage storage;
    try {
      storage = new RaftStorage(settings, directory, stateKind);
    } catch (IOException | RuntimeException e) {
      directory.close();
      throw e;
    }
    String conflict = storage.conflict();
    if (conflict != null) {
      storage.close();
      throw new CorruptRaftFileException(settings.directory(), 0, conflict);
    }
    return storage;
  }

  /// How files that are each intact contradict each other; null if they do not.
  private @Nullable String conflict() {
    if (log.first() > snapshot.index() + 1) {
      return "the log begins at entry %d, and the snapshot ends at %d"
          .formatted(log.first(), snapshot.index());
    }
    return lastTerm() > term
        ? "the log has term %d, and the votes end at %d".formatted(lastTerm(), term)
        : null;
  }

  /// The member whose directory it is.
  PeerAddress self() {
    return self;
  }

  /// Whether no leader had told it anything when it was opened, and it is no founder.
  boolean isNew() {
    return isNew;
  }

  /// The memberships in its snapshot and log.
  MembershipHistory memberships() {
    return memberships;
  }

  /// With whom it formed its group.
  Founders founders() {
    return founders;
  }

  /// Whether this member knows that its group has been formed. One that was enlisted in a running
  /// group has no founders.
  boolean knowsOfVotes() {
    return self.generation() == 0
        || log.last() > 0
        || directory.hasPredecessor()
        || founders.equals(Founders.NONE);
  }

  /// What it has seen of the other members.
  PeerProgress peers() {
    return peers;
  }

  /// Where the library keeps its snapshots.
  Path snapshots() {
    return directory.snapshots();
  }

  /// The library's view of the files; called once.
  FileServiceFactory services(FileMetaStorage.Listener written) throws IOException {
    FileMetaStorage votes =
        directory.openVotes((newTerm, tookNs) -> {
          term = newTerm;
          written.written(newTerm, tookNs);
        });
    return new FileServiceFactory(new FileLogStorage(log, memberships), votes, snapshot);
  }

  /// An entry of the log; null if the log does not have it.
  @Nullable LogEntry entry(long index) {
    byte[] bytes = log.entry(index);
    return bytes == null ? null : V2Decoder.INSTANCE.decode(bytes);
  }

  /// How far it has durably come.
  RaftProgress progress() {
    long present = term;
    long last = log.last();
    return new RaftProgress(id(), present, termOf(last) == present ? last : 0);
  }

  /// Whether it lacks something that it once reported. The log is read before the term: it may be
  /// truncated as soon as the term has risen.
  boolean isBehind(RaftProgress reported) {
    long last = log.last();
    return new RaftProgress(id(), term, last).isBefore(reported);
  }

  /// The index of the last entry on its disk, in the log or in the snapshot.
  long lastIndex() {
    return log.last();
  }

  /// The term of the last log entry; without one, the newest term that it has seen.
  long lastTerm() {
    long entryTerm = termOf(log.last());
    return entryTerm < 0 ? term : entryTerm;
  }

  @Override
  public void close() throws IOException {
    try (directory) {
      log.close();
    }
  }

  private String id() {
    return self.generation() + "/" + founders.attempt(self);
  }

  /// -1 if the log does not have the entry.
  private long termOf(long index) {
    LogEntry entry = entry(index);
    return entry == null ? -1 : entry.getId().getTerm();
  }
}
