package io.trivet.it.history;

import io.trivet.it.history.Anomaly.Kind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Transfers between the accounts of a [KeyGroup], which begin at 0 and may become negative.
///
/// Every read must total 0. That alone would miss a transfer that is lost or repeated as a whole,
/// so the final balances must also result from the acknowledged transfers and some of the unknown
/// ones. The caller keeps the unknown ones few, because every subset is tried.
final class BankChecker implements KeyChecker {

  @Override
  public Verdict check(String key, List<Operation> operations) {
    List<Anomaly> found = new ArrayList<>(FinalRead.require(key, operations, BankChecker::isRead));
    for (Operation operation : operations) {
      if (operation.isOk() && isRead(operation) && total(operation) != 0) {
        found.add(new Anomaly(Kind.TORN, key, "total " + total(operation) + " in " + operation));
      }
    }
    FinalRead.of(operations, BankChecker::isRead)
        .filter(read -> total(read) == 0 && !possibleBalances(operations).contains(balances(read)))
        .ifPresent(read ->
            found.add(new Anomaly(Kind.LOST, key, "the transfers do not add up to " + read)));
    return Verdict.of(found);
  }

  private static boolean isRead(Operation operation) {
    return operation.is(Verb.MGET);
  }

  private static long total(Operation read) {
    return balances(read).stream().mapToLong(Long::longValue).sum();
  }

  private static List<Long> balances(Operation read) {
    return Arrays.stream(read.reply().split("\\|", -1))
        .map(text -> text.equals(StringModel.NIL) ? 0 : Long.parseLong(text))
        .toList();
  }

  private static Set<List<Long>> possibleBalances(List<Operation> operations) {
    Set<List<Long>> possible = Set.of(Collections.nCopies(KeyGroup.MEMBERS.size(), 0L));
    for (Operation operation : operations) {
      boolean isUnknown = operation.outcome() == Outcome.INFO;
      if (!isRead(operation) && (isUnknown || operation.reply().equals("1"))) {
        Payment payment = Payment.of(operation.call());
        Set<List<Long>> next = new HashSet<>(isUnknown ? possible : Set.of());
        possible.forEach(balances -> next.add(apply(payment, balances)));
        possible = next;
      }
    }
    return possible;
  }

  private static List<Long> apply(Payment payment, List<Long> before) {
    List<Long> after = new ArrayList<>(before);
    int from = KeyGroup.MEMBERS.indexOf(payment.from());
    int to = KeyGroup.MEMBERS.indexOf(payment.to());
    after.set(from, after.get(from) - payment.amount());
    after.set(to, after.get(to) + payment.amount());
    return after;
  }
}
