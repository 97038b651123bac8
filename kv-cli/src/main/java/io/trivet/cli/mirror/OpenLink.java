package io.trivet.cli.mirror;

import io.trivet.cli.mirror.commands.CommandTarget;
import io.trivet.server.link.BrokenLinkException;
import io.trivet.server.link.LinkDefinition;
import io.trivet.server.link.LinkRole;
import io.trivet.server.link.LinkState;
import io.trivet.server.link.reader.Change;
import io.trivet.server.link.runner.Delivery;
import io.trivet.server.link.runner.LinkTarget;
import io.trivet.server.link.runner.Ownership;
import io.trivet.server.link.runner.SiteLink;
import io.trivet.storage.time.SystemClock;
import java.io.IOException;
import java.nio.file.Path;

/// The two ends of a link during one [LinkAttempt].
record OpenLink(
    SiteLink source, LinkTarget target, SiteAddress sourceSite, SiteAddress targetSite) {

  LinkDefinition definition() {
    return source.known().state().definition();
  }

  /// Completes a change of the owner, and returns false if none is in progress.
  ///
  /// @throws BrokenLinkException after a forced change
  boolean completeChange() throws IOException {
    LinkState.Epoch next = Ownership.successor(source.known(), target.known());
    if (next != null) {
      Ownership.complete(source, target);
      if (next.isForced() && definition().kind() == LinkDefinition.Kind.MIRROR) {
        throw new BrokenLinkException(
            "%s was promoted by force, and %s is read-only now. Run kv mirror reseed %s --from %1$s --to %2$s --save-lost FILE"
                .formatted(target.name(), source.name(), definition().name()));
      }
    }
    return next != null;
  }

  /// Takes the link over from any runner, and returns where to continue.
  Change.Restart claim(long runner) throws IOException {
    if (target instanceof CommandTarget server) {
      server.requireSuitable();
    }
    return Ownership.claim(source, target, runner);
  }

  /// Takes over a link whose seed is complete, for a command.
  Delivery takeOver(LinkAttempt attempt, Path scratch) throws IOException {
    if (target.known().all(LinkRole.SEEDING)) {
      throw new BrokenLinkException(
          "the target is still being seeded. Keep kv mirror run running, and wait until kv mirror status shows following");
    }
    return deliver(attempt, claim(source.site().newId()), scratch);
  }

  Delivery deliver(LinkAttempt attempt, Change.Restart from, Path scratch) throws IOException {
    Delivery delivery = attempt.own(new Delivery(source, target, scratch, new SystemClock()));
    delivery.start(from);
    return delivery;
  }

  /// Lets a waiting runner continue at once.
  void handBack() throws IOException {
    target.update(state -> state.withRunner(0));
  }
}
