package io.trivet.it.nemesis;

import io.trivet.raft.NodeId;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapShard;
import io.trivet.raft.map.Operation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Keeps changing an [ElasticCluster], one seeded operation after the other, and cancels some.
///
/// The cluster may refuse a request, but must finish what it has accepted. A node is lost only
/// while all others are in sync, and returns when its operation is over: as a member, or to learn
/// that it was removed. Removed nodes are emptied and join again under their old name and address.
///
/// Threads: one of its own. It takes the nemesis's lock to touch a process or the scene.
final class Operator {
  private static final long LOOK_MS = 50;
  private static final int CANCEL_PERCENT = 20;
  private static final int CANCELS_WITHIN_MS = 3_000;

  /// The other requests wait until a fault is aimed; these mostly meet one that is in effect.
  private static final int AT_ONCE_PERCENT = 25;

  /// With more, the clients' few keys leave a shard without writes for long.
  private static final int ENOUGH_SHARDS = 4;

  private static final long WHOLE_WITHIN_NS = TimeUnit.SECONDS.toNanos(15);
  private static final long OFFERS_WITHIN_NS = TimeUnit.SECONDS.toNanos(30);

  /// Counts from the end of the faults.
  private static final long ENDS_WITHIN_NS = TimeUnit.SECONDS.toNanos(90);

  private enum Task {
    ADD_NODE,
    REBALANCE,
    REMOVE_NODE,
    REMOVE_DEAD_NODE,
    REPLACE_NODE,
    REPLACE_DEAD_NODE,
    SPLIT,
    SET_COPIES,
    REPAIR;

    String word() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  private final Scene scene;
  private final ElasticCluster cluster;
  private final ClusterRequests requests;
  private final Aim aim;
  private final Lock turn;
  private final Coverage coverage;
  private final RandomGenerator random;
  private final Queue<Task> deck = new ArrayDeque<>();
  private final Thread thread = Thread.ofPlatform().name("operator").daemon().unstarted(this::run);
  private volatile long stoppedNs;
  private volatile boolean isStopped;
  private volatile @Nullable RuntimeException failure;

  /// @param turn held by the nemesis while a fault is in effect
  Operator(Scene scene, Aim aim, Lock turn, Coverage coverage, RandomGenerator random) {
    this.scene = scene;
    this.cluster = ElasticCluster.of(scene);
    this.requests = new ClusterRequests(scene);
    this.aim = aim;
    this.turn = turn;
    this.coverage = coverage;
    this.random = random;
  }

  void start() {
    thread.start();
  }

  boolean isWorking() {
    return thread.isAlive();
  }

  /// It begins nothing more. Returns when its last operation is over and no node is lost.
  ///
  /// @throws IllegalStateException if an operation does not end, or the cluster does not answer
  void stop() throws InterruptedException {
    stoppedNs = System.nanoTime();
    isStopped = true;
    thread.join();
    if (failure != null) {
      throw new IllegalStateException("operator: " + failure, failure);
    }
  }

  private void run() {
    try {
      inTurn(this::startSpare);
      for (boolean maySplit = random.nextBoolean(); !isStopped; maySplit = !maySplit) {
        perform(maySplit && coverage.faults(true) == 0 ? Task.SPLIT : nextTask());
        Nemesis.last(LOOK_MS);
      }
    } catch (InterruptedException e) {
      failure = new IllegalStateException(e);
    } catch (RuntimeException e) {
      failure = e;
    }
  }

  /// Each once in a random order, then again. Splits wait until a fault has fallen into a move.
  private Task nextTask() {
    if (deck.isEmpty()) {
      List<Task> tasks = new ArrayList<>(List.of(Task.values()));
      Collections.shuffle(tasks, random);
      deck.addAll(tasks);
    }
    Task task = deck.remove();
    boolean maySplit = coverage.faults(false) > 0 && cluster.shards().size() < ENOUGH_SHARDS;
    return task != Task.SPLIT || maySplit ? task : nextTask();
  }

  private void perform(Task task) throws InterruptedException {
    switch (task) {
      case ADD_NODE -> addNode();
      case REBALANCE -> operate(task, List.of("REBALANCE"));
      case REMOVE_NODE, REMOVE_DEAD_NODE -> {
        if (cluster.map().nodes().size() > ElasticCluster.LEAST_NODES) {
          drain(task, "REMOVE-NODE", List.of());
        }
      }
      case REPLACE_NODE, REPLACE_DEAD_NODE -> {
        String offer = offer();
        if (offer != null) {
          drain(task, "REPLACE-NODE", List.of(offer));
        }
      }
      case SPLIT -> operate(task, List.of("SPLIT", "" + widestShard().number()));
      case SET_COPIES -> setCopies();
      case REPAIR -> repair();
    }
  }

  private MapShard widestShard() {
    return Collections.max(
        cluster.map().shards(), Comparator.comparingInt(shard -> shard.range().count()));
  }

  private void addNode() throws InterruptedException {
    String offer = offer();
    if (offer != null && requests.apply(List.of("ADD-NODE", offer)).isPresent()) {
      NodeId id = new NodeId(offer.substring(0, offer.indexOf(' ')));
      await("add-node", () -> cluster.map().node(id) != null);
      coverage.finished(Task.ADD_NODE.word());
      perform(Task.REBALANCE);
    }
  }

  /// Null if the cluster has all nodes, or the spare one does not get ready.
  private @Nullable String offer() throws InterruptedException {
    inTurn(this::startSpare);
    Member spare = spare();
    long endNs = System.nanoTime() + OFFERS_WITHIN_NS;
    String offer = null;
    while (spare != null && offer == null && !isStopped && System.nanoTime() < endNs) {
      offer = requests.offer(spare);
      Nemesis.last(offer == null ? 10 * LOOK_MS : 0);
    }
    return offer;
  }

