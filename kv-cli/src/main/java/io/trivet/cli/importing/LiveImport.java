package io.trivet.cli.importing;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/// An import from a source that runs: snapshot, commands, comparison, cut-over.
///
/// Threads: one.
final class LiveImport {
  private final SourceNode entry;
  private final Target target;
  private final Rejects rejects;
  private final Evictions evictions;
  private final Progress progress;
  private final Suspects suspects;
  private final List<Follower> followers = new ArrayList<>();
  private final List<WriteFence> fences = new ArrayList<>();

  LiveImport(
      SourceNode entry, Target target, Rejects rejects, Evictions evictions, Progress progress) {
    this.entry = entry;
    this.target = target;
    this.rejects = rejects;
    this.evictions = evictions;
    this.progress = progress;
    suspects = new Suspects(target.isShared());
  }

  /// Returns after the cut-over, with what to tell the operator.
  String run(Path workDir, CutOver.Plan plan) throws IOException {
    List<SourceNode> nodes = entry.primaries();
    Files.createDirectories(workDir);
    try (FileChannel lock =
        FileChannel.open(
            workDir.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      if (lock.tryLock() == null) {
        throw new IOException("another import works in " + workDir);
      }
      for (SourceNode node : nodes) {
        followers.add(new Follower(node, followers.size(), workDir, target, suspects, progress));
        node.requirePrimary();
        fences.add(new WriteFence(node));
        fences.getLast().warn(progress);
      }
      if (!resume(workDir)) {
        begin();
      }
      rejects.clear(); // the comparison meets them all again
      evictions.begin(); // and copies what was evicted before
      for (Follower follower : followers) {
        follower.load();
      }
      Comparison comparison = new Comparison(followers, target, suspects, rejects, progress);
      String summary = new CutOver(followers, fences, comparison, evictions, progress).run(plan);
      for (Follower follower : followers) {
        follower.tidy();
      }
      Files.delete(workDir.resolve("lock"));
      return summary;
    } finally {
      closeFollowers();
      for (WriteFence fence : fences) {
        fence.close();
      }
    }
  }

  private boolean resume(Path workDir) throws IOException {
    for (Follower follower : followers) {
      if (!follower.canResume()) {
        return false;
      }
    }
    for (Follower follower : followers) {
      if (!follower.resume()) {
        if (!target.allowsNewBeginning()) {
          throw new IOException(follower.lostText());
        }
        progress.say("The source no longer has the commands that were missed: beginning again.");
        if (target.isShared()) {
          progress.say(Target.LEFT_OVER + ".");
        }
        closeFollowers();
        for (int part = 0; part < followers.size(); part++) {
          SourceNode node = followers.get(part).source();
          followers.set(part, new Follower(node, part, workDir, target, suspects, progress));
        }
        return false;
      }
    }
    progress.say("Going on where the last run ended.");
    return true;
  }

  /// The target is flushed only when all snapshots are here.
  private void begin() throws IOException {
    requireRoom();
    for (Follower follower : followers) {
      follower.fetch();
    }
    requireRoom();
    target.clear();
    for (Follower follower : followers) {
      follower.begin();
    }
  }

  /// After a cut-over the target's keys are the newer ones, whatever the mode says of them.
  private void requireRoom() throws IOException {
    long keys = fences.stream().anyMatch(WriteFence::wasSet) ? target.keys() : 0;
    if (keys > 0) {
      throw new IOException(
          ("the source takes no writes, so its cut-over was made, and the %,d keys of %s may be"
                  + " newer than its own. Nothing was changed. To import again all the same, first give%s")
              .formatted(keys, target.shards().address(), WriteFence.waysBack(fences)));
    }
    target.requireRoom();
  }

  private void closeFollowers() throws IOException {
    for (Follower follower : followers) {
      follower.close();
    }
  }
}
