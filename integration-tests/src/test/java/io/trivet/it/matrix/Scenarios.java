package io.trivet.it.matrix;

import io.trivet.it.matrix.Scenario.Client;
import io.trivet.it.matrix.Scenario.Data;
import io.trivet.it.matrix.Scenario.Event;
import io.trivet.it.matrix.Scenario.Placement;
import io.trivet.it.matrix.Scenario.Server;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/// Chooses combinations of the dimensions.
final class Scenarios {
  private Scenarios() {}

  /// All possible combinations.
  static List<Scenario> all() {
    List<Scenario> all = new ArrayList<>();
    for (Server server : Server.values()) {
      for (Client client : Client.values()) {
        for (Event event : Event.values()) {
          all.addAll(product(server, client, event));
        }
      }
    }
    return all;
  }

  /// Every possible combination of context, placement and data with these other values.
  static List<Scenario> product(Server server, Client client, Event event) {
    List<Scenario> product = new ArrayList<>();
    for (Context context : Context.values()) {
      for (Placement placement : Placement.values()) {
        for (Data data : Data.values()) {
          product.add(new Scenario(context, placement, data, server, client, event));
        }
      }
    }
    return product.stream().filter(Scenario::isPossible).toList();
  }

  /// A covering array of strength two, built greedily: every possible pair of values occurs. Ties
  /// go to scenarios without an event, which are much faster.
  static List<Scenario> pairwise(long seed) {
    List<Scenario> candidates = all();
    Collections.shuffle(candidates, new Random(seed));
    candidates.sort(Comparator.comparing(scenario -> scenario.event() != Event.NONE));
    Map<List<Enum<?>>, Integer> numbers = new HashMap<>();
    Map<Scenario, BitSet> uncovered = new LinkedHashMap<>();
    for (Scenario candidate : candidates) {
      BitSet own = new BitSet();
      pairs(candidate).forEach(pair -> own.set(numbers.computeIfAbsent(pair, _ -> numbers.size())));
      uncovered.put(candidate, own);
    }
    List<Scenario> chosen = new ArrayList<>();
    while (!uncovered.isEmpty()) {
      Scenario best =
          Collections.max(
                  uncovered.entrySet(), Comparator.comparingInt(e -> e.getValue().cardinality()))
              .getKey();
      chosen.add(best);
      BitSet covered = uncovered.remove(best);
      uncovered.values().forEach(own -> own.andNot(covered));
      uncovered.values().removeIf(BitSet::isEmpty);
    }
    return chosen;
  }

  /// The pairs of values in a scenario.
  static List<List<Enum<?>>> pairs(Scenario scenario) {
    List<Enum<?>> values = scenario.values();
    List<List<Enum<?>>> pairs = new ArrayList<>();
    for (int i = 0; i < values.size(); i++) {
      for (int j = 0; j < i; j++) {
        pairs.add(List.of(values.get(j), values.get(i)));
      }
    }
    return pairs;
  }
}
