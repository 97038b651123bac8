package io.trivet.raft.jraft;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.trivet.raft.NodeId;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MalformedMapException;
import io.trivet.raft.map.MapNode;
import io.trivet.raft.map.MapOutcome;
import io.trivet.raft.map.MapQuorum;
import io.trivet.raft.map.MapText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The keepers of the cluster's map: this node's part of their quorum.
///
/// A keeper without a directory first has to hear from the others ([FreshMember]), however long
/// that takes. It waits in the background, since no shard needs this quorum to serve, and refuses
/// proposals until then. One that is only wanted joins as a learner, and never bootstraps.
///
/// A keeper that finds the quorum without a map proposes the one that it was given. All were given
/// the same first one, so it does not matter whose is committed; the others are refused. Keepers
/// that begin anew after the loss of most disks have a later one, and no node takes a lower
/// version: in format 1 it is proposed under each version up to its own.
///
/// Threads: any. What is refused at once is told on the caller's thread, all else on one thread of
/// this object.
public final class JRaftMapQuorum implements MapQuorum {

  private static final Logger LOG = LoggerFactory.getLogger(JRaftMapQuorum.class);

  /// The leader sends two heartbeats in this time, as earlier releases do.
  private static final int ELECTION_TIMEOUT_MS = 3_000;

  /// Without a leader, operators' commands and repairs wait.
  private static final int RETRY_TIMEOUT_MS = 1_000;

  /// More elections than a proposal may have to sit out.
  private static final int ANSWER_ELECTIONS = 3;

  private static final int LOOK_AGAIN_MS = 500;

  private final QuorumSettings settings;
  private final RaftPort port;
  private final ClusterMap adopted;
  private final Consumer<Throwable> onFailure;
  private final ExecutorService entering =
      Executors.newSingleThreadExecutor(new DefaultThreadFactory("map-keeper", true));
  private final CompletableFuture<RaftQuorum<ClusterMap, MapOutcome>> entered =
      new CompletableFuture<>();
  private volatile Supplier<ClusterMap> newest;

  private JRaftMapQuorum(
      QuorumSettings settings, RaftPort port, ClusterMap adopted, Consumer<Throwable> onFailure) {
    this.settings = settings;
    this.port = port;
    this.adopted = adopted;
    this.newest = () -> adopted;
    this.onFailure = onFailure;
  }

  /// Takes part as one of the keepers; does not wait for the others.
  ///
  /// @param adopted the newest map that this node has; it names the keepers
  /// @param self one of them, or one of the wanted ones
  /// @param directory of the quorum's files; it is made if it is not there
  /// @param port stays the caller's, who closes it after the quorum
  /// @param random names this node's identity in the quorum
  /// @param onFailure told when this keeper cannot go on: the node must stop
  /// @throws CorruptRaftFileException if the directory is of another keeper
  /// @throws IOException if the directory is in use
  public static JRaftMapQuorum start(
      ClusterMap adopted,
      NodeId self,
      Path directory,
      RaftPort port,
      RandomGenerator random,
      Consumer<Throwable> onFailure)
      throws IOException {
    return start(
        settings(adopted, self, directory, ELECTION_TIMEOUT_MS), port, adopted, random, onFailure);
  }

  /// @param settings with the identity of a founder
  static JRaftMapQuorum start(
      QuorumSettings settings,
      RaftPort port,
      ClusterMap adopted,
      RandomGenerator random,
      Consumer<Throwable> onFailure)
      throws IOException {
    JRaftMapQuorum quorum = new JRaftMapQuorum(settings, port, adopted, onFailure);
    // Only a founder waits for others, and may be interrupted. A new keeper must not be: the map
    // changes whenever another one gets its vote.
    if (Files.exists(settings.directory()) || !settings.members().contains(settings.self())) {
      quorum.enter(random);
    } else {
      quorum.entering.execute(() -> quorum.enterAtLast(random));
    }
    quorum.entering.shutdown(); // when that is done
    return quorum;
  }

  /// How a keeper takes part. The name of the group has the cluster's id in it, so that a node that
  /// was given another one's address never votes there.
  static QuorumSettings settings(
      ClusterMap map, NodeId self, Path directory, int electionTimeoutMs) {
    return new QuorumSettings(
        groupId(map),
        address(map, self),
        MapDecider.members(map, map.keepers()),
        directory,
        electionTimeoutMs,
        ANSWER_ELECTIONS * electionTimeoutMs,
        Math.min(electionTimeoutMs, RETRY_TIMEOUT_MS));
  }

  private static String groupId(ClusterMap map) {
    return "map-" + map.clusterId();
  }

  /// Deletes the directory of a keeper that is closed and that the map no longer has, after its
  /// tombstone is durable (E8).
  public static void retire(ClusterMap map, Path directory, RaftPort port) throws IOException {
    port.tombstones().add(groupId(map), map.version());
    RaftDirectory.delete(directory);
  }

  /// The node has a newer map, whose keepers this one contacts until they have accepted it.
  ///
  /// @return false if it still waits for other keepers than those, and must be started again
  public boolean follow(ClusterMap map) {
    RaftQuorum<ClusterMap, MapOutcome> raft = raft();
    if (raft == null) {
      return map.keepers().equals(adopted.keepers());
    }
    raft.known().configure(MapDecider.members(map, map.keepers()));
    return true;
  }

  /// Says where this node has its newest map. A quorum that is rebuilt here continues with that
  /// one, unless its own is newer (ADR 0042).
  public void rebuildFrom(Supplier<ClusterMap> newest) {
    this.newest = newest;
  }

