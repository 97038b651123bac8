package io.trivet.server.failover;

import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.server.history.ListAccess;
import io.trivet.storage.value.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The checks of a pipeline that go beyond serializability, and the excuse for lost frames.
final class ClientHistoryTest {
  private static final Bytes KEY = Bytes.utf8("list");

  private final ClientHistory history = new ClientHistory();
  private final ListAccess.Append first = history.newAppend(KEY);
  private final ListAccess.Append second = history.newAppend(KEY);

  @Test
  void rejectsAppendsThatTookEffectInReverseOrder() {
    pipeline(2, 1);
    history.addFinal(KEY, List.of(second.element(), first.element()));

    assertThatThrownBy(history::verify).hasMessageContaining("has overtaken");
  }

  @Test
  void rejectsTheReplyOfAnotherRequest() {
    pipeline(1, 2);
    history.addFinal(KEY, List.of(second.element(), first.element()));

    assertThatThrownBy(history::verify).hasMessageContaining("wrong length");
  }

  @Test
  void excusesOnlyTheElementsOfLostFrames() {
    pipeline(1, 2);
    history.addFinal(KEY, List.of());

    history.lose(second.element());
    assertThatThrownBy(history::verify).hasMessageContaining("LOST_APPEND");

    history.lose(first.element());
    assertThatNoException().isThrownBy(history::verify);

    history.requests().getFirst().spansShards = true;
    assertThatThrownBy(history::verify).hasMessageContaining("LOST_APPEND");
  }

  private void pipeline(int firstReply, int secondReply) {
    List<SimRequest> requests = List.of(new SimRequest(first), new SimRequest(second));
    requests.forEach(request -> history.invoked(request, false));
    requests.forEach(history::completed);
    requests.getFirst().acknowledge(firstReply);
    requests.getLast().acknowledge(secondReply);
  }
}
