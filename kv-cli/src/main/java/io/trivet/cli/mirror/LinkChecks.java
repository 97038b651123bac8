package io.trivet.cli.mirror;

import io.trivet.cli.mirror.commands.CommandTarget;
import io.trivet.server.link.BrokenLinkException;
import io.trivet.server.link.LinkDefinition;
import io.trivet.server.link.LinkRole;
import io.trivet.server.link.LinkState;
import io.trivet.server.link.runner.LinkTarget;
import io.trivet.server.link.runner.MirrorTarget;
import io.trivet.server.link.runner.SiteLink;
import java.io.IOException;
import java.util.stream.Stream;

/// The conditions for a new seed.
final class LinkChecks {

  private LinkChecks() {}

  /// A mirror must not be its own source.
  static void requireOtherSite(SiteLink source, LinkTarget target) throws BrokenLinkException {
    if (target instanceof MirrorTarget mirror && isSameSite(source, mirror.link())) {
      throw new BrokenLinkException(
          "--from and --to name the same site. For a change feed, add --stream");
    }
  }

  static boolean isSameSite(SiteLink one, SiteLink other) {
    return one.reports().stream()
        .anyMatch(
            own -> other.reports().stream().anyMatch(each -> each.runId().equals(own.runId())));
  }

  /// A mirror's WAL has no whole transactions, so only an owner can be a source.
  static void requireOwner(SiteLink source, LinkDefinition link) throws BrokenLinkException {
    for (LinkState other :
        Stream.concat(source.overlapping(link.scope()).stream(), source.known().states())
            .toList()) {
      if (other.role().isReadOnly()) {
        throw new BrokenLinkException(
            "%s does not own the keys of its link %s. Use their owner as the source, or exclude them with --db or --prefix"
                .formatted(source.name(), other.name()));
      }
    }
  }

  /// The seed must destroy no data unasked, and no other link may use the target's keys (M7).
  static void requireFree(LinkTarget target, LinkDefinition link, boolean mayDelete)
      throws IOException {
    if (target instanceof CommandTarget server) {
      server.requireSuitable();
    }
    if (target instanceof MirrorTarget mirror) {
      for (LinkState other : mirror.link().overlapping(link.scope())) {
        if (other.role() != LinkRole.MOVED) {
          throw new BrokenLinkException(
              "the link %s of %s covers some of the same keys. Give each link its own --db or --prefix"
                  .formatted(other.name(), target.name()));
        }
      }
    }
    if (!mayDelete && target.hasKeys(link.scope())) {
      throw new BrokenLinkException(
          target.name()
              + " has keys or function libraries that the link covers. Pass --flush to delete them");
    }
  }
}