  @Override
  public void propose(ClusterMap next, Consumer<MapOutcome> decided) {
    byte[] text = MapDecider.write(next);
    String refusal = refusal(text);
    if (refusal == null) {
      entered.join().propose(text, decided);
    } else {
      decided.accept(new MapOutcome.Refused(refusal));
    }
  }

  @Override
  public void catchUp(ClusterMap known) {
    RaftQuorum<ClusterMap, MapOutcome> raft = raft();
    if (raft != null) {
      raft.read(map -> {
        if (map != null && map.version() < known.version()) {
          raft.propose(
              textAs(known, map.version() + 1),
              outcome -> {
                if (outcome instanceof MapOutcome.Committed) {
                  catchUp(known);
                }
              });
        }
      });
    }
  }

  @Override
  public void watch(Consumer<ClusterMap> watcher) {
    var _ =
        entered.thenAccept(raft ->
            raft.watch(map -> {
              if (!map.equals(MapDecider.NONE)) {
                watcher.accept(map);
              }
            }));
  }

  /// The member behind it; null until this node has heard from the others.
  @Nullable RaftQuorum<ClusterMap, MapOutcome> raft() {
    return entered.getNow(null);
  }

  @Override
  public boolean isMember() {
    RaftQuorum<ClusterMap, MapOutcome> raft = raft();
    return raft != null && raft.hasVote();
  }

  @Override
  public boolean isLeader() {
    RaftQuorum<ClusterMap, MapOutcome> raft = raft();
    return raft != null && raft.isLeader();
  }

  @Override
  public @Nullable List<NodeId> actualKeepers() {
    RaftQuorum<ClusterMap, MapOutcome> raft = raft();
    MemberSet members =
        raft == null || raft.reconciler().isChanging() ? null : raft.member().settled();
    if (raft == null || members == null) {
      return null;
    }
    List<NodeId> keepers =
        raft.state().nodes().stream()
            .filter(node -> members.hasVoterAt(PeerAddress.of(node.peer(), true)))
            .map(MapNode::id)
            .toList();
    return keepers.size() == members.voters().size() ? keepers : null;
  }

  @Override
  public void close() {
    entering.shutdownNow();
    entering.close();
    RaftQuorum<ClusterMap, MapOutcome> raft = raft();
    if (raft != null) {
      raft.close();
    }
  }

  private void enterAtLast(RandomGenerator random) {
    try {
      enter(random);
    } catch (IOException e) {
      if (Thread.currentThread().isInterrupted()) {
        LOG.debug("closed before the other metadata voters answered", e);
      } else {
        onFailure.accept(e);
      }
    }
  }

  private void enter(RandomGenerator random) throws IOException {
    String groupId = settings.groupId();
    PeerAddress self = settings.self();
    Path directory = settings.directory();
    PeerAddress identity =
        settings.members().contains(self)
            ? FreshMember.enter(groupId, self, settings.members(), directory, port, random)
            : FreshMember.join(groupId, self, directory, random);
    MapDecider decider = new MapDecider(() -> newest.get());
    RaftQuorum<ClusterMap, MapOutcome> raft =
        RaftQuorum.start(settings.as(identity), port, decider, _ -> false, onFailure);
    entered.complete(raft);
    found(raft);
  }

  /// Sees to it that the quorum has a map, and no older one than this node.
  private void found(RaftQuorum<ClusterMap, MapOutcome> raft) {
    raft.read(map -> {
      if (map == null) {
        foundLater(raft);
      } else if (map.version() < adopted.version()) {
        raft.propose(textAs(adopted, map.version() + 1), outcome -> founded(raft, outcome));
      }
    });
  }

  private void foundLater(RaftQuorum<ClusterMap, MapOutcome> raft) {
    var _ = raft.callbacks().after(LOOK_AGAIN_MS, () -> found(raft));
  }

  private void founded(RaftQuorum<ClusterMap, MapOutcome> raft, MapOutcome outcome) {
    switch (outcome) {
      case MapOutcome.Committed(ClusterMap map) -> {
        LOG.info("the metadata voters accepted this node's cluster map version={}", map.version());
        found(raft);
      }
      case MapOutcome.Refused(String reason) -> {
        LOG.info("the metadata voters rejected this node's cluster map reason={}", reason);
        foundLater(raft);
      }
      case MapOutcome.Unknown _ -> found(raft);
    }
  }

  /// A map that these keepers lack. Format 2 keeps its version, so that no two maps share one.
  private static byte[] textAs(ClusterMap map, long version) {
    return MapDecider.write(map.isElastic() ? map : map.withVersion(version));
  }

  /// Why a map is not even proposed; null if it is. What the keepers could not read would stop
  /// them.
  private @Nullable String refusal(byte[] text) {
    if (!entered.isDone()) {
      return "this node is waiting for the other metadata voters";
    }
    if (text.length > MapText.MOST_BYTES) {
      return "a map of %d bytes exceeds the limit of %d".formatted(text.length, MapText.MOST_BYTES);
    }
    try {
      MapDecider.read(text);
      return null;
    } catch (MalformedMapException e) {
      return e.getMessage();
    }
  }

  private static PeerAddress address(ClusterMap map, NodeId keeper) {
    if (!map.runsKeeper(keeper)) {
      throw new IllegalArgumentException(keeper + " is not a metadata voter");
    }
    return MapDecider.members(map, List.of(keeper)).getFirst();
  }
}