  private void startSpare() {
    for (Member member : cluster.members()) {
      boolean isGone = member.hasLeft() || (member.mayLeave() && !ElasticCluster.hasMap(member));
      if (isGone && !cluster.lists(member)) {
        scene.record("emptied " + member);
        member.recycle();
      }
    }
    Member spare = spare();
    if (spare != null) {
      spare.unpark();
    }
  }

  /// One that runs, if any does.
  private @Nullable Member spare() {
    return cluster.members().stream()
        .filter(member -> !cluster.lists(member) && !member.mayLeave())
        .min(Comparator.comparing(Member::isParked))
        .orElse(null);
  }

  private void drain(Task task, String verb, List<String> more) throws InterruptedException {
    Member member = anyOf(cluster.members().stream().filter(cluster::lists).toList());
    boolean isDead = task == Task.REMOVE_DEAD_NODE || task == Task.REPLACE_DEAD_NODE;
    if (isDead && !lose(member)) {
      return;
    }
    member.expectRemoval();
    operate(task, Command.behind(List.of(verb, member.toString()), more));
    if (isDead) {
      bringBack(member);
    }
  }

  /// The faults in effect have relied on a second copy, so the last one waits for their end.
  private void setCopies() throws InterruptedException {
    int present = cluster.map().copies();
    int wanted = present != 2 ? 2 : anyOf(List.of(1, 3, 3));
    List<String> request = List.of("SET-COPIES", "" + wanted);
    if (wanted > 1) {
      operate(Task.SET_COPIES, request);
      return;
    }
    OptionalLong[] id = {OptionalLong.empty()};
    inTurn(() -> id[0] = begin(request));
    finish(Task.SET_COPIES, id[0]);
  }

  /// Loses a node with a copy, and waits until the cluster has rebuilt its copies without a
  /// request.
  private void repair() throws InterruptedException {
    ClusterMap map = cluster.map();
    if (map.shards().stream().anyMatch(shard -> shard.copies().size() >= map.nodes().size())) {
      return;
    }
    NodeId id = anyOf(anyOf(map.shards()).copies());
    Member member =
        cluster.members().stream()
            .filter(each -> ElasticCluster.id(each).equals(id))
            .findFirst()
            .orElseThrow();
    if (lose(member)) {
      await("repair", () -> cluster.map().shards().stream().noneMatch(shard -> shard.isCopy(id)));
      coverage.finished(Task.REPAIR.word());
      bringBack(member);
    }
  }

  /// Says whether the node is lost now: not if a shard could not do without it.
  private boolean lose(Member member) throws InterruptedException {
    inTurn(() -> {
      if (becomesWhole()) {
        if (!scene.lose(member)) {
          member.unpark();
        }
        aim.expectStep();
      }
    });
    return member.isParked();
  }

  /// The last fault's victim may still be catching up.
  private boolean becomesWhole() throws InterruptedException {
    long endNs = System.nanoTime() + WHOLE_WITHIN_NS;
    while (!isStopped
        && System.nanoTime() < endNs
        && cluster.shards().stream().allMatch(shard -> cluster.copies(shard) > 1)) {
      if (cluster.isSettled() && scene.health().isWhole() && cluster.isRedundant()) {
        return true;
      }
      Nemesis.last(4 * LOOK_MS);
    }
    return false;
  }

  private void bringBack(Member member) throws InterruptedException {
    inTurn(() -> {
      scene.record(member + " returns");
      member.unpark();
    });
  }

  private void operate(Task task, List<String> request) throws InterruptedException {
    boolean isAtOnce = random.nextInt(100) < AT_ONCE_PERCENT;
    while (!isAtOnce && !aim.isWaiting() && !isStopped) {
      Nemesis.last(LOOK_MS);
    }
    if (!isStopped) {
      finish(task, begin(request));
    }
  }

  /// Returns when the newest map has the operation; empty if the cluster opens none.
  private OptionalLong begin(List<String> request) throws InterruptedException {
    OptionalLong id = requests.apply(request);
    if (id.isPresent()) {
      aim.expectStep();
      await("the map of " + request.getFirst(), () -> cluster.map().version() >= id.getAsLong());
    }
    return id;
  }

  private void finish(Task task, OptionalLong id) throws InterruptedException {
    if (id.isEmpty()) {
      return;
    }
    if (random.nextInt(100) < CANCEL_PERCENT) {
      Nemesis.last(random.nextInt(CANCELS_WITHIN_MS));
      requests.apply(List.of("CANCEL"));
    }
    await(task.word(), () -> cluster.map().openOperation() == null);
    Operation ended = cluster.map().operation();
    scene.record("operation " + id.getAsLong() + " has ended");
    if (ended != null && ended.status() == Operation.Status.DONE) {
      coverage.finished(task.word());
    } else {
      coverage.cancelled();
    }
  }

  /// For as long as faults go on, and some time after them.
  private void await(String what, Scene.Condition isOver) throws InterruptedException {
    while (!isOver.holds()) {
      if (isStopped) {
        inTurn(() -> cluster.members().forEach(Member::start)); // a disk fault ends one late
        if (System.nanoTime() - stoppedNs > ENDS_WITHIN_NS) {
          inTurn(() -> scene.await(what + " has not ended", 0, isOver));
          throw new IllegalStateException(requests.state());
        }
      }
      Nemesis.last(LOOK_MS);
    }
  }

  private void inTurn(Scene.Step step) throws InterruptedException {
    ElasticNemesis.inTurn(turn, step);
  }

  private <T> T anyOf(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }
}
