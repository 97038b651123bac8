package io.trivet.server.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.history.RecordedTransaction.Result;
import io.trivet.server.history.Violation.Type;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// The checker on generated histories.
final class GeneratedTransactionsTest {
  private static final int SEEDS = Integer.getInteger("trivet.history.seeds", 5_000);
  private static final int LONG_HISTORY = Integer.getInteger("trivet.history.length", 5_000);

  @Test
  void agreesWithAnExhaustiveSearchOnSmallHistories() {
    Set<Type> seen = EnumSet.noneOf(Type.class);
    int valid = 0;
    for (int seed = 0; seed < SEEDS; seed++) {
      List<RecordedTransaction> history = new SimListStore(seed, 0.3).run(3 + seed % 5);

      List<Violation> violations = ListAppendChecker.check(history);

      assertThat(violations.isEmpty())
          .as("seed %d: %s in %s", seed, violations, history)
          .isEqualTo(SerialOrderSearch.succeeds(history));
      violations.forEach(violation -> seen.add(violation.type()));
      valid += violations.isEmpty() ? 1 : 0;
    }
    assertThat(seen).containsExactly(Type.values());
    assertThat(valid).isBetween(SEEDS / 4, SEEDS * 3 / 4);
  }

  @Test
  void acceptsALongValidHistory() {
    assertThat(ListAppendChecker.check(new SimListStore(1, 0).run(LONG_HISTORY))).isEmpty();
  }

  /// The stale read puts the whole history into one component.
  @Test
  void explainsAStaleReadAcrossALongHistoryWithTwoTransactions() {
    List<RecordedTransaction> history = new SimListStore(2, 0).run(LONG_HISTORY);
    long end = 2L * LONG_HISTORY;
    history.add(single("write", -100, new ListAccess.Append("x", "1")));
    history.add(single("stale", end, new ListAccess.Read("x", List.of())));
    history.add(single("final", end + 1, new ListAccess.Read("x", List.of("1"))));

    assertThat(ListAppendChecker.check(history))
        .containsExactly(new Violation(Type.G_SINGLE_REALTIME, "stale -rw(x)-> write -rt-> stale"));
  }

  private static RecordedTransaction single(String name, long time, ListAccess access) {
    return new RecordedTransaction(name, time, time, Result.ACKNOWLEDGED, List.of(access));
  }
}
