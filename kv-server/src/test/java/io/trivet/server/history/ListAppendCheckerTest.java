package io.trivet.server.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.trivet.server.history.RecordedTransaction.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// One written history for each anomaly, and valid histories that resemble them.
///
/// A transaction is `name invoked completed accesses`, with `?` or `refused` in place of an
/// acknowledgement. `x+1` appends 1 to x, and `x=1,2` reads x.
final class ListAppendCheckerTest {

  @Test
  void acceptsOverlappingTransactionsInEitherOrder() {
    assertThat(check("a 0 9 x+1 y=2", "b 1 8 y+2 x=", "c 10 11 x=1 y=2")).isEmpty();
  }

  @Test
  void acceptsReadsOfOwnAppends() {
    assertThat(check("a 0 1 x+1", "b 2 3 x=1 x+2 x=1,2 x+3", "c 4 5 x+4")).isEmpty();
  }

  @Test
  void acceptsAnUnknownTransactionThatCommitsLateOrNever() {
    assertThat(check("a 0 ? x+1 y+1", "b 1 ? x+2", "c 2 3 x= y=", "d 4 5 x=1 y=1")).isEmpty();
  }

  @Test
  void treatsEqualTimesAsConcurrent() {
    assertThat(check("a 0 1 x+1", "b 1 2 x=")).isEmpty();
  }

  @Test
  void findsAWriteCycle() {
    assertThat(check("a 0 9 x+1 y+1", "b 0 9 x+2 y+2", "c 0 9 x=1,2 y=2,1"))
        .containsExactly("G0: a -ww(x)-> b -ww(y)-> a");
  }

  @Test
  void findsCircularInformationFlow() {
    assertThat(check("a 0 9 x+1 y=2", "b 0 9 y+2 x=1"))
        .containsExactly("G1C: a -wr(x)-> b -wr(y)-> a");
  }

  @Test
  void findsAReadOfHalfATransaction() {
    assertThat(check("a 0 9 x+1 y+1", "b 0 9 x=1 y="))
        .containsExactly("G_SINGLE: b -rw(y)-> a -wr(x)-> b");
  }

  @Test
  void countsAnUnknownTransactionOnceItIsObserved() {
    assertThat(check("a 0 ? x+1 y+1", "b 0 9 x=1 y="))
        .containsExactly("G_SINGLE: b -rw(y)-> a -wr(x)-> b");
  }

  @Test
  void findsALostUpdate() {
    assertThat(check("a 0 9 x= x+1", "b 0 9 x= x+2", "c 10 11 x=1,2"))
        .containsExactly("G_SINGLE: b -rw(x)-> a -ww(x)-> b");
  }

  @Test
  void findsALostUpdateThatNoReadFollows() {
    assertThat(check("a 0 9 x= x+1", "b 0 9 x= x+2"))
        .containsExactly("G2: a -rw(x)-> b -rw(x)-> a");
  }

  @Test
  void findsWriteSkew() {
    assertThat(check("a 0 9 x= y+1", "b 0 9 y= x+2"))
        .containsExactly("G2: a -rw(x)-> b -rw(y)-> a");
  }

  @Test
  void findsAppendsAgainstRealTime() {
    assertThat(check("a 0 1 x+1", "b 2 3 x+2", "c 4 5 x=2,1"))
        .containsExactly("G0_REALTIME: b -ww(x)-> a -rt-> b");
  }

  @Test
  void findsAReadFromTheFuture() {
    assertThat(check("a 0 1 x=1", "b 2 3 x+1"))
        .containsExactly("G1C_REALTIME: b -wr(x)-> a -rt-> b");
  }

  @Test
  void findsAStaleReadAndOmitsTheTransactionsInBetween() {
    assertThat(check("a 0 1 x+1", "b 2 3 y+1", "c 4 5 y+2", "d 6 7 x=", "e 8 9 x=1 y=1,2"))
        .containsExactly("G_SINGLE_REALTIME: d -rw(x)-> a -rt-> d");
  }

  @Test
  void findsTwoMissedAppendsAgainstRealTime() {
    assertThat(check("a 0 9 x= y+1", "b 0 1 x+1", "c 2 9 y="))
        .containsExactly("G2_REALTIME: a -rw(x)-> b -rt-> c -rw(y)-> a");
  }

  @Test
  void reportsSeparateCyclesSeparately() {
    assertThat(check("a 0 1 x= y+1", "b 0 1 y= x+1", "c 2 3 u+1 v=1", "d 2 3 v+1 u=1"))
        .containsExactly("G1C: c -wr(u)-> d -wr(v)-> c", "G2: a -rw(x)-> b -rw(y)-> a");
  }

