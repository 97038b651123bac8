package io.trivet.server.failover;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.trivet.raft.ConfigQuorum;
import io.trivet.raft.GroupConfig;
import io.trivet.raft.Outcome;
import io.trivet.raft.Proposal;
import io.trivet.raft.RaftMembership;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Shares one member's quorum among users that come and go: each run of its data, and its host.
///
/// A [ConfigQuorum] keeps its watchers until it is closed. Closing a view detaches only the
/// watchers of that view, so the vote goes on.
///
/// Threads: any. A new watcher is shown the newest configuration on the caller's thread.
final class SharedQuorum {
  private final ConfigQuorum quorum;

  @GuardedBy("this")
  private final List<Consumer<GroupConfig>> watchers = new ArrayList<>();

  @GuardedBy("this")
  private @Nullable GroupConfig newest;

  private SharedQuorum(ConfigQuorum quorum) {
    this.quorum = quorum;
  }

  /// @param quorum stays the caller's to close
  static SharedQuorum of(ConfigQuorum quorum) {
    SharedQuorum shared = new SharedQuorum(quorum);
    quorum.watch(shared::show);
    return shared;
  }

  /// A view for one more user.
  ConfigQuorum view() {
    return new View();
  }

  private synchronized void show(GroupConfig config) {
    newest = config;
    List.copyOf(watchers).forEach(watcher -> watcher.accept(config));
  }

  private synchronized void add(Consumer<GroupConfig> watcher) {
    watchers.add(watcher);
    if (newest != null) {
      watcher.accept(newest);
    }
  }

  private synchronized void remove(List<Consumer<GroupConfig>> gone) {
    watchers.removeAll(gone);
  }

  /// One user's access to the quorum.
  private final class View implements ConfigQuorum {
    private final List<Consumer<GroupConfig>> own = new CopyOnWriteArrayList<>();

    @Override
    public void propose(Proposal proposal, Consumer<Outcome> decided) {
      quorum.propose(proposal, decided);
    }

    @Override
    public void watch(Consumer<GroupConfig> watcher) {
      own.add(watcher);
      add(watcher);
    }

    @Override
    public void read(Consumer<Reading> answered) {
      quorum.read(answered);
    }

    @Override
    public void readForLease(Consumer<Reading> answered) {
      quorum.readForLease(answered);
    }

    @Override
    public int sharedPeerVersion(int agreed) {
      return quorum.sharedPeerVersion(agreed);
    }

    @Override
    public RaftMembership membership() {
      return quorum.membership();
    }

    @Override
    public void enlisted(long enlistedVersion) {
      quorum.enlisted(enlistedVersion);
    }

    @Override
    public void close() {
      remove(own);
    }
  }
}
