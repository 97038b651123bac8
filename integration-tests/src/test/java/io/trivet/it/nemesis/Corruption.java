package io.trivet.it.nemesis;

import io.trivet.it.corruption.FileDamage;
import io.trivet.it.corruption.NodeFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/// Corrupts one file of one member while all copies are in sync, and waits for the repair: another
/// fault before that could hit the only good copy.
///
/// Threads: the test thread.
final class Corruption {
  /// Several passes of the scrub.
  private static final long FOUND_WITHIN_MS = 90_000;

  private static final List<FileDamage> DAMAGES =
      List.of(
          FileDamage.FLIPPED_BIT,
          FileDamage.ZEROED_SECTOR,
          FileDamage.TRUNCATION,
          FileDamage.DELETION);

  private final Scene scene;
  private final Random random;

  /// Whether a corrupt SST is still in place. A start need not read it, but a scrub does.
  private Scene.Condition latent = () -> false;

  /// @param seed chooses the file and the damage
  Corruption(Scene scene, int seed) {
    this.scene = scene;
    this.random = new Random(seed);
  }

  /// Flips a bit in an SST, after the first checkpoint if need be. Returns the check that follows.
  Scene.Step ofRunning(Member member) throws InterruptedException {
    scene.await(
        member + " has no SST",
        FOUND_WITHIN_MS,
        () -> corrupt(member, NodeFile.SST, FileDamage.FLIPPED_BIT));
    return () -> expectRepair(member);
  }

  /// Does any damage to any file of a killed member. Returns the check that follows its start.
  Scene.Step ofAnyFile(Member member) {
    List<NodeFile> kinds = new ArrayList<>(List.of(NodeFile.values()));
    Collections.shuffle(kinds, random);
    FileDamage damage = DAMAGES.get(random.nextInt(DAMAGES.size()));
    for (NodeFile kind : kinds) {
      if (corrupt(member, kind, damage)) {
        return () -> expectRepair(member);
      }
    }
    throw new IllegalStateException(member + " has no file to corrupt");
  }

  /// False if the member has no such file, or has just deleted it.
  private boolean corrupt(Member member, NodeFile kind, FileDamage damage) {
    Path data = TrivetNodes.data(member);
    try {
      List<Path> files = kind.in(data);
      if (files.isEmpty()) {
        return false;
      }
      Path file =
          kind == NodeFile.WAL_END ? files.getLast() : files.get(random.nextInt(files.size()));
      scene.pulse().corrupt(true);
      damage.apply(file, kind == NodeFile.WAL_END, random);
      scene.record("corrupted " + member + " " + data.relativize(file) + " " + damage);
      if (kind == NodeFile.SST || kind == NodeFile.BLOB) {
        Object identity = identity(file);
        latent = () -> identity != null && identity.equals(identity(file));
      }
      return true;
    } catch (NoSuchFileException _) {
      return false;
    } catch (UncheckedIOException e) {
      if (e.getCause() instanceof NoSuchFileException) {
        return false;
      }
      throw e;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void expectRepair(Member member) throws InterruptedException {
    scene.await(member + " still has its corrupt SST", FOUND_WITHIN_MS, () -> !latent.holds());
    scene.expectWhole();
    scene.pulse().corrupt(false);
  }

  /// Tells a file from a later one of the same name; null if there is none.
  private static @Nullable Object identity(Path file) {
    try {
      BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
      return List.of(attributes.fileKey(), attributes.creationTime());
    } catch (IOException gone) {
      return null;
    }
  }
}
