package io.trivet.it.nemesis;

import io.trivet.raft.map.ClusterMap;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/// Aims the faults of a plan at the moves and splits that an [Operator] keeps running in an
/// [ElasticCluster]. Afterwards the cluster must settle by itself and leave nothing behind.
///
/// Threads: the test thread. It holds a lock from each fault until writes are acknowledged again;
/// the operator takes it to touch processes and to lower the cluster's redundancy.
final class ElasticNemesis implements Nemesis {
  /// For which faults go on after their time while the run would prove nothing.
  private static final long OVERTIME_NS = TimeUnit.SECONDS.toNanos(120);

  private static final long SETTLES_WITHIN_MS = 90_000;
  private static final long CLEAN_WITHIN_MS = 30_000;

  private final FaultPlan plan;
  private final SplittableRandom random;
  private final Coverage coverage = new Coverage();
  private final Lock turn = new ReentrantLock(true);

  ElasticNemesis(FaultPlan plan, long seed) {
    this.plan = plan;
    this.random = new SplittableRandom(seed).split();
  }

  @Override
  public void haunt(Scene scene, long untilNs) throws InterruptedException {
    new Ballast(scene).write();
    Aim aim = new Aim(scene.target().members());
    Operator operator = new Operator(scene, aim, turn, coverage, random.split());
    operator.start();
    try {
      while (operator.isWorking()
          && System.nanoTime() < untilNs + (coverage.gaps().isEmpty() ? 0 : OVERTIME_NS)) {
        strike(scene, aim);
      }
    } finally {
      operator.stop();
    }
    expectSettled(scene);
  }

  private void strike(Scene scene, Aim aim) throws InterruptedException {
    Fault fault = plan.next();
    inTurn(turn, scene::assess);
    Aim.Hit hit = aim.await(Set.of(anyOf(ChangeStep.of(false)), anyOf(ChangeStep.of(true))));
    if (hit != null && hit.step() == ChangeStep.TRANSFER) {
      Nemesis.last(fault.other());
    }
    inTurn(
        turn,
        () -> {
          if (hit == null) {
            scene.inject(fault);
          } else {
            inject(scene, fault, hit);
          }
          Nemesis.holdAndHeal(scene, plan, fault);
        });
  }

  private ChangeStep anyOf(List<ChangeStep> steps) {
    return steps.get(random.nextInt(steps.size()));
  }

  /// The victim takes the step, or is another member of a changing shard.
  private void inject(Scene scene, Fault fault, Aim.Hit hit) throws InterruptedException {
    ElasticCluster cluster = ElasticCluster.of(scene);
    ClusterMap before = cluster.map();
    List<Integer> involved =
        before.shards().stream()
            .filter(shard -> !shard.isSettled())
            .flatMap(shard -> cluster.hosts(shard.number()).stream())
            .distinct()
            .toList();
    scene.record("aimed at the " + hit.step().word() + " on n" + hit.member());
    scene.inject(
        fault, fault.victim(hit.member(), involved.isEmpty() ? cluster.hosts(0) : involved));
    if (hit.step().isOpenIn(before) || hit.step().isOpenIn(cluster.map())) {
      coverage.hit(hit.step());
    }
  }

  /// Runs a step while no fault of another thread is in effect.
  static void inTurn(Lock turn, Scene.Step step) throws InterruptedException {
    turn.lock();
    try {
      step.run();
    } finally {
      turn.unlock();
    }
  }

  private static void expectSettled(Scene scene) throws InterruptedException {
    ElasticCluster cluster = ElasticCluster.of(scene);
    Scene.Condition isSettled =
        () -> {
          cluster.members().forEach(Member::start);
          return cluster.isSettled() && scene.health().isWhole() && cluster.isSettled();
        };
    if (!scene.await("not settled", SETTLES_WITHIN_MS, isSettled)) {
      throw new IllegalStateException(new ClusterRequests(scene).state());
    }
  }

  @Override
  public void inspect(Scene scene) throws InterruptedException {
    coverage.gaps().forEach(gap -> scene.note("void: " + gap));
    expectSettled(scene);
    new Ballast(scene).verify();
    new Leftovers(scene).find(CLEAN_WITHIN_MS).forEach(each -> scene.note("leftover: " + each));
    for (Member member : scene.target().members()) {
      member
          .log()
          .lines()
          .filter(line -> line.contains("report this as a bug"))
          .findFirst()
          .ifPresent(line -> scene.note(member + " logged " + line));
    }
  }

  @Override
  public String summary() {
    return coverage.toString();
  }
}
