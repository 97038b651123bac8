package io.trivet.cli.mirror;

import io.trivet.cli.mirror.commands.CommandTarget;
import io.trivet.cli.node.JsonObject;
import io.trivet.cli.node.JsonOption;
import io.trivet.cli.node.TimeoutOption;
import io.trivet.server.link.BrokenLinkException;
import io.trivet.server.link.LinkDefinition;
import io.trivet.server.link.LinkRole;
import io.trivet.server.link.LinkState;
import io.trivet.server.link.runner.LinkTarget;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;

/// `kv mirror remove`: deletes a link at one site or both.
@Command(
    name = "remove",
    mixinStandardHelpOptions = true,
    description = {
      "Deletes a link at the sites that are given. Stop its runners afterwards.",
      "Each of them keeps its data and accepts writes, so the sites diverge."
    })
final class MirrorRemove implements Callable<Integer> {
  @Mixin private LinkOptions options = new LinkOptions();
  @Mixin private TimeoutOption timeout = new TimeoutOption(60);
  @Mixin private JsonOption json = new JsonOption();

  private final Set<String> sites = new TreeSet<>();
  private boolean isInconsistent;

  @Override
  public Integer call() throws IOException {
    if (options.hasFrom() || !options.hasTo()) {
      options.from().origin();
    }
    if (options.hasTo()) {
      try {
        options.to().isTrivet();
      } catch (IOException e) {
        throw new IOException(
            e.getMessage() + ". To remove the link at one site, name only that site", e);
      }
    }
    LinkAttempt.repeat(options, timeout, this::removeAll);
    json.print(
        sites.isEmpty()
            ? "There is no link %s.%n".formatted(options.name())
            : "Removed the link from %s.%n".formatted(String.join(" and ", sites)),
        new JsonObject().with("link", options.name()).with("removed_from", List.copyOf(sites)));
    return ExitCode.OK;
  }

  /// The source comes last, because only it knows the stream of a feed.
  private Set<String> removeAll(LinkAttempt attempt) throws IOException {
    LinkTarget source = options.hasFrom() ? attempt.target(options.from()) : null;
    if (options.hasTo() && source != null && source.known().exists()) {
      LinkTarget target = attempt.target(options.to(), source.known().state().definition());
      if (target instanceof CommandTarget && !target.known().exists()) {
        target
            .prepareForWrites(); // a Redis that has lost its bookmark still has postponed deadlines
      }
      remove(target);
    } else if (options.hasTo()) {
      remove(attempt.target(options.to()));
    }
    if (source != null) {
      source.refresh();
      if (!options.hasTo()
          && source.known().any(LinkRole.OWNER)
          && source.known().state().definition().kind() == LinkDefinition.Kind.REDIS) {
        options.tell(
            "no key expires on the link's Redis until you also run kv mirror remove with --to");
      }
      remove(source);
    }
    return sites;
  }

  private void remove(LinkTarget end) throws IOException {
    if (!end.known().exists()) {
      return;
    }
    if (end.known().any(LinkRole.SEEDING)) {
      options.tell(end.name() + " was still being seeded, so its data is incomplete");
    }
    if (end.known().all(LinkRole.SEEDING, LinkRole.FOLLOWER)) {
      completeLastBatch(end);
    }
    end.prepareForWrites();
    end.update(_ -> LinkState.none(options.name()));
    sites.add(end.name());
  }

  /// No runner may continue on a Redis whose deadlines are being restored.
  private void completeLastBatch(LinkTarget end) throws IOException {
    long id = new SecureRandom().nextLong(1, Long.MAX_VALUE);
    end.update(state -> state.withRunner(id));
    String problem = "the link was partly removed. Repeat kv mirror remove";
    if (!isInconsistent) {
      try {
        end.resolve();
      } catch (BrokenLinkException e) {
        isInconsistent = true;
        throw new IOException(end.name() + " keeps part of its last batch: " + e.getMessage(), e);
      }
    }
    if (end instanceof CommandTarget) {
      end.update(state -> state.withRole(LinkRole.DIVERGED).withProblem(problem));
    }
  }
}
