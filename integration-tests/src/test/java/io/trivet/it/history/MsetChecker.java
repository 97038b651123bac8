package io.trivet.it.history;

import io.trivet.it.history.Anomaly.Kind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Every write gives all strings of a [KeyGroup] the same unique value, or deletes them all. So
/// every reply must show them equal, and together they must be one linearizable register.
final class MsetChecker implements KeyChecker {
  private static final String ALL_DELETED = Integer.toString(KeyGroup.MEMBERS.size());

  private final LinearChecker register;

  MsetChecker(LinearChecker register) {
    this.register = register;
  }

  @Override
  public Verdict check(String key, List<Operation> operations) {
    List<Anomaly> torn =
        operations.stream()
            .filter(operation -> operation.isOk() && isTorn(operation))
            .map(operation -> new Anomaly(Kind.TORN, key, operation.toString()))
            .toList();
    if (!torn.isEmpty()) {
      return Verdict.of(torn);
    }
    Verdict verdict = register.check(key, operations.stream().map(MsetChecker::onOneKey).toList());
    List<Anomaly> found = new ArrayList<>(verdict.anomalies());
    found.addAll(FinalRead.require(key, operations, operation -> operation.is(Verb.MGET)));
    return new Verdict(found, verdict.isDecided());
  }

  private static boolean isTorn(Operation operation) {
    String reply = operation.reply();
    return operation.is(Verb.DEL_ALL)
        ? !reply.equals("0") && !reply.equals(ALL_DELETED)
        : Arrays.stream(reply.split("\\|", -1)).distinct().count() > 1;
  }

  private static Operation onOneKey(Operation operation) {
    String reply = operation.reply();
    return switch (operation.call().verb()) {
      case MGET, GET_MEMBER -> operation.as(Verb.GET, reply.split("\\|", -1)[0]);
      case DEL_ALL -> operation.as(Verb.DEL, reply.equals(ALL_DELETED) ? "1" : reply);
      default -> operation;
    };
  }
}
