package io.trivet.it.history;

import io.trivet.it.history.Anomaly.Kind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// A stream with one consumer group.
///
/// Its entries are a list as the [ListChecker] knows it, each with the id that its XADD told. None
/// is delivered as new twice. An entry that was delivered is pending until it is acknowledged, and
/// never afterwards; the group passes none that nobody may have got.
///
/// A client acknowledges only what it was given, and once.
final class QueueChecker implements KeyChecker {

  @Override
  public Verdict check(String key, List<Operation> operations) {
    List<Read> reads =
        operations.stream().filter(o -> o.is(Verb.READ_QUEUE) && o.isOk()).map(Read::of).toList();
    List<Anomaly> found = new ArrayList<>(checkEntries(key, operations, reads));
    Map<String, Operation> deliveries = new HashMap<>();
    Map<String, Operation> settlements = new HashMap<>();
    for (Operation each : operations) {
      if (each.is(Verb.TAKE) && each.isOk() && !each.reply().equals(StringModel.NIL)) {
        Operation first = deliveries.putIfAbsent(each.reply(), each);
        if (first != null) {
          found.add(new Anomaly(Kind.DUPLICATE, key, each + ", as did " + first));
        }
      } else if (each.is(Verb.SETTLE) && each.outcome() != Outcome.FAIL) {
        settlements.put(each.value(), each);
        if (each.isOk() && !each.reply().equals("1")) {
          found.add(new Anomaly(Kind.LOST, key, "was not pending: " + each));
        }
      }
    }
    for (Read read : reads) {
      read.checkDeliveries(operations, deliveries, found);
      read.checkPending(settlements, found);
    }
    return Verdict.of(found);
  }

  /// The place of an id in the longest read stands for the length that RPUSH would have told.
  private static List<Anomaly> checkEntries(
      String key, List<Operation> operations, List<Read> reads) {
    List<String> order =
        reads.stream()
            .map(Read::entries)
            .max(Comparator.comparingInt(List::size))
            .orElse(List.of());
    List<Operation> ofList = new ArrayList<>();
    for (Operation each : operations) {
      if (each.is(Verb.ENQUEUE)) {
        ofList.add(
            each.as(Verb.APPEND, "" + (order.indexOf(each.reply() + "=" + each.value()) + 1)));
      } else if (each.is(Verb.READ_QUEUE)) {
        ofList.add(each.as(Verb.READ, each.reply().replaceAll("\\|.*|[0-9-]+=", "")));
      }
    }
    return new ListChecker().check(key, ofList).anomalies();
  }

  private static String id(String entry) {
    return entry.substring(0, entry.indexOf('='));
  }

  /// A read and what it showed.
  ///
  /// @param entries `id=element`
  /// @param passed those up to the last that the group has delivered
  private record Read(
      Operation operation, List<String> entries, List<String> passed, Set<String> pending) {

    static Read of(Operation operation) {
      String[] parts = operation.reply().split("\\|", -1);
      List<String> entries = ListChecker.elementsOf(parts[0]);
      int passed = entries.stream().map(QueueChecker::id).toList().indexOf(parts[2]) + 1;
      Set<String> pending = Set.copyOf(ListChecker.elementsOf(parts[1]));
      return new Read(operation, entries, entries.subList(0, passed), pending);
    }

    void checkDeliveries(
        List<Operation> all, Map<String, Operation> deliveries, List<Anomaly> found) {
      for (Operation take : deliveries.values()) {
        if (take.isBefore(operation) && !passed.contains(take.reply())) {
          found.add(anomaly(Kind.LOST, "not delivered after " + take));
        }
      }
      long unknown =
          all.stream().filter(o -> o.is(Verb.TAKE) && o.outcome() == Outcome.INFO).count();
      List<String> untold = passed.stream().filter(each -> !deliveries.containsKey(each)).toList();
      if (untold.size() > unknown) {
        found.add(anomaly(Kind.LOST, "delivered to nobody: " + untold));
      }
    }

    void checkPending(Map<String, Operation> settlements, List<Anomaly> found) {
      for (String entry : passed) {
        Operation settle = settlements.get(id(entry));
        boolean isPending = pending.contains(id(entry));
        if (!isPending && (settle == null || operation.isBefore(settle))) {
          found.add(anomaly(Kind.LOST, entry + " is neither pending nor acknowledged"));
        }
        if (isPending && settle != null && settle.isBefore(operation)) {
          found.add(anomaly(Kind.REVIVED, entry + " is pending after " + settle));
        }
      }
    }

    private Anomaly anomaly(Kind kind, String text) {
      return new Anomaly(
          kind, operation.call().key(), text + ": " + operation.as(Verb.READ_QUEUE, ".."));
    }
  }
}
