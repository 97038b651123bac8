package io.trivet.it.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.AccessTarget.CodeUnitAccessTarget;
import com.tngtech.archunit.core.domain.JavaClass;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// The structure of the packages that execute commands (ADR 0108).
final class ExecutionTest {
  private static final int MAX_CYCLE = 15;
  private static final String COMMAND = "io.trivet.server.command";

  /// A handler method uses data if it takes one of these.
  private static final Set<String> DATA = Set.of("KeyspaceTxn", "KeyspaceScan", "ScriptScope");

  @Test
  void onlyTheExecutorCallsDataHandlers() {
    assertThat(
            SourceTree.mainClasses().stream()
                .filter(type -> !type.getPackageName().startsWith(COMMAND))
                .flatMap(type -> type.getCodeUnitAccessesFromSelf().stream())
                .filter(access -> runsDataHandler(access.getTarget()))
                .map(access -> access.getOriginOwner().getSimpleName()))
        .containsOnly("CommandExecutor");
  }

  private static boolean runsDataHandler(CodeUnitAccessTarget method) {
    JavaClass owner = topLevel(method.getOwner());
    return (owner.isAssignableTo(COMMAND + ".CommandHandler")
            || owner.isAssignableTo(COMMAND + ".InPlaceHandler"))
        && method.getRawParameterTypes().stream()
            .anyMatch(type -> DATA.contains(type.getSimpleName()));
  }

  @Test
  void noCycleOfClassesIsLarge() {
    Map<String, Set<String>> uses = new HashMap<>();
    for (JavaClass type : SourceTree.mainClasses()) {
      if (List.of(LayeringTest.EXECUTION).contains(type.getPackageName())) {
        Set<String> used = uses.computeIfAbsent(topLevel(type).getName(), _ -> new HashSet<>());
        type.getDirectDependenciesFromSelf()
            .forEach(each -> used.add(topLevel(each.getTargetClass()).getName()));
      }
    }
    assertThat(uses).isNotEmpty();
    uses.values().forEach(used -> used.retainAll(uses.keySet()));
    closeTransitively(uses);
    uses.forEach((name, used) ->
        assertThat(used.stream().filter(other -> uses.get(other).contains(name)))
            .as("the cycle of %s", name)
            .hasSizeLessThanOrEqualTo(MAX_CYCLE));
  }

  /// Warshall's algorithm.
  private static void closeTransitively(Map<String, Set<String>> uses) {
    for (String via : uses.keySet()) {
      Set<String> beyond = Set.copyOf(uses.get(via));
      uses.values().stream()
          .filter(used -> used.contains(via))
          .forEach(used -> used.addAll(beyond));
    }
  }

  private static JavaClass topLevel(JavaClass type) {
    JavaClass element = type.getBaseComponentType();
    return element.getEnclosingClass().map(ExecutionTest::topLevel).orElse(element);
  }
}
