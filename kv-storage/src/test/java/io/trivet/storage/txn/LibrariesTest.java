package io.trivet.storage.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.checkpoint.SimCheckpoint;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/// Function libraries last as keys do, and belong to no database.
final class LibrariesTest {
  private static final Bytes ONE = Bytes.utf8("one");
  private static final Bytes OTHER = Bytes.utf8("other");
  private static final Bytes CODE = Bytes.utf8("return 1");

  @Test
  void comeBackFromCheckpointAndLog() throws IOException {
    SimCheckpoint node = new SimCheckpoint();
    put(node, ONE);
    node.checkpoint();
    put(node, OTHER);
    long stamp = ask(node, Libraries::stamp);
    node.commit();
    try (SimCheckpoint next = node.restart(0)) {
      assertThat(ask(next, Libraries::all)).isEqualTo(Map.of(ONE, CODE, OTHER, CODE));
      assertThat(ask(next, Libraries::stamp)).isEqualTo(stamp);
      assertThat(next.recovery.keyspace().size(0)).isZero();
    }
  }

  @Test
  void outlastFlushesAndTheCheckpointsThatDropThem() throws IOException {
    SimCheckpoint node = new SimCheckpoint();
    put(node, ONE);
    for (int i = 0; i < 2; i++) {
      node.set("libraries", "a key of that name");
      node.flush(0);
      node.checkpoint();
    }
    try (SimCheckpoint next = node.restart(node.store.pending())) {
      next.set("k", "v");
      next.flush(0);
      next.checkpoint();
      next.evictAll();
      assertThat(ask(next, Libraries::all)).isEqualTo(Map.of(ONE, CODE));
    }
  }

  @Test
  void haveAnotherStampAfterEachChange() throws IOException {
    try (SimCheckpoint node = new SimCheckpoint()) {
      put(node, ONE);
      long first = ask(node, Libraries::stamp);
      put(node, ONE);
      assertThat(ask(node, Libraries::stamp)).isNotIn(first, Libraries.NONE);
      assertThat(LibrariesTest.<Boolean>ask(node, all -> all.remove(OTHER))).isFalse();
      assertThat(LibrariesTest.<Boolean>ask(node, all -> all.remove(ONE))).isTrue();
      assertThat(ask(node, Libraries::stamp)).isEqualTo(Libraries.NONE);
    }
  }

  @Test
  void areTakenBackWithTheirTransaction() throws IOException {
    try (SimCheckpoint node = new SimCheckpoint()) {
      put(node, ONE);
      node.refuse("libraries", txn -> txn.libraries().put(OTHER, CODE));
      assertThat(ask(node, Libraries::all)).isEqualTo(Map.of(ONE, CODE));
    }
  }

  private static void put(SimCheckpoint node, Bytes name) throws IOException {
    node.changeLibraries(libraries -> libraries.put(name, CODE));
  }

  private static <T> T ask(SimCheckpoint node, Function<Libraries, T> question) throws IOException {
    List<T> answer = new ArrayList<>();
    node.changeLibraries(libraries -> answer.add(question.apply(libraries)));
    return answer.getFirst();
  }
}