  @Test
  void findsAnAbortedRead() {
    assertThat(check("a 0 refused x+1", "b 2 3 x=1"))
        .containsExactly("ABORTED_READ: key x: b read 1 of the refused a");
  }

  @Test
  void findsAnIntermediateRead() {
    assertThat(check("a 0 9 x+1 x+2", "b 0 9 x=1"))
        .containsExactly(
            "INTERMEDIATE_READ: key x: b read up to 1, which is not the last append of a");
  }

  @Test
  void findsAnElementOfAnotherKey() {
    assertThat(check("a 0 1 y+1", "b 2 3 x=1"))
        .containsExactly("UNWRITTEN_ELEMENT: key x: b read 1, which was never appended");
  }

  @Test
  void findsADuplicate() {
    assertThat(check("a 0 ? x+1", "b 2 3 x=1,1"))
        .containsExactly("DUPLICATE_ELEMENT: key x: b read 1 twice");
  }

  @Test
  void findsIncompatibleOrders() {
    assertThat(check("a 0 9 x+1", "b 0 9 x+2", "c 0 9 x=1,2", "d 0 9 x=2"))
        .containsExactly("INCOMPATIBLE_ORDER: key x: d read 2 at index 0, but c read 1");
  }

  @Test
  void findsALostAppendEvenIfItWasReadOnce() {
    String lost = "LOST_APPEND: key x: c lacks 1 of a, which was acknowledged before";
    assertThat(check("a 0 1 x+1", "c 4 5 x=")).containsExactly(lost);
    assertThat(check("a 0 1 x+1", "b 2 3 x=1", "c 4 5 x=")).containsExactly(lost);
  }

  @Test
  void findsAnUnknownTransactionThatCommittedOnOneKey() {
    assertThat(check("a 0 ? x+1 y+1", "b 2 3 x=1", "c 4 5 y="))
        .containsExactly(
            "PARTIAL_TRANSACTION: key y: c lacks 1 of a, of which another append was read before");
  }

  @Test
  void findsATransactionWithoutItsFirstAppend() {
    assertThat(check("a 0 ? x+1 x+2", "b 2 3 x=2"))
        .containsExactly("PARTIAL_TRANSACTION: key x: b read 2 of a, but not its earlier 1");
  }

  @Test
  void findsInternalInconsistencies() {
    String prefix = "INTERNAL_INCONSISTENCY: key x: ";
    assertThat(check("a 0 1 x+1 x="))
        .containsExactly(prefix + "a did not read its own 1 at the end of the list");
    assertThat(check("a 0 1 x=1 x+1")).containsExactly(prefix + "a read 1 before appending it");
    assertThat(check("a 0 9 x= x=1", "b 0 9 x+1"))
        .containsExactly(prefix + "the list changed between two reads of a");
    assertThat(check("a 0 1 x+1 x+2", "b 2 3 x=2,1"))
        .containsExactly(prefix + "b read 2 of a before its earlier 1");
  }

  @Test
  void refusesMalformedHistories() {
    assertThatIllegalArgumentException().isThrownBy(() -> check("a 0 1 x+1", "b 2 3 x+1"));
    assertThatIllegalArgumentException().isThrownBy(() -> check("a 1 0 x+1"));
  }

  private static List<String> check(String... transactions) {
    List<RecordedTransaction> history =
        Stream.of(transactions).map(ListAppendCheckerTest::transaction).toList();
    return ListAppendChecker.check(history).stream().map(Violation::toString).toList();
  }

  private static RecordedTransaction transaction(String line) {
    String[] words = line.split(" ", -1);
    Result result =
        switch (words[2]) {
          case "?" -> Result.UNKNOWN;
          case "refused" -> Result.REFUSED;
          default -> Result.ACKNOWLEDGED;
        };
    List<ListAccess> accesses = new ArrayList<>();
    for (int i = 3; i < words.length; i++) {
      String key = words[i].substring(0, 1);
      String rest = words[i].substring(2);
      accesses.add(
          words[i].charAt(1) == '+'
              ? new ListAccess.Append(key, rest)
              : new ListAccess.Read(key, rest.isEmpty() ? List.of() : List.of(rest.split(","))));
    }
    long completedAt = result == Result.ACKNOWLEDGED ? Long.parseLong(words[2]) : 0;
    return new RecordedTransaction(
        words[0], Long.parseLong(words[1]), completedAt, result, accesses);
  }
}
