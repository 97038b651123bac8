package io.trivet.cli.mirror;

import io.trivet.cli.backup.Scratch;
import io.trivet.cli.backup.ScratchOptions;
import io.trivet.cli.node.JsonObject;
import io.trivet.cli.node.JsonOption;
import io.trivet.cli.node.TimeoutOption;
import io.trivet.server.link.BrokenLinkException;
import io.trivet.server.link.LinkDefinition;
import io.trivet.server.link.LinkRole;
import io.trivet.server.link.SourcePosition;
import io.trivet.server.link.runner.LinkEnd;
import io.trivet.server.link.runner.LinkTarget;
import io.trivet.server.link.runner.MirrorTarget;
import io.trivet.server.link.runner.Ownership;
import io.trivet.server.link.runner.SiteLink;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `kv mirror reseed`: starts a link again from a new snapshot.
@Command(
    name = "reseed",
    mixinStandardHelpOptions = true,
    description = {
      "Has the runner replace the target's data with a new snapshot of the source.",
      "Use it for a broken link, and to make a former owner follow after a forced failover."
    })
final class MirrorReseed implements Callable<Integer> {
  @Mixin private LinkOptions options = new LinkOptions();

  @Option(
      names = "--save-lost",
      paramLabel = "FILE",
      description =
          "After a forced failover, first write the changes that only the target has to this new file.")
  private @Nullable Path lostFile;

  @Option(names = "--accept-loss", description = "Discard whatever only the target has.")
  private boolean acceptsLoss;

  @Option(
      names = "--flush",
      description =
          "Replace the target's keys even if it owns them, or one site has no record of the link.")
  private boolean flushes;

  @Mixin private ScratchOptions scratch = new ScratchOptions();
  @Mixin private TimeoutOption timeout = new TimeoutOption(60);
  @Mixin private JsonOption json = new JsonOption();

  private @Nullable Long savedChanges;

  @Override
  public Integer call() throws IOException {
    if ((lostFile != null) == acceptsLoss) {
      throw options.misuse("give either --save-lost FILE or --accept-loss");
    }
    if (lostFile != null
        && (Files.exists(lostFile)
            || !Files.isWritable(lostFile.toAbsolutePath().resolveSibling("")))) {
      throw new IOException(lostFile + " must be a new file in a writable directory");
    }
    options.requireReachable();
    LinkAttempt.repeat(options, timeout, this::reseed);
    json.print(
        (savedChanges == null
                ? ""
                : "Saved %,d lost changes in %s.%n".formatted(savedChanges, lostFile))
            + "The runner now seeds %s from %s. See kv mirror status.%n"
                .formatted(options.to().name(), options.from().name()),
        new JsonObject().with("link", options.name()).with("saved_changes", savedChanges));
    return ExitCode.OK;
  }

  private LinkDefinition reseed(LinkAttempt attempt) throws IOException {
    SiteLink source = attempt.site(options.from());
    boolean isKnown = source.known().exists();
    LinkTarget target =
        isKnown
            ? attempt.target(options.to(), source.known().state().definition())
            : attempt.target(options.to());
    LinkEnd defining = isKnown ? source : target;
    attempt.requireExists(defining);
    LinkDefinition definition = defining.known().state().definition();
    LinkChecks.requireOtherSite(source, target);
    if (definition.kind() == LinkDefinition.Kind.FEED
        && definition.feed().isAtSource()
            != (options.to().isTrivet()
                && LinkChecks.isSameSite(source, attempt.site(options.to())))) {
      throw new BrokenLinkException(
          "the feed was created for another target. Remove it, and create it again");
    }
    LinkChecks.requireOwner(source, definition);
    boolean isLinked =
        isKnown
            && target.known().exists()
            && target.known().state().definition().equals(definition);
    if (lostFile != null
        && savedChanges == null
        && !(isLinked && LostChanges.areKnown(target.known(), source.known()))) {
      throw new BrokenLinkException(
          "--save-lost needs a target that was the owner until the source was promoted by force. Save its data with kv export, and pass --accept-loss");
    }
    if (!flushes
        && (target.known().any(LinkRole.OWNER) || target.known().any(LinkRole.OPENING))
        && Ownership.successor(target.known(), source.known()) == null) {
      throw new BrokenLinkException(
          "%s owns the link's keys, and %s has not succeeded it. Exchange --from and --to, or pass --flush to delete its data"
              .formatted(target.name(), source.name()));
    }
    if (isLinked
        && target instanceof MirrorTarget former
        && target.known().all(LinkRole.OWNER, LinkRole.RELEASED)) {
      SourcePosition end = Ownership.release(former.link());
      if (lostFile != null && savedChanges == null) {
        try (Scratch directory = scratch.make()) {
          savedChanges =
              LostChanges.save(
                  former.link(), source.known().state().base(), end, lostFile, directory.path());
        }
      }
    }
    LinkChecks.requireFree(target, definition, flushes || isLinked);
    Ownership.register(source, target, definition);
    return definition;
  }
}
