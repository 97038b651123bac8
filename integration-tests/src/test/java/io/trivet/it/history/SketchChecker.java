package io.trivet.it.history;

import io.trivet.it.history.Anomaly.Kind;
import java.util.List;

/// A HyperLogLog only estimates, but one thing is exact: what it has seen changes it no more.
final class SketchChecker implements KeyChecker {

  @Override
  public Verdict check(String key, List<Operation> operations) {
    return Verdict.of(
        operations.stream()
            .filter(each -> each.is(Verb.OBSERVE_AGAIN) && each.isOk() && !each.reply().equals("0"))
            .map(each -> new Anomaly(Kind.LOST, key, each.toString()))
            .toList());
  }
}
