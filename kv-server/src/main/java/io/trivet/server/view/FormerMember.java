package io.trivet.server.view;

import io.trivet.server.commit.StandbyCopies;
import org.jspecify.annotations.Nullable;

/// The group of a port that a shard's member has left. It answers as a voter does, so clients that
/// still come there are sent to the shard's primary.
///
/// Threads: any.
public final class FormerMember implements GroupAccess {
  private static final ServingState ELSEWHERE = new ServingState.Voter(null);

  private final SingleNode alone = new SingleNode();

  @Override
  public @Nullable GroupFacts facts() {
    return null;
  }

  @Override
  public ServingState serving() {
    return ELSEWHERE;
  }

  @Override
  public boolean hasVote() {
    return false;
  }

  @Override
  public StandbyCopies copies() {
    return alone.copies();
  }

  @Override
  public FailoverControl failovers() {
    return alone;
  }

  @Override
  public @Nullable ForceControl forces() {
    return null;
  }

  @Override
  public @Nullable PolicyControl policies() {
    return null;
  }
}
