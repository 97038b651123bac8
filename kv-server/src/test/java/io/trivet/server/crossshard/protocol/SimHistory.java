package io.trivet.server.crossshard.protocol;

import io.trivet.server.history.ListAccess;
import io.trivet.server.history.ListAppendChecker;
import io.trivet.server.history.RecordedTransaction;
import io.trivet.server.history.RecordedTransaction.Result;
import io.trivet.server.history.Violation;
import java.util.ArrayList;
import java.util.List;

/// Gives what the clients did to the lists to [ListAppendChecker].
final class SimHistory {
  private SimHistory() {}

  /// Fails unless the requests, which have all ended, are strictly serializable.
  static void check(List<SimRequest> requests) {
    List<Violation> violations =
        ListAppendChecker.check(requests.stream().map(SimHistory::recorded).toList());
    SimChecks.check(violations.isEmpty(), "serializability: %s", violations);
  }

  /// A request that has rolled back counts as one that only read, without its own elements.
  private static RecordedTransaction recorded(SimRequest request) {
    List<ListAccess> accesses = new ArrayList<>();
    List<Long> discarded = new ArrayList<>();
    for (SimOperation operation : request.operations) {
      if (operation.kind() == SimOperation.Kind.SUM || !SimKeys.isList(operation.key())) {
        continue;
      }
      String key = SimKeys.name(operation.key()).toString();
      if (!operation.isAppend()) {
        List<String> seen =
            operation.seen().stream()
                .filter(each -> !discarded.contains(each))
                .map(String::valueOf)
                .toList();
        accesses.add(new ListAccess.Read(key, seen));
      } else if (request.commits) {
        accesses.add(new ListAccess.Append(key, String.valueOf(operation.value())));
      } else {
        discarded.add(operation.value());
      }
    }
    return new RecordedTransaction(
        "request " + request.number,
        request.startInstant,
        request.endInstant,
        result(request),
        accesses);
  }

  private static Result result(SimRequest request) {
    if (request.isCompleted()) {
      return Result.ACKNOWLEDGED;
    }
    return request.outcome instanceof Outcome.InDoubt ? Result.UNKNOWN : Result.REFUSED;
  }
}
