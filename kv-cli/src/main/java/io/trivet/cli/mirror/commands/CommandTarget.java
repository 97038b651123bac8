package io.trivet.cli.mirror.commands;

import io.trivet.cli.resp.RespClient;
import io.trivet.server.link.LinkDefinition;
import io.trivet.server.link.LinkState;
import io.trivet.server.link.reader.Change;
import io.trivet.server.link.runner.LinkSurvey;
import io.trivet.server.link.runner.LinkTarget;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/// A target that keeps the link's state in a [LinkBookmark], and applies each batch as it stores
/// it.
public abstract sealed class CommandTarget implements LinkTarget permits RedisTarget, FeedTarget {

  /// A Redis may lose its newest writes in a restart or failover.
  static final long REDIS_ROLLBACK_WINDOW_MS = 60_000;

  /// Opens connections to the target.
  @FunctionalInterface
  public interface Connector {
    RespClient connect() throws IOException;
  }

  final Connector connector;
  final BookmarkedBatches batches;
  final ChangeProgress progress = new ChangeProgress();
  private final String name;
  private final RandomGenerator tokens = new SecureRandom();

  CommandTarget(String name, Connector connector, LinkDefinition definition) throws IOException {
    this.name = name;
    this.connector = connector;
    this.batches = new BookmarkedBatches(connector.connect(), definition);
  }

  /// Connects; [#refresh] follows.
  public static CommandTarget of(String name, Connector connector, LinkDefinition definition)
      throws IOException {
    return definition.kind() == LinkDefinition.Kind.FEED
        ? new FeedTarget(name, connector, definition)
        : new RedisTarget(name, connector, definition);
  }

  /// Checks the server's version, settings and keys.
  ///
  /// @throws BrokenLinkException if the server cannot be this kind of target
  public abstract void requireSuitable() throws IOException;

  @Override
  public String name() {
    return name;
  }

  @Override
  public LinkSurvey refresh() throws IOException {
    batches.read();
    return known();
  }

  @Override
  public LinkSurvey known() {
    return new LinkSurvey(List.of(batches.stored().link()));
  }

  @Override
  public void update(UnaryOperator<LinkState> change) throws IOException {
    LinkBookmark last = batches.latest();
    batches.commit(last.updated(change.apply(last.link().state()), tokens.nextLong()));
    batches.await();
  }

  @Override
  public Change.Restart resolve() throws IOException {
    progress.resume(batches.stored().partial());
    return new Change.Restart(
        batches.stored().link().inbound().position(), batches.stored().partial().shard());
  }

  @Override
  public boolean hasPartialChange() {
    return batches.stored().partial().shard() != 0;
  }

  @Override
  public boolean isEmpty() {
    return batches.isEmpty();
  }

  @Override
  public boolean isFull() {
    return batches.isFull();
  }

  @Override
  public void awaitStored() throws IOException {
    batches.await();
  }

  @Override
  public void settle() throws IOException {
    batches.await();
  }

  @Override
  public void close() throws IOException {
    batches.close();
  }
}
