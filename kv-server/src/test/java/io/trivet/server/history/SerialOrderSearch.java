package io.trivet.server.history;

import io.trivet.server.history.RecordedTransaction.Result;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The definition of strict serializability as an exhaustive search, for small histories.
final class SerialOrderSearch {
  private SerialOrderSearch() {}

  /// Whether all acknowledged and any of the unknown transactions can run one at a time, in an
  /// order that respects real time and gives every acknowledged read its reply.
  static boolean succeeds(List<RecordedTransaction> history) {
    return search(
        history.stream().filter(txn -> txn.result() != Result.REFUSED).toList(), Map.of());
  }

  private static boolean search(List<RecordedTransaction> left, Map<String, List<String>> lists) {
    List<RecordedTransaction> required =
        left.stream().filter(txn -> txn.result() == Result.ACKNOWLEDGED).toList();
    if (required.isEmpty()) {
      return true;
    }
    for (int i = 0; i < left.size(); i++) {
      List<RecordedTransaction> others = new ArrayList<>(left);
      RecordedTransaction next = others.remove(i);
      Map<String, List<String>> after = new HashMap<>(lists);
      if (required.stream().noneMatch(txn -> txn.completedAt() < next.invokedAt())
          && execute(next, after)
          && search(others, after)) {
        return true;
      }
    }
    return false;
  }

  private static boolean execute(RecordedTransaction txn, Map<String, List<String>> lists) {
    for (ListAccess access : txn.accesses()) {
      List<String> list = new ArrayList<>(lists.getOrDefault(access.key(), List.of()));
      switch (access) {
        case ListAccess.Append append -> list.add(append.element());
        case ListAccess.Read read -> {
          if (txn.result() == Result.ACKNOWLEDGED && !read.elements().equals(list)) {
            return false;
          }
        }
      }
      lists.put(access.key(), list);
    }
    return true;
  }
}
