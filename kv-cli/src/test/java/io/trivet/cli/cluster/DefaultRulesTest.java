package io.trivet.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.value.Bytes;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The placement rules of a new cluster, with the key names of the job libraries.
final class DefaultRulesTest {

  @ParameterizedTest
  @ValueSource(
      strings = {
        "arq:queue arq:job:1 arq:in-progress:1",
        "bq:mail:jobs bq:mail:waiting",
        "bull:mail:wait bull:mail:1 bull:mail:1:lock",
        "celery celery\u0006\u00163 celery\u0006\u00169",
        "unacked unacked_index unacked_mutex",
        "dramatiq dramatiq:default dramatiq:default.msgs dramatiq:__heartbeats__",
        "resque:queues resque:queue:mail",
        "rq:queues rq:queue:default rq:job:1"
      })
  void keysThatALibraryUsesTogetherShareASlot(String keys) {
    assertThat(countSlots(keys)).isOne();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"bull:mail:wait bull:video:wait", "celery-task-meta-1 celery-task-meta-2"})
  void separateQueuesAndResultsAreSpread(String keys) {
    assertThat(countSlots(keys)).isEqualTo(2);
  }

  private static long countSlots(String keys) {
    return Stream.of(keys.split(" "))
        .map(key -> SharedSettings.DEFAULT_RULES.slotOf(Bytes.utf8(key)))
        .distinct()
        .count();
  }
}
