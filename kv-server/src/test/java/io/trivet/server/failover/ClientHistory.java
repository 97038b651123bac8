package io.trivet.server.failover;

import static io.trivet.server.failover.SimWatch.check;

import io.trivet.server.history.ListAccess;
import io.trivet.server.history.ListAppendChecker;
import io.trivet.server.history.RecordedTransaction;
import io.trivet.server.history.RecordedTransaction.Result;
import io.trivet.server.history.Violation;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// What all clients of a simulation have sent and received. It must be strictly serializable, each
/// RPUSH must state its element's position, and each connection must see a list only grow.
///
/// The only exception is an element whose frame [SimHistory] has seen lost as the policy permits.
final class ClientHistory {
  private static final String PREFIX = "#el";
  private static final char SUFFIX = ';';

  private final List<SimRequest> requests = new ArrayList<>();
  private final Set<String> lost = new HashSet<>();
  private final Map<String, List<String>> finalLists = new HashMap<>();
  private long elements;
  private long clock;

  /// The append of an element that no other has.
  ListAccess.Append newAppend(Bytes key) {
    return new ListAccess.Append(key.toString(), PREFIX + ++elements + SUFFIX);
  }

  /// The elements that occur in some bytes, each given as one character.
  static List<String> elementsIn(String bytes) {
    List<String> found = new ArrayList<>(1);
    for (int at = bytes.indexOf(PREFIX); at >= 0; at = bytes.indexOf(PREFIX, at + 1)) {
      found.add(bytes.substring(at, Math.max(at, bytes.indexOf(SUFFIX, at) + 1)));
    }
    return found;
  }

  /// @param mayBeStale whether it counts as sent before all others
  void invoked(SimRequest request, boolean mayBeStale) {
    request.invokedAt = mayBeStale ? 0 : ++clock;
    requests.add(request);
  }

  void completed(SimRequest request) {
    request.completedAt = ++clock;
    request.isOver = true;
  }

  /// Records an access that the simulation has made directly.
  void add(ListAccess access, Object reply) {
    SimRequest request = new SimRequest(access);
    request.connection = -1 - requests.size();
    invoked(request, false);
    completed(request);
    request.acknowledge(reply);
  }

  /// A list as all copies have it after the faults.
  void addFinal(Bytes key, List<String> list) {
    add(SimRequest.read(key), list);
    finalLists.put(key.toString(), list);
  }

  /// The policy has let a committed frame with this element be lost.
  void lose(String element) {
    lost.add(element);
  }

  List<SimRequest> requests() {
    return requests;
  }

  /// Fails if the clients have seen anything that they must not.
  void verify() {
    List<Violation> violations =
        ListAppendChecker.check(requests.stream().map(this::recorded).toList());
    check(violations.isEmpty(), "not strictly serializable: %s", violations);
    Map<String, Integer> seenLengths = new HashMap<>();
    for (SimRequest request : requests) {
      for (int i = 0; request.isAcknowledged() && i < request.accesses.size(); i++) {
        if (!isLost(request, i)) {
          verifyOrder(request, i, seenLengths);
        }
      }
    }
  }

  private void verifyOrder(SimRequest request, int index, Map<String, Integer> seenLengths) {
    ListAccess access = request.accesses.get(index);
    int length = request.lengths[index];
    int before = access instanceof ListAccess.Append ? length - 1 : length;
    Integer seen = seenLengths.put(request.connection + " " + access.key(), length);
    check(
        seen == null || seen <= before,
        "I29: %s has overtaken an earlier request of its pipeline",
        request);
    check(
        length > finalList(access).size() || agreesWithFinalList(access, length),
        "I28: %s is answered with the wrong length %d",
        request,
        length);
  }

  private RecordedTransaction recorded(SimRequest request) {
    Result result = request.result;
    List<ListAccess> kept = new ArrayList<>();
    for (int i = 0; i < request.accesses.size(); i++) {
      ListAccess access = request.accesses.get(i);
      if (!request.isAcknowledged() || !isLost(request, i)) {
        kept.add(access);
      } else if (access instanceof ListAccess.Append) {
        kept.add(access);
        result = Result.UNKNOWN;
      }
    }
    return new RecordedTransaction(
        request.toString(), request.invokedAt, request.completedAt, result, kept);
  }

  private boolean isLost(SimRequest request, int index) {
    ListAccess access = request.accesses.get(index);
    boolean mayBeLost =
        !lost.isEmpty()
            && switch (access) {
              case ListAccess.Append(_, String element) ->
                  !request.spansShards && lost.contains(element);
              case ListAccess.Read(_, List<String> read) -> read.stream().anyMatch(lost::contains);
            };
    return mayBeLost && !agreesWithFinalList(access, request.lengths[index]);
  }

  private boolean agreesWithFinalList(ListAccess access, int length) {
    List<String> list = finalList(access);
    return length <= list.size()
        && switch (access) {
          case ListAccess.Append(_, String element) -> list.get(length - 1).equals(element);
          case ListAccess.Read(_, List<String> read) -> list.subList(0, length).equals(read);
        };
  }

  private List<String> finalList(ListAccess access) {
    return finalLists.getOrDefault(access.key(), List.of());
  }
}
