package io.trivet.server.script;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
final class ScriptThreadsTest {

  @Test
  void leasesAreGrantedInOrderAndOneThatLeavesTheQueueFreesNothing() {
    try (ScriptThreads threads = new ScriptThreads(1, Thread::new)) {
      List<String> granted = new ArrayList<>();
      ScriptThreads.Lease first = threads.lease(() -> granted.add("first"));
      ScriptThreads.Lease second = threads.lease(() -> granted.add("second"));
      ScriptThreads.Lease third = threads.lease(() -> granted.add("third"));
      threads.lease(() -> granted.add("fourth"));
      second.end();
      assertThat(granted).containsExactly("first");
      first.end();
      assertThat(granted).containsExactly("first", "third");
      third.end();
      assertThat(granted).containsExactly("first", "third", "fourth");
    }
  }

  @Test
  void threadsAreStartedOnlyForConcurrentScripts() {
    try (ScriptThreads threads = new ScriptThreads(32, Thread::new)) {
      CompletableFuture<Boolean> mayReturn = new CompletableFuture<>();
      threads.lease(() -> {}).execute(mayReturn::join);
      ScriptThreads.Lease lease = threads.lease(() -> {});
      List<Thread> used = new ArrayList<>();
      for (int i = 0; i < 10; i++) {
        lease.execute(() -> used.add(Thread.currentThread()));
      }
      lease.execute(() -> mayReturn.complete(true));
      mayReturn.join();

      assertThat(used).hasSize(10).containsOnly(used.getFirst());
    }
  }

  @Test
  void anAbandonedScriptKeepsItsThreadUntilItReturns() {
    try (ScriptThreads threads = new ScriptThreads(1, Thread::new)) {
      CompletableFuture<Boolean> mayReturn = new CompletableFuture<>();
      CompletableFuture<Boolean> isGranted = new CompletableFuture<>();
      ScriptThreads.Lease lease = threads.lease(() -> {});
      lease.execute(mayReturn::join);
      lease.end();
      threads.lease(() -> isGranted.complete(true));
      assertThat(isGranted).isNotDone();
      mayReturn.complete(true);
      assertThat(isGranted.join()).isTrue();
    }
  }
}
