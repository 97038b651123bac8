package io.trivet.it.nemesis;

import io.trivet.it.wire.Wire;
import io.trivet.it.wire.WireReply;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;

/// Adds and removes placement rules for the clients' keys. A fault follows the start of each
/// change.
///
/// Threads: the test thread, and one for each request.
final class RuleNemesis implements Nemesis {
  private static final List<String> PATTERNS =
      List.of("txn:*:", "mset:*:", "bank:*:", "list:", "queue:");
  private static final int MAX_FAULT_DELAY_MS = 1_000;
  private static final int REPLY_MS = 10_000;
  private static final int CHANGE_MS = 60_000;

  private final FaultPlan plan;
  private final Random random;
  private int changes;
  private int interrupted;

  RuleNemesis(FaultPlan plan, long seed) {
    this.plan = plan;
    this.random = new Random(seed);
  }

  @Override
  public void haunt(Scene scene, long untilNs) throws InterruptedException {
    if (changes == 0 && random.nextBoolean()) {
      finishChange(scene);
    }
    while (System.nanoTime() < untilNs) {
      Fault fault = plan.next();
      int coordinator = anyMember(scene);
      scene.assess();
      CompletableFuture<Boolean> change = startChange(scene, coordinator);
      Nemesis.last(random.nextInt(MAX_FAULT_DELAY_MS));
      interrupted += change.isDone() ? 0 : 1;
      scene.inject(fault, fault.victim(coordinator, scene.target().hosts(0)));
      Nemesis.holdAndHeal(scene, plan, fault);
      var _ = change.join();
      finishChange(scene);
      Nemesis.last(fault.calmMs());
    }
  }

  /// Repeats the change until it succeeds, as an operator would.
  private void finishChange(Scene scene) throws InterruptedException {
    scene.await(
        "the rules cannot be changed",
        CHANGE_MS,
        () -> startChange(scene, anyMember(scene)).join());
    changes++;
  }

  private int anyMember(Scene scene) {
    return 1 + random.nextInt(scene.ground().members());
  }

  /// The result says whether the change was acknowledged.
  private CompletableFuture<Boolean> startChange(Scene scene, int member) {
    String action = changes % 2 == 0 ? "ADD" : "REMOVE";
    return CompletableFuture.supplyAsync(
        () -> change(scene, scene.ground().client(member), action),
        Thread.ofPlatform().daemon()::start);
  }

  private static boolean change(Scene scene, InetSocketAddress address, String action) {
    scene.ground().enterAsClient();
    List<String> request = Command.behind(List.of("CLUSTER", "COLOCATE", action), PATTERNS);
    try (Wire wire = Wire.connect(address, REPLY_MS, REPLY_MS)) {
      WireReply reply = wire.login(scene.target().password()).call(request.toArray(String[]::new));
      scene.record("colocate " + action + ": " + reply.text());
      return !reply.isError();
    } catch (IOException e) {
      scene.record("colocate " + action + ": " + e);
      return false;
    }
  }

  @Override
  public String summary() {
    return changes + " rule changes, " + interrupted + " met by a fault";
  }
}
