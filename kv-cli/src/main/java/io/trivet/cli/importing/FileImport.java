package io.trivet.cli.importing;

import io.trivet.cli.ingest.TargetWriter;
import io.trivet.cli.rdb.CommandReader;
import io.trivet.cli.rdb.DamagedInputException;
import io.trivet.cli.rdb.RedisInput;
import io.trivet.cli.rdb.SnapshotReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/// An import from files. A position is a byte of all of them, one behind the other. When it is
/// resumed it reads them from their beginning again, and writes only what is missing.
///
/// Threads: one.
final class FileImport {
  private final DataFiles data;
  private final Target target;
  private final Rejects rejects;
  private final Evictions evictions;
  private final Progress progress;

  FileImport(
      DataFiles data, Target target, Rejects rejects, Evictions evictions, Progress progress) {
    this.data = data;
    this.target = target;
    this.rejects = rejects;
    this.evictions = evictions;
    this.progress = progress;
  }

  /// Returns what to tell the operator.
  String run() throws IOException {
    requireKnownBeginning();
    TargetWriter writer = target.writer(target.bookmark(data.identity(), 0), rejects::add);
    if (writer.resume()) {
      rejects.resume();
      evictions.resume();
      progress.say(
          "Going on from byte %,d of %,d.".formatted(writer.done().position(), data.bytes()));
    } else {
      target.requireRoom();
      target.clear();
      rejects.clear();
      evictions.begin();
      evictions.save();
      writer.begin();
    }
    ExpiryHold hold = new ExpiryHold(data.haveCommands());
    Replay replay = new Replay(writer, target, hold, Replay.Scope.ALL, Replay.Witness.NONE);
    progress.begin("loading", data.bytes(), data.haveCommands() ? "records" : "keys");
    long position = 0;
    for (Path file : data.files()) {
      try (InputStream in = Files.newInputStream(file)) {
        read(file, new RedisInput(in, position), position + DataFiles.contentBytes(file), replay);
      } catch (DamagedInputException | EOFException e) {
        throw new IOException(
            "%s: %s%s. The target has a part of it"
                .formatted(
                    file,
                    e.getMessage(),
                    position == 0 ? "" : ", counted from %,d on".formatted(position)),
            e);
      }
      position += Files.size(file);
    }
    writer.drain();
    double seconds = progress.seconds();
    hold.release(target, progress);
    evictions.check(rejects::add);
    writer.finish();
    evictions.forget();
    return "Read %s in %.1f s.".formatted(replay.tally(), seconds);
  }

  /// Before anything is flushed for it.
  private void requireKnownBeginning() throws IOException {
    for (Path file : data.files()) {
      try (InputStream in = Files.newInputStream(file)) {
        String head = new String(in.readNBytes(9), StandardCharsets.ISO_8859_1);
        if (!head.matches("(?s)REDIS\\d{4}|VALKEY\\d{3}|\\*\\d*(\r.*)?|#TS:.*")) {
          throw new IOException(
              file + " is no snapshot and no append-only file of a Redis; if packed, unpack it");
        }
      }
    }
  }

  private void read(Path file, RedisInput input, long end, Replay replay) throws IOException {
    if (SnapshotReader.isNext(input)) {
      replay.snapshot(input, progress);
    }
    try {
      while (CommandReader.hasNext(input, end)) {
        replay.next(input);
        replay.show(progress, input.position());
      }
      if (replay.isInTransaction()) {
        throw new EOFException("it ends in a transaction");
      }
    } catch (EOFException e) {
      if (!file.equals(data.last())) {
        throw e;
      }
      // As aof-load-truncated has it: nobody was told that this was written.
      progress.say(file + " ends in the middle of a command or transaction, which is left out.");
    }
  }
}
