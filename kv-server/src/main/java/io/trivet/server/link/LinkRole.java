package io.trivet.server.link;

/// What a shard does for a link. Persistent: never rename.
public enum LinkRole {
  /// It does not have the link.
  NONE,
  /// It accepts the scope's writes, and keeps its WAL for the target.
  OWNER,
  /// It has stopped the scope's writes, so that the target can become the owner.
  RELEASED,
  /// Another link has released the scope, so this one gets no further changes here.
  MOVED,
  /// It is a target that lacks part of the initial data.
  SEEDING,
  /// It is a target that has all data up to its position.
  FOLLOWER,
  /// It is a target that takes no further batch, and is about to become the owner.
  OPENING,
  /// It is a Redis or a feed on which part of a batch has failed.
  DIVERGED;

  /// Whether clients cannot change the scope.
  public boolean isReadOnly() {
    return this == RELEASED || this == OPENING || receives();
  }

  /// Whether it stores batches.
  public boolean receives() {
    return this == SEEDING || this == FOLLOWER;
  }

  /// Whether a runner may read its WAL.
  public boolean isSource() {
    return this == OWNER || this == RELEASED || this == MOVED;
  }
}
