package io.trivet.it.history;

import io.trivet.it.history.Anomaly.Kind;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// Finds the read that ends the history of a [KeyGroup]. Without it, a lost write goes unnoticed.
final class FinalRead {
  private FinalRead() {}

  /// The last acknowledged request, if it reads all keys and began after all others were answered.
  ///
  /// @param operations in the order of their invocation
  static Optional<Operation> of(List<Operation> operations, Predicate<Operation> readsAll) {
    List<Operation> acknowledged = operations.stream().filter(Operation::isOk).toList();
    if (acknowledged.isEmpty() || !readsAll.test(acknowledged.getLast())) {
      return Optional.empty();
    }
    Operation last = acknowledged.getLast();
    List<Operation> others = acknowledged.subList(0, acknowledged.size() - 1);
    return others.stream().allMatch(o -> o.isBefore(last)) ? Optional.of(last) : Optional.empty();
  }

  /// The anomaly of a group that has acknowledged requests but no final read; otherwise nothing.
  static List<Anomaly> require(
      String group, List<Operation> operations, Predicate<Operation> readsAll) {
    boolean isUnread =
        operations.stream().anyMatch(Operation::isOk) && of(operations, readsAll).isEmpty();
    return isUnread
        ? List.of(new Anomaly(Kind.UNREAD, group, "no read of all keys after the last request"))
        : List.of();
  }
}
