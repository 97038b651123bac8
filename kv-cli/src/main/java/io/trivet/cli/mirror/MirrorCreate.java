package io.trivet.cli.mirror;

import io.trivet.cli.node.JsonObject;
import io.trivet.cli.node.JsonOption;
import io.trivet.cli.node.TimeoutOption;
import io.trivet.server.link.BrokenLinkException;
import io.trivet.server.link.LinkDefinition;
import io.trivet.server.link.LinkRole;
import io.trivet.server.link.runner.LinkEnd;
import io.trivet.server.link.runner.LinkSurvey;
import io.trivet.server.link.runner.LinkTarget;
import io.trivet.server.link.runner.Ownership;
import io.trivet.server.link.runner.SiteLink;
import io.trivet.storage.key.KeyScope;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `kv mirror create`: registers a link at both sites.
@Command(
    name = "create",
    mixinStandardHelpOptions = true,
    description = {
      "Creates a link, which kv mirror run then seeds and follows.",
      "A Trivet target becomes read-only for the link's keys. Repeating the command changes nothing."
    })
final class MirrorCreate implements Callable<Integer> {
  private static final long DEFAULT_MAX_LENGTH = 1_000_000;
  private static final int MIN_FENCE_SECONDS = 5;

  @Mixin private LinkOptions options = new LinkOptions();

  @Option(
      names = "--db",
      split = ",",
      paramLabel = "N",
      description = "Only these databases (default: all).")
  private List<Integer> databases = new ArrayList<>();

  @Option(
      names = "--prefix",
      paramLabel = "PREFIX",
      description = "Only keys that start with this; may be repeated.")
  private List<String> prefixes = new ArrayList<>();

  @Option(
      names = "--flush",
      description = "Let the seed delete the target's keys that the link covers.")
  private boolean flushes;

  @Option(
      names = "--fence-after",
      paramLabel = "SECONDS",
      description =
          "Refuse writes when the target is this far behind, such as 30s. That bounds the loss of a forced failover, but a dead link then stops writes.")
  private @Nullable String fenceAfter;

  @Option(
      names = "--stream",
      paramLabel = "KEY",
      description =
          "Append the changes to this stream in database 0 of the target, which may be the source.")
  private @Nullable String stream;

  @Option(
      names = "--max-len",
      paramLabel = "N",
      description =
          "Trim the stream to about this many entries; 0 for no limit (default: 1000000).")
  private @Nullable Long maxLength;

  @Option(
      names = "--no-seed",
      description = "Start the stream with new changes, without the existing keys.")
  private boolean skipsSeed;

  @Mixin private TimeoutOption timeout = new TimeoutOption(60);
  @Mixin private JsonOption json = new JsonOption();

  @Override
  public Integer call() throws IOException {
    options.valid(() -> definition(true, false));
    options.requireReachable();
    boolean isTrivet = options.to().isTrivet();
    boolean isAtSource =
        stream != null
            && isTrivet
            && LinkAttempt.repeat(
                options,
                timeout,
                attempt ->
                    LinkChecks.isSameSite(
                        attempt.site(options.from()), attempt.site(options.to())));
    LinkDefinition definition = definition(isTrivet, isAtSource);
    boolean isNew = LinkAttempt.repeat(options, timeout, attempt -> create(attempt, definition));
    if (stream == null) {
      options.compareUsers();
    }
    json.print(
        "%s Keep this running, with the same credentials and TLS options:%n  kv mirror run %s --from %s --to %s%n"
            .formatted(
                isNew ? "Created the link." : "The link exists already.",
                options.name(),
                options.from().name(),
                options.to().name()),
        new JsonObject().with("link", options.name()).with("created", isNew));
    return ExitCode.OK;
  }

  private LinkDefinition definition(boolean isTrivet, boolean isAtSource) {
    if (databases.stream().anyMatch(each -> each < 0) || (maxLength != null && maxLength < 0)) {
      throw new IllegalArgumentException("--db and --max-len cannot be negative");
    }
    if (prefixes.stream().anyMatch(each -> each.isEmpty() || each.endsWith("*"))
        || "".equals(stream)) {
      throw new IllegalArgumentException(
          "--prefix and --stream cannot be empty, and a prefix is not a pattern: write eu: instead of eu:*");
    }
    if (stream == null ? maxLength != null || skipsSeed : flushes || fenceAfter != null) {
      throw new IllegalArgumentException(
          stream == null
              ? "--max-len and --no-seed need --stream"
              : "--flush and --fence-after do not apply to --stream");
    }
    KeyScope scope = new KeyScope(databases, prefixes.stream().map(Bytes::utf8).toList());
    return stream == null
        ? new LinkDefinition(
            options.name(),
            isTrivet ? LinkDefinition.Kind.MIRROR : LinkDefinition.Kind.REDIS,
            scope,
            fenceAfterMs(),
            LinkDefinition.Feed.NONE)
        : new LinkDefinition(
            options.name(),
            LinkDefinition.Kind.FEED,
            scope,
            0,
            new LinkDefinition.Feed(
                Bytes.utf8(stream),
                Objects.requireNonNullElse(maxLength, DEFAULT_MAX_LENGTH),
                !skipsSeed,
                isAtSource));
  }

  private long fenceAfterMs() {
    int seconds = fenceAfter == null ? 0 : TimeoutOption.parseSeconds(fenceAfter);
    if (fenceAfter != null && seconds < MIN_FENCE_SECONDS) {
      throw new IllegalArgumentException("--fence-after must be at least 5s");
    }
    return TimeUnit.SECONDS.toMillis(seconds);
  }

  /// Returns false if the link exists.
  private boolean create(LinkAttempt attempt, LinkDefinition definition) throws IOException {
    SiteLink source = attempt.site(options.from());
    LinkTarget target = attempt.target(options.to(), definition);
    LinkChecks.requireOtherSite(source, target);
    for (LinkEnd end : List.of(source, target)) {
      if (end.known().exists() && !end.known().state().definition().equals(definition)) {
        throw new BrokenLinkException(
            "%s has a link %s with other options. Choose another name, or run kv mirror remove"
                .formatted(end.name(), definition.name()));
      }
    }
    if (!source.known().any(LinkRole.NONE) && !target.known().any(LinkRole.NONE)) {
      return false;
    }
    if (!isUnused(source.known(), LinkRole.OWNER) || !isUnused(target.known(), LinkRole.SEEDING)) {
      throw new BrokenLinkException(
          "only one of the sites has the link %s. Choose another name, or run kv mirror reseed or remove"
              .formatted(definition.name()));
    }
    LinkChecks.requireOwner(source, definition);
    LinkChecks.requireFree(target, definition, flushes);
    Ownership.register(source, target, definition);
    return true;
  }

  /// Whether the records are at most those of an interrupted `create`.
  private static boolean isUnused(LinkSurvey end, LinkRole initial) {
    return end.records().stream()
        .allMatch(shard ->
            shard.state().role() == LinkRole.NONE
                || (shard.state().role() == initial
                    && shard.state().epoch().predecessor() == 0
                    && shard.inbound().batch() == 0
                    && shard.outbound().batch() == 0
                    && (initial == LinkRole.SEEDING
                        || shard.state().mark() == shard.state().epoch().id())));
  }
}
