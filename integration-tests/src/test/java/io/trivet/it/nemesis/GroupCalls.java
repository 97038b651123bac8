package io.trivet.it.nemesis;

import io.trivet.it.history.Call;
import io.trivet.it.history.KeyGroup;
import io.trivet.it.history.Payment;
import io.trivet.it.history.Verb;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/// Chooses the calls of the workloads that use a [KeyGroup].
///
/// Threads: guarded by the lock of [KeyWindows].
final class GroupCalls {
  private static final int MAX_STEPS = 4;
  private static final int MAX_AMOUNT = 1000;

  private long values;

  /// A list-append transaction, or a single command on one of its lists.
  Call txn(String group, Random random, boolean isSingleKey) {
    int dice = random.nextInt(10);
    if (isSingleKey || dice < 2) {
      return new Call(Verb.TXN_COMMAND, group, step(random));
    }
    List<String> steps = new ArrayList<>();
    for (int count = random.nextInt(2, MAX_STEPS + 1); count > 0; count--) {
      steps.add(step(random));
    }
    Verb verb = dice < 6 ? Verb.TXN_EXEC : dice < 8 ? Verb.TXN_SCRIPT : Verb.TXN_UNDECLARED;
    return new Call(verb, group, String.join(",", steps));
  }

  private String step(Random random) {
    return member(random) + (random.nextBoolean() ? "+v" + ++values : "");
  }

  /// A transaction that reads all lists.
  static Call readLists(String group) {
    return new Call(Verb.TXN_EXEC, group, String.join(",", KeyGroup.MEMBERS));
  }

  /// A write or read of all strings, or a read of one.
  Call mset(String group, Random random, boolean isSingleKey) {
    int dice = random.nextInt(10);
    if (isSingleKey || dice < 2) {
      return new Call(Verb.GET_MEMBER, group, member(random));
    }
    return dice < 5
        ? new Call(Verb.MSET, group, "v" + ++values)
        : Call.of(dice < 9 ? Verb.MGET : Verb.DEL_ALL, group);
  }

  /// A transfer, or a read of all accounts.
  static Call bank(String group, Random random) {
    int dice = random.nextInt(10);
    if (dice < 3) {
      return Call.of(Verb.MGET, group);
    }
    List<String> accounts = new ArrayList<>(KeyGroup.MEMBERS);
    Collections.shuffle(accounts, random);
    Payment payment = new Payment(accounts.get(0), accounts.get(1), random.nextInt(1, MAX_AMOUNT));
    return new Call(dice < 7 ? Verb.PAY_WATCHED : Verb.PAY_SCRIPT, group, payment.toString());
  }

  private static String member(Random random) {
    return KeyGroup.MEMBERS.get(random.nextInt(KeyGroup.MEMBERS.size()));
  }
}
