package io.trivet.server.member;

import io.trivet.server.config.Config;
import io.trivet.server.config.NetworkOptions;
import io.trivet.server.config.Setting;
import io.trivet.server.net.DescriptorPool;
import io.trivet.server.process.DescriptorLimit;
import java.util.List;

/// Gives the clients of a cluster node the file descriptors that its members leave, as one pool,
/// and keeps `maxclients` within that pool. The value falls slightly when members are added, and
/// rises again, up to the operator's own, when they are removed.
///
/// Threads: one at a time; the configuration's observer runs on any.
public final class MaxClientsShare {
  private final Config node;
  private final DescriptorLimit limit;
  private final DescriptorPool pool;
  private volatile long possible = Long.MAX_VALUE;
  private long wanted;
  private long applied;

  public MaxClientsShare(Config node, DescriptorLimit limit, DescriptorPool pool) {
    this.pool = pool;
    this.node = node;
    this.limit = limit;
    this.wanted = node.get(NetworkOptions.MAX_CLIENTS);
    this.applied = wanted;
    node.observe(
        NetworkOptions.MAX_CLIENTS, clients -> LiveSettings.requireDescriptors(clients, possible));
  }

  /// Sets descriptors aside for so many members, of which `copies` have a store.
  public void divide(int members, int copies) {
    long present = node.get(NetworkOptions.MAX_CLIENTS);
    if (present != applied) {
      wanted = present; // CONFIG SET
    }
    long descriptors = limit.filesOfConnections(Math.max(1, members), Math.max(1, copies));
    pool.resize(descriptors);
    possible = Math.max(DescriptorPool.FEWEST_CLIENTS, descriptors / DescriptorPool.PER_CLIENT);
    applied = Math.min(wanted, possible);
    if (present == wanted) {
      LiveSettings.lowerMaxClients(node, possible, limit.files());
    } else if (applied != present) { // the operator was warned when it first fell
      LiveSettings.set(node, List.of(new Setting("maxclients", Long.toString(applied))));
    }
  }
}
