package io.trivet.server.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.lua.ChunkException;
import io.trivet.server.lua.Interpreter;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Interpreters shared by many threads.
final class InterpretersTest {
  private static final Script SCRIPT = Script.of("name", Bytes.utf8("return 1"));

  private final Interpreters interpreters = new Interpreters(() -> 16 << 20);
  private final ExecutorService other = Executors.newSingleThreadExecutor();

  @AfterEach
  void closingFreesAll() {
    other.close();
    interpreters.close();
    assertThat(interpreters.memoryBytes()).isZero();
  }

  @Test
  void threadsThatTakeTurnsShareOne() throws Exception {
    assertThat(onOther(this::use)).isSameAs(use());
  }

  @Test
  void threadsThatHaveRunTogetherKeepTheirOwnAndNeedNoCommonLock() throws Exception {
    Interpreter mine = interpreters.borrow();
    Interpreter theirs = onOther(this::use);
    interpreters.giveBack(mine);
    synchronized (interpreters) {
      assertThat(onOther(this::use)).isSameAs(theirs).isNotSameAs(mine);
      assertThat(use()).isSameAs(mine);
    }
  }

  @Test
  void oneInUseIsFreedWhenItComesBackAfterTheClose() throws ChunkException {
    Interpreter late = interpreters.borrow();
    late.compile(SCRIPT.chunk());
    interpreters.close();
    assertThat(interpreters.memoryBytes()).isPositive();
    interpreters.giveBack(late);
    assertThat(interpreters.memoryBytes()).isZero();
  }

  @Test
  void noneIsLentTwiceOrFreedWhileInUse() throws Exception {
    Set<Interpreter> lent = ConcurrentHashMap.newKeySet();
    List<Future<?>> runs = new ArrayList<>();
    try (ExecutorService threads = Executors.newFixedThreadPool(16)) {
      for (int i = 0; i < 16; i++) {
        runs.add(threads.submit(() -> borrowOften(lent)));
      }
    }
    for (Future<?> run : runs) {
      run.get();
    }
  }

  private boolean borrowOften(Set<Interpreter> lent) throws ChunkException {
    for (int round = 1; round <= 300; round++) {
      Interpreter interpreter = interpreters.borrow();
      assertThat(lent.add(interpreter)).isTrue();
      interpreter.compile(SCRIPT.chunk());
      if (round == 150) {
        interpreters.trim();
        Thread.yield();
      }
      assertThat(interpreter.memoryBytes()).isPositive();
      lent.remove(interpreter);
      interpreters.giveBack(interpreter);
    }
    return true;
  }

  private Interpreter use() {
    Interpreter interpreter = interpreters.borrow();
    interpreters.giveBack(interpreter);
    return interpreter;
  }

  private Interpreter onOther(Callable<Interpreter> work) throws Exception {
    return other.submit(work).get(10, TimeUnit.SECONDS);
  }
}
