package io.trivet.it.history;

import io.trivet.it.history.Anomaly.Kind;
import java.util.ArrayList;
import java.util.List;

/// Scripts that move amounts and list them: whenever somebody looks, one key lacks and the other
/// has the sum of the list, and that is a list as the [ListChecker] knows it.
final class AccountsChecker implements KeyChecker {

  @Override
  public Verdict check(String key, List<Operation> operations) {
    List<Anomaly> found = new ArrayList<>();
    List<Operation> ofList = new ArrayList<>();
    for (Operation operation : operations) {
      String[] parts = operation.reply().split("\\|", -1);
      if (operation.is(Verb.READ_ACCOUNTS)) {
        ofList.add(operation.as(Verb.READ, parts[0]));
        if (operation.isOk() && !isBalanced(parts)) {
          found.add(new Anomaly(Kind.TORN, key, operation.toString()));
        }
      } else if (!operation.is(Verb.LOAD)) {
        ofList.add(operation.as(Verb.APPEND, parts[0]));
      }
    }
    found.addAll(new ListChecker().check(key, ofList).anomalies());
    return Verdict.of(found);
  }

  private static boolean isBalanced(String[] parts) {
    long moved =
        ListChecker.elementsOf(parts[0]).stream()
            .mapToLong(element -> Long.parseLong(element.substring(element.indexOf(':') + 1)))
            .sum();
    return Long.parseLong(parts[1]) == -moved && Long.parseLong(parts[2]) == moved;
  }
}
