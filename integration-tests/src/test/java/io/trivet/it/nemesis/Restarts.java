package io.trivet.it.nemesis;

import java.util.Map;
import java.util.OptionalInt;

/// Stops a member by SIGTERM, and waits for its `/ready` after the next start.
///
/// The stop always ends in bounded time. If it is the only fault, the exit code is 0, clients of
/// the other nodes of a cluster get no error, and the member is in sync as soon as it is ready.
///
/// Threads: the test thread.
record Restarts(Scene scene) {
  /// `shutdown-timeout`, and the last checkpoint on a slow disk.
  private static final long STOPS_WITHIN_MS = 30_000;

  private static final long READY_WITHIN_MS = 120_000;

  /// Returns when the process is gone, with the check that follows its start.
  Scene.Step stop(Member member, boolean isOnlyFault) throws InterruptedException {
    scene.record("sigterm " + member);
    scene.pulse().takeNodePortErrors();
    long beginNs = System.nanoTime();
    OptionalInt exitCode = member.terminate();
    long tookMs = (System.nanoTime() - beginNs) / 1_000_000;
    if (tookMs > STOPS_WITHIN_MS) {
      scene.note(member + " took " + tookMs + " ms to stop after SIGTERM");
    }
    if (!isOnlyFault || (member.mayLeave() && exitCode.isEmpty())) {
      return Scene.Step.NONE;
    }
    if (!exitCode.equals(OptionalInt.of(0))) {
      scene.note(member + " ended after SIGTERM with " + exitCode);
    }
    if (scene.isServedWithout(member) && scene.target().shards().size() > 1) {
      expectNoErrorsBeside(member);
    }
    return () -> expectInSyncOnceReady(member);
  }

  private void expectNoErrorsBeside(Member stopped) {
    Map<Integer, String> errors = scene.pulse().takeNodePortErrors();
    errors.remove(stopped.number());
    errors.keySet().removeIf(number -> scene.target().members().get(number - 1).mayLeave());
    errors.forEach((number, error) ->
        scene.note(
            "a client of n" + number + " got an error as " + stopped + " stopped: " + error));
  }

  private void expectInSyncOnceReady(Member member) throws InterruptedException {
    Health health = scene.health();
    Scene.Condition isReady =
        () ->
            !scene.target().hosts(0).contains(member.number())
                || health.readiness(member.number()).isOk();
    if (scene.await(member + " is not ready", READY_WITHIN_MS, isReady)
        && !health.isInSyncForAnyMember()) {
      scene.note(member + " is ready after a restart, but a copy is not in sync" + health.text());
    }
  }
}
