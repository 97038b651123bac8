package io.trivet.raft.agent;

import io.trivet.raft.GroupConfig;
import io.trivet.raft.group.EpochFence;
import io.trivet.raft.group.Lineage;
import java.util.function.LongConsumer;

/// Fails whatever it is asked; a test overrides what may be.
class BareReplica implements LocalReplica {
  @Override
  public Lineage lineage() {
    throw new AssertionError();
  }

  @Override
  public long writtenSequence() {
    throw new AssertionError();
  }

  @Override
  public long durableSequence() {
    throw new AssertionError();
  }

  @Override
  public long appliedSequence() {
    throw new AssertionError();
  }

  @Override
  public boolean isWhole() {
    return true; // there are no images
  }

  @Override
  public boolean mayFound() {
    return true; // nobody has data before
  }

  @Override
  public boolean hearsAt(long nowNs) {
    return true;
  }

  @Override
  public boolean isHealthyAt(long nowNs) {
    throw new AssertionError();
  }

  @Override
  public EpochFence fence() {
    throw new AssertionError();
  }

  @Override
  public void saveFence(EpochFence fence, Runnable done) {
    throw new AssertionError();
  }

  @Override
  public void detach(Runnable done) {
    throw new AssertionError();
  }

  @Override
  public void sync(Runnable done) {
    throw new AssertionError();
  }

  @Override
  public void beginEpoch(GroupConfig appointed, LongConsumer done) {
    throw new AssertionError();
  }
}
