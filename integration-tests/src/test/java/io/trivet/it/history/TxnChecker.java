package io.trivet.it.history;

import io.trivet.it.history.Anomaly.Kind;
import io.trivet.server.history.ListAccess;
import io.trivet.server.history.ListAppendChecker;
import io.trivet.server.history.RecordedTransaction;
import io.trivet.server.history.RecordedTransaction.Result;
import io.trivet.server.history.Violation;
import java.util.ArrayList;
import java.util.List;

/// Passes the list-append transactions of a [KeyGroup] to the [ListAppendChecker].
final class TxnChecker implements KeyChecker {
  private static final String READ_ALL = String.join(",", KeyGroup.MEMBERS);

  @Override
  public Verdict check(String key, List<Operation> operations) {
    List<Anomaly> found =
        new ArrayList<>(FinalRead.require(key, operations, o -> o.value().equals(READ_ALL)));
    for (Violation violation :
        ListAppendChecker.check(operations.stream().map(TxnChecker::transaction).toList())) {
      found.add(new Anomaly(kind(violation.type()), key, violation.toString()));
    }
    return Verdict.of(found);
  }

  /// Its name is the time and client with which its invocation begins in the history's file.
  private static RecordedTransaction transaction(Operation operation) {
    String[] steps = operation.value().split(",", -1);
    String[] replies = operation.reply().split("\\|", -1);
    List<ListAccess> accesses = new ArrayList<>();
    for (int i = 0; i < steps.length; i++) {
      String[] step = steps[i].split("\\+", -1);
      if (step.length > 1) {
        accesses.add(new ListAccess.Append(step[0], step[1]));
      } else if (operation.isOk()) {
        accesses.add(new ListAccess.Read(step[0], ListChecker.elementsOf(replies[i])));
      }
    }
    Result result =
        switch (operation.outcome()) {
          case OK -> Result.ACKNOWLEDGED;
          case FAIL -> Result.REFUSED;
          case INFO -> Result.UNKNOWN;
        };
    String name =
        "[" + HistoryText.seconds(operation.invokedNs()) + " c" + operation.client() + "]";
    return new RecordedTransaction(
        name, operation.invokedNs(), operation.endedNs(), result, accesses);
  }

  private static Kind kind(Violation.Type type) {
    return switch (type) {
      case G0, G1C, G_SINGLE, G2 -> Kind.CYCLE;
      case G0_REALTIME, G1C_REALTIME, G_SINGLE_REALTIME, G2_REALTIME -> Kind.CYCLE;
      case INTERMEDIATE_READ, PARTIAL_TRANSACTION, INTERNAL_INCONSISTENCY -> Kind.TORN;
      case ABORTED_READ -> Kind.ABORTED;
      case UNWRITTEN_ELEMENT -> Kind.PHANTOM;
      case DUPLICATE_ELEMENT -> Kind.DUPLICATE;
      case INCOMPATIBLE_ORDER -> Kind.FORKED;
      case LOST_APPEND -> Kind.LOST;
    };
  }
}
