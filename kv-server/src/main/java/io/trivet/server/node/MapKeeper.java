package io.trivet.server.node;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.trivet.raft.jraft.JRaftMapQuorum;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapQuorum;
import io.trivet.server.cluster.ClusterTable;
import io.trivet.server.config.Config;
import io.trivet.server.config.DurabilityOptions;
import io.trivet.server.failover.PeerSide;
import io.trivet.server.member.HostedMember;
import io.trivet.server.process.FatalError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// This node's vote on the cluster map, in `DIR/keeper`, if the map makes it a metadata voter. The
/// voter starts and stops as the map changes.
///
/// Threads: any.
final class MapKeeper implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MapKeeper.class);

  private final Path directory;
  private final ClusterTable table;
  private final Consumer<ClusterMap> committed;
  private final StartRetries retries = new StartRetries();
  private volatile @Nullable JRaftMapQuorum quorum;
  private volatile boolean isClosed;

  @GuardedBy("this")
  private @Nullable PeerSide side;

  @GuardedBy("this")
  private boolean isRetrying;

  /// @param committed told of each map that the quorum commits; must not block
  MapKeeper(Config config, ClusterTable table, Consumer<ClusterMap> committed) {
    this.directory = config.get(DurabilityOptions.DIR).resolve("keeper");
    this.table = table;
    this.committed = committed;
  }

  /// Starts the voter if the map names this node.
  synchronized void begin(PeerSide opened) {
    side = opened;
    follow();
  }

  /// Starts or retires the voter, as the table's map says. A failure is retried in the background,
  /// because no shard needs the map's quorum.
  synchronized void follow() {
    try {
      if (!isClosed && !isRetrying) {
        update();
      }
    } catch (IOException e) {
      LOG.error("the metadata voter failed to start and will be retried: {}", e.getMessage(), e);
      isRetrying = true;
      var _ =
          Server.startThread("map-voter", () -> retries.retry("the metadata voter", this::update));
    }
  }

  private synchronized void update() throws IOException {
    if (isClosed) {
      throw new IOException(HostedMember.STOPPING);
    }
    PeerSide open = side;
    ClusterMap map = table.facts().map();
    if (open == null || map == null) {
      return;
    }
    boolean isKeeper = map.runsKeeper(table.self());
    JRaftMapQuorum running = quorum;
    if (running != null && !(isKeeper && running.follow(map))) {
      quorum = null;
      running.close();
    }
    if (isKeeper && quorum == null) {
      start(map, open);
    } else if (!isKeeper && map.isElastic() && (running != null || Files.exists(directory))) {
      JRaftMapQuorum.retire(map, directory, open.raft());
      LOG.info("this node is no longer a metadata voter mapVersion={}", map.version());
    }
    isRetrying = false;
  }

  private void start(ClusterMap map, PeerSide open) throws IOException {
    Consumer<Throwable> onFailure = FatalError.haltUnless(() -> isClosed);
    JRaftMapQuorum begun =
        JRaftMapQuorum.start(
            map, table.self(), directory, open.raft(), new SecureRandom(), onFailure);
    begun.rebuildFrom(() -> Objects.requireNonNull(table.facts().map()));
    begun.watch(committed);
    quorum = begun;
  }

  /// The map's quorum; null unless this node's voter runs.
  @Nullable MapQuorum quorum() {
    return quorum;
  }

  /// Whether this node's vote on the map counts.
  boolean hasVote() {
    MapQuorum running = quorum;
    return running != null && running.isMember();
  }

  /// The node is stopping: the voter is not started any more, and its failure ends no process.
  synchronized void stopStarting() {
    isClosed = true;
    retries.stop();
  }

  @Override
  public void close() {
    stopStarting();
    MapQuorum running = quorum;
    if (running != null) {
      running.close();
    }
  }
}
