package io.trivet.cli.importing;

import io.trivet.cli.ingest.Mark;
import io.trivet.cli.ingest.TargetWriter;
import io.trivet.cli.rdb.RedisInput;
import io.trivet.cli.resp.RespValue;
import io.trivet.storage.value.Bytes;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Keeps the target behind one primary of the source. It moves only when it is told to, so that the
/// target can be looked at as of a known offset.
///
/// Threads: one, beside that of its link.
final class Follower implements Closeable {
  private static final long LOOK_MS = 200;

  /// Replies of the source.
  ///
  /// @param baseMs what to add to the times in them
  record Answers(List<RespValue> replies, long baseMs) {}

  private final SourceNode source;
  private final int part;
  private final Spool spool;
  private final ReplicaLink link;
  private final Target target;
  private final Suspects suspects;
  private final Progress progress;

  private @Nullable TargetWriter writer;
  private @Nullable Replay replay;
  private @Nullable RedisInput commands;

  /// @param part its number among the primaries
  Follower(
      SourceNode source,
      int part,
      Path workDir,
      Target target,
      Suspects suspects,
      Progress progress)
      throws IOException {
    this.source = source;
    this.part = part;
    this.target = target;
    this.suspects = suspects;
    this.progress = progress;
    spool = new Spool(workDir.resolve("source-" + part));
    link = new ReplicaLink(source, spool, target.newBeginning());
  }

  SourceNode source() {
    return source;
  }

  /// Whether the target and the spool are of one import, and leave no gap.
  boolean canResume() throws IOException {
    return spool.hasSnapshot() && open().resume() && spool.reaches(writer().done().position());
  }

  /// Goes on receiving; false if the source no longer has what was missed.
  boolean resume() throws IOException {
    boolean isResumed = source.patiently(link::resume);
    if (isResumed) {
      link.start();
    }
    return isResumed;
  }

  /// What to tell then.
  String lostText() {
    return link.lostText();
  }

  /// Fetches a new snapshot, and goes on receiving. The target is not touched.
  void fetch() throws IOException {
    link.fetchSnapshot(progress);
    link.start();
  }

  /// The snapshot that was fetched.
  DataFiles snapshot() {
    return new DataFiles(List.of(spool.snapshot()), spool.snapshot());
  }

  /// Sets the bookmarks of the new snapshot.
  void begin() throws IOException {
    open().begin();
  }

  private TargetWriter open() {
    // A node that has other slots than it had is another source.
    BitSet slots = source.scope().slots();
    String id = spool.origin().id() + (slots == null ? "" : "-" + slots.hashCode());
    writer = target.writer(target.bookmark(id, part), suspects::refused);
    return writer;
  }

  /// Writes what the target lacks of the snapshot.
  void load() throws IOException {
    replay = new Replay(writer(), target, new ExpiryHold(false), source.scope(), suspects);
    long snapshotBytes = spool.origin().snapshotBytes();
    if (writer().done().position() < snapshotBytes) {
      progress.begin("loading", snapshotBytes, "keys");
      try (RedisInput input = DataFiles.open(spool.snapshot(), 0)) {
        replay.snapshot(input, progress);
      }
      writer().drain();
      progress.say(
          "Loaded the snapshot of %s, %,d keys, in %.1f s."
              .formatted(source.address(), replay.keys(), progress.seconds()));
    }
    Files.deleteIfExists(spool.snapshot());
    Mark done = writer().done();
    replay.select(done.database());
    writer().at(done.position());
    writer().pass(done.database());
    commands = new RedisInput(spool::from, done.position());
  }

  /// Bytes of commands that have come and are not applied.
  long lagBytes() {
    return Math.max(0, spool.end() - commands().position());
  }

  /// Gives the writer all commands before an offset of the source, and none behind it.
  void advanceTo(long offset) throws IOException {
    long position = spool.origin().positionOf(offset);
    if (position < commands().position()) {
      spool.abandon();
      throw source.failure(
          "its replication offset went back, as after a restart; " + target.newBeginning());
    }
    while (!source.patiently(() -> arrives(position))) {
      progress.waiting("the source " + source.address());
    }
    for (int count = 1; commands().position() < position; count++) {
      Objects.requireNonNull(replay).next(commands());
      if (count % 4096 == 0) {
        progress.status("catching up  %,d KiB behind".formatted(lagBytes() >> 10));
      }
    }
  }

  private boolean arrives(long position) throws IOException {
    boolean isHere = spool.await(position, LOOK_MS);
    String trouble = link.trouble();
    if (!isHere && !trouble.isEmpty()) {
      throw new SourceAwayException("the link to " + source.address() + ": " + trouble, null);
    }
    return isHere;
  }

  /// Returns when the target has executed all that was given.
  void drain() throws IOException {
    writer().drain();
    spool.trim(writer().done().position());
  }

  /// Returns when the target has all that the source had at the call.
  void catchUp() throws IOException {
    advanceTo(source.offset());
    drain();
  }

  /// Asks the source about keys, and brings the target to the offset after the replies. A key that
  /// was written between the replies [is recent][Suspects#isRecent] then.
  ///
  /// @param database in the target's numbering
  /// @param baseMs is called when the replies have arrived
  Answers ask(int database, List<Bytes> keys, List<List<Bytes>> commands, LongSupplier baseMs)
      throws IOException {
    List<List<Bytes>> questions = new ArrayList<>(commands);
    questions.addFirst(SourceNode.OFFSET);
    questions.addLast(SourceNode.OFFSET);
    List<RespValue> replies = source.attemptIn(target.map().toSource(database), questions);
    Answers answers = new Answers(replies.subList(1, replies.size() - 1), baseMs.getAsLong());
    source.sound(List.of(replies.getFirst(), replies.getLast()));
    advanceTo(source.offset(replies.getFirst()));
    drain(); // a refusal of what came before is settled by this comparison
    suspects.clear(database, keys);
    advanceTo(source.offset(replies.getLast()));
    drain();
    return answers;
  }

  /// From now on the target is its own: no later run is to go on.
  void stop() throws IOException {
    link.close();
    spool.abandon();
  }

  /// Removes the bookmarks.
  void finish() throws IOException {
    writer().finish();
  }

  /// Removes the spool.
  void tidy() throws IOException {
    spool.delete();
  }

  private TargetWriter writer() {
    return Objects.requireNonNull(writer);
  }

  private RedisInput commands() {
    return Objects.requireNonNull(commands);
  }

  @Override
  public void close() throws IOException {
    link.close();
    spool.close();
    source.close();
  }
}
