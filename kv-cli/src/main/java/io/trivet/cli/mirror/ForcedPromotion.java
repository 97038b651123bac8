package io.trivet.cli.mirror;

import io.trivet.cli.node.Amounts;
import io.trivet.cli.node.ExitStatus;
import io.trivet.cli.node.JsonObject;
import io.trivet.cli.node.JsonOption;
import io.trivet.cli.node.TimeoutOption;
import io.trivet.server.link.LinkRole;
import io.trivet.server.link.runner.LinkSurvey;
import io.trivet.server.link.runner.LinkTarget;
import io.trivet.server.link.runner.Ownership;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Instant;
import picocli.CommandLine.ExitCode;

/// `kv mirror failover --force`: promotes a target without its source, and reports the loss.
record ForcedPromotion(LinkOptions options, TimeoutOption timeout, JsonOption json) {
  /// For clock drift, and for transactions that were prepared under the lease.
  private static final long LEASE_MARGIN_MS = 1_000;

  /// Returns the exit code.
  int run(boolean acceptsLoss) throws IOException {
    String site = options.to().name();
    options.to().isTrivet();
    LinkSurvey state =
        LinkAttempt.repeat(
            options,
            timeout,
            attempt -> {
              LinkTarget target = attempt.target(options.to());
              attempt.requireExists(target);
              Ownership.requirePromotable(target);
              if (acceptsLoss) {
                promote(target);
              }
              return target.known();
            });
    boolean isOwner = state.all(LinkRole.OWNER);
    long pointMs =
        (state.state().role().receives() ? state.newestComplete().position() : state.state().base())
            .timeMs();
    boolean isLossy = !isOwner || state.state().epoch().isForced();
    String outcome =
        !isOwner
            ? "Nothing was changed. Add --accept-loss to promote it.\n"
            : site + " is the owner. Send all writes there.\n";
    json.print(
        (isLossy ? loss(site, pointMs, state.any(LinkRole.RELEASED)) : "")
            + outcome
            + (acceptsLoss && isLossy
                ? fenceFormerOwner(state.state().definition().fenceAfterMs() > 0)
                : ""),
        new JsonObject()
            .with("owner", isOwner ? site : null)
            .with("forced", isLossy)
            .with(
                "recovery_point", pointMs == 0 ? null : Instant.ofEpochMilli(pointMs).toString()));
    return isOwner ? ExitCode.OK : ExitStatus.FAILURE.code();
  }

  private static String loss(String site, long pointMs, boolean wasOwner) {
    return pointMs == 0 || wasOwner
        ? site
            + " has all of its own writes, but none that the other site has accepted since the last failover.\n"
        : "%s has all writes up to %s, which is %s ago. It may lack any later one.%n"
            .formatted(
                site,
                Instant.ofEpochMilli(pointMs),
                Amounts.time(Math.max(0, System.currentTimeMillis() - pointMs) / 1e3));
  }

  private void promote(LinkTarget target) throws IOException {
    Ownership.closeByForce(target, new SecureRandom().nextLong(1, Long.MAX_VALUE));
    long leaseMs = target.known().state().definition().fenceAfterMs();
    if (leaseMs > 0 && !target.known().any(LinkRole.OWNER)) {
      options.tell(
          "waiting %s until the former owner refuses writes"
              .formatted(Amounts.time(leaseMs / 1e3)));
      LinkAttempt.sleep(leaseMs + leaseMs / 100 + LEASE_MARGIN_MS);
    }
    Ownership.open(target);
  }

  private String fenceFormerOwner(boolean hasFence) {
    String otherwise =
        hasFence
            ? "The former owner refuses writes, provided that the link had once caught up.\n"
            : "Without --fence-after, the former owner accepts writes until kv mirror run reaches it. Keep clients away from it.\n";
    if (!options.hasFrom()) {
      return otherwise;
    }
    try (LinkAttempt attempt = new LinkAttempt(options.name())) {
      Ownership.complete(attempt.site(options.from()), attempt.target(options.to()));
      return options.from().name() + " is read-only now.\n";
    } catch (IOException _) {
      return otherwise;
    }
  }
}
