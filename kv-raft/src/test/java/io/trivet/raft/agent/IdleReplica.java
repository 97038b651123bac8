package io.trivet.raft.agent;

import io.trivet.raft.group.EpochFence;
import io.trivet.raft.group.Lineage;
import io.trivet.raft.group.Lineage.EpochStart;
import java.util.List;

/// A copy whose log does not grow, and whose disk answers at once.
class IdleReplica extends BareReplica {
  static final long END = 200;

  @Override
  public Lineage lineage() {
    return new Lineage(List.of(new EpochStart(2, 0), new EpochStart(3, 100)), END);
  }

  @Override
  public long writtenSequence() {
    return END;
  }

  @Override
  public long durableSequence() {
    return END;
  }

  @Override
  public EpochFence fence() {
    return EpochFence.OPEN;
  }

  @Override
  public void saveFence(EpochFence fence, Runnable done) {
    done.run();
  }

  @Override
  public void detach(Runnable done) {
    done.run();
  }

  @Override
  public void sync(Runnable done) {
    done.run();
  }
}
