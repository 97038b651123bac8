package io.trivet.cli.mirror;

import io.trivet.cli.backup.Scratch;
import io.trivet.cli.backup.ScratchOptions;
import io.trivet.cli.node.JsonObject;
import io.trivet.cli.node.JsonOption;
import io.trivet.cli.node.TimeoutOption;
import io.trivet.server.link.BrokenLinkException;
import io.trivet.server.link.LinkDefinition;
import io.trivet.server.link.LinkRole;
import io.trivet.server.link.LinkState;
import io.trivet.server.link.runner.Delivery;
import io.trivet.server.link.runner.MirrorTarget;
import io.trivet.server.link.runner.Ownership;
import io.trivet.storage.key.KeyScope;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `kv mirror failover`: makes a link's target the owner.
@Command(
    name = "failover",
    mixinStandardHelpOptions = true,
    description = {
      "Makes the target the owner of a link's keys, without losing a write.",
      "The source becomes read-only, and follows a Trivet target from then on. If the command is interrupted, the runner or a repetition completes it."
    })
final class MirrorFailover implements Callable<Integer> {
  private static final long MAX_LAG_NS = TimeUnit.SECONDS.toNanos(1);

  @Mixin private LinkOptions options = new LinkOptions();

  @Option(
      names = "--force",
      description =
          "Promote the target without the source. Shows what would be lost, unless --accept-loss is given.")
  private boolean isForced;

  @Option(
      names = "--accept-loss",
      description = "With --force: promote it, and lose the writes that it has not received.")
  private boolean acceptsLoss;

  @Mixin private ScratchOptions scratch = new ScratchOptions();
  @Mixin private TimeoutOption timeout = new TimeoutOption(60);
  @Mixin private JsonOption json = new JsonOption();

  @Override
  public Integer call() throws IOException {
    if (acceptsLoss && !isForced) {
      throw options.misuse("--accept-loss needs --force");
    }
    if (isForced) {
      return new ForcedPromotion(options, timeout, json).run(acceptsLoss);
    }
    options.requireReachable();
    options.compareUsers();
    try (Scratch directory = scratch.make()) {
      boolean isChanged =
          LinkAttempt.repeat(options, timeout, attempt -> switchOver(attempt, directory.path()));
      json.print(
          "%s is the owner%s, and no write was lost. Send all writes there.%n"
              .formatted(options.to().name(), isChanged ? " now" : ""),
          new JsonObject().with("owner", options.to().name()).with("forced", false));
    }
    return ExitCode.OK;
  }

  /// Returns false if the target is the owner already.
  private boolean switchOver(LinkAttempt attempt, Path directory) throws IOException {
    OpenLink link = attempt.open(options.from(), options.to());
    if (link.targetSite().equals(options.from())) {
      if (!link.completeChange() && link.source().known().all(LinkRole.OWNER)) {
        return false;
      }
      throw new IOException("a failover to " + options.from().name() + " is in progress");
    }
    if (!link.completeChange()) {
      requireSwitchable(link);
      Delivery delivery = link.takeOver(attempt, directory);
      catchUp(link, delivery);
      Ownership.switchOver(link.source(), link.target(), delivery);
      List<String> others =
          link.source().overlapping(link.definition().scope()).stream()
              .map(LinkState::name)
              .distinct()
              .toList();
      if (!others.isEmpty()) {
        options.tell(
            "the links "
                + others
                + (link.target() instanceof MirrorTarget
                    ? " have moved to the new owner. Restart their runners as in docs/operate/mirrors.md#switch-sites"
                    : " end here. Run kv mirror remove for each once its runner has delivered everything"));
      }
    }
    return true;
  }

  private static void requireSwitchable(OpenLink link) throws BrokenLinkException {
    KeyScope scope = link.definition().scope();
    if (link.definition().kind() == LinkDefinition.Kind.FEED
        || link.source().known().any(LinkRole.MOVED)) {
      throw new BrokenLinkException(
          "the link is a change feed, or its source no longer owns the keys");
    }
    for (LinkState other : link.source().overlapping(scope)) {
      if (other.role() == LinkRole.OWNER
          && other.epoch().predecessor() != 0
          && !other.epoch().isForced()
          && link.source().reports().stream()
              .allMatch(shard -> shard.link(other.name()).outbound().batch() == 0)) {
        throw new BrokenLinkException(
            "the link %s has not followed the last failover yet. Run it with --from %s, or remove it"
                .formatted(other.name(), link.source().name()));
      }
      if (other.role() == LinkRole.OWNER && !scope.contains(other.scope())) {
        throw new BrokenLinkException(
            "the link %s would have keys of two owners. Remove it, or replace it with one link per owner"
                .formatted(other.name()));
      }
    }
  }

  /// The source stops its writes only when little is left to deliver.
  private void catchUp(OpenLink link, Delivery delivery) throws IOException {
    long startNs = System.nanoTime();
    while (link.source().known().all(LinkRole.OWNER)) {
      long stepNs = System.nanoTime();
      delivery.step();
      if (delivery.isCaughtUp() && System.nanoTime() - stepNs < MAX_LAG_NS) {
        return;
      }
      if (System.nanoTime() - startNs > TimeUnit.SECONDS.toNanos(timeout.seconds())) {
        link.handBack();
        throw new IOException(
            "the target has not caught up in time, so nothing was changed. Reduce the writes, or raise --timeout");
      }
    }
  }
}
