package io.trivet.it.suite;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// The stages of `.ci/full`, in the order in which they run. CONTRIBUTING.md describes them.
public enum Stage {
  QUICK,
  MODEL,
  SIMULATIONS,
  CONTROLS,
  SEEDS,
  SERVERS,
  SMALL_MACHINES,
  UPGRADE,
  CORRUPTION,
  NEMESIS,
  MATRIX,
  PACKAGES,
  DOCKER,
  KUBERNETES,
  SYSTEMD,
  CLIENTS,
  BROWSER,
  S3,
  PROMETHEUS;

  /// The stage with this name or JUnit tag.
  static Stage named(String name) {
    return Stream.of(values())
        .filter(stage -> stage.toString().equals(name))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "unknown stage " + name + "; the stages are " + List.of(values())));
  }

  /// Whether a JUnit tag selects its tests.
  public boolean isTag() {
    return this != QUICK && this != SEEDS;
  }

  /// Whether its results do not depend on the load of the machine.
  boolean isDeterministic() {
    return List.of(QUICK, MODEL, SIMULATIONS, CONTROLS, SEEDS).contains(this);
  }

  /// Whether only the soak runs it with the optimizing JIT compiler. Its JVMs exit before that
  /// compiler's work pays off.
  boolean isOptimizedOnlyInSoak() {
    return List.of(SERVERS, UPGRADE, CORRUPTION, CLIENTS, BROWSER, S3, PROMETHEUS).contains(this);
  }

  /// Whether its test methods are long and share no setup, so that each is a unit.
  boolean splitsClasses() {
    return List.of(MODEL, UPGRADE, NEMESIS, MATRIX, KUBERNETES).contains(this);
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
