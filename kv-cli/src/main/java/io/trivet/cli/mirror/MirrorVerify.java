package io.trivet.cli.mirror;

import io.trivet.cli.backup.Cut;
import io.trivet.cli.backup.Scratch;
import io.trivet.cli.backup.ScratchOptions;
import io.trivet.cli.backup.SnapshotFolder;
import io.trivet.cli.node.ExitStatus;
import io.trivet.cli.node.JsonObject;
import io.trivet.cli.node.JsonOption;
import io.trivet.cli.node.TimeoutOption;
import io.trivet.server.link.BrokenLinkException;
import io.trivet.server.link.LinkDefinition;
import io.trivet.server.link.ShardPosition;
import io.trivet.server.link.runner.Delivery;
import io.trivet.storage.key.KeyScope;
import io.trivet.storage.repository.LiveShard;
import io.trivet.storage.snapshot.ContentDigest;
import io.trivet.storage.snapshot.Snapshot;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;

/// `kv mirror verify`: compares a mirror with its source at one position.
@Command(
    name = "verify",
    mixinStandardHelpOptions = true,
    description = {
      "Compares all mirrored data of two Trivet sites, while writes continue.",
      "The link pauses briefly. --scratch needs space for one site's data."
    })
final class MirrorVerify implements Callable<Integer> {
  @Mixin private LinkOptions options = new LinkOptions();
  @Mixin private ScratchOptions scratch = new ScratchOptions();
  @Mixin private TimeoutOption timeout = new TimeoutOption(60);
  @Mixin private JsonOption json = new JsonOption();

  private record Digests(ContentDigest source, ContentDigest target) {}

  @Override
  public Integer call() throws IOException {
    options.requireReachable();
    Digests found;
    try (Scratch directory = scratch.make()) {
      found = LinkAttempt.repeat(options, timeout, attempt -> compare(attempt, directory.path()));
    }
    options.compareUsers();
    boolean isEqual = found.source.sum() == found.target.sum();
    json.print(
        isEqual
            ? "Both sites have the same %,d keys, digest %s.%n"
                .formatted(found.source.keys(), found.source)
            : "The sites differ: the source has %,d keys with digest %s, and the mirror %,d with %s. Run kv mirror reseed.%n"
                .formatted(found.source.keys(), found.source, found.target.keys(), found.target),
        new JsonObject()
            .with("equal", isEqual)
            .with("source_keys", found.source.keys())
            .with("target_keys", found.target.keys()));
    return isEqual ? ExitCode.OK : ExitStatus.FAILURE.code();
  }

  private Digests compare(LinkAttempt attempt, Path directory) throws IOException {
    OpenLink link = attempt.open(options.from(), options.to());
    if (link.definition().kind() != LinkDefinition.Kind.MIRROR) {
      throw new BrokenLinkException("only a link between two Trivet sites can be verified");
    }
    Delivery delivery = link.takeOver(attempt, directory);
    Cut source = takeCut(attempt, link, link.sourceSite());
    delivery.deliverExactly(
        source.shards().stream()
            .collect(
                Collectors.toMap(
                    shard -> ShardPosition.numberOf(shard.number()), LiveShard::sequence)));
    Cut target = takeCut(attempt, link, link.targetSite());
    link.handBack(); // fails if another runner has changed the mirror meanwhile
    KeyScope scope = link.definition().scope();
    return new Digests(digest(source, scope, directory), digest(target, scope, directory));
  }

  private static Cut takeCut(LinkAttempt attempt, OpenLink link, SiteAddress site)
      throws IOException {
    try (ClaimKeeper _ = new ClaimKeeper(link.target())) {
      return attempt.own(site.origin().cut());
    }
  }

  /// Expired keys count, because only the owner deletes them.
  private ContentDigest digest(Cut cut, KeyScope scope, Path directory) throws IOException {
    ContentDigest digest = new ContentDigest(0);
    try (SnapshotFolder folder = new SnapshotFolder(directory)) {
      for (Snapshot snapshot : folder.unpack(cut.shards(), options::tell)) {
        digest.add(snapshot, scope);
      }
    }
    return digest;
  }
}
