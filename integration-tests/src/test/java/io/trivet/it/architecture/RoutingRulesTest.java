package io.trivet.it.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClasses;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Routing reads a command's typed declaration, and neither its name nor its hints (ADR 0110).
final class RoutingRulesTest {
  private static final String SPEC = "io.trivet.server.command.CommandSpec";
  private static final JavaClasses MAIN = SourceTree.mainClasses();

  @Test
  void hintsAreOnlyPublishedAndChecked() {
    noClasses()
        .that()
        .haveNameNotMatching(".*[.](CommandDescription|RoutingHints)")
        .should()
        .accessTargetWhere(calls("hints"))
        .check(MAIN);
  }

  /// An error message may still print the command.
  @Test
  void routingReadsNoCommandName() {
    noClasses()
        .that()
        .resideInAnyPackage("..server.route", "..server.forward", "..server.net")
        .or()
        .haveNameMatching(
            ".*[.](Routing|ShardStrategy|KeySlot|PipelineBatcher|TaggedPatterns|WholeShards|Merging)")
        .should()
        .accessTargetWhere(calls("name", "firstWord"))
        .check(MAIN);
  }

  @Test
  void placementSeesNeitherTheSessionNorItsPipeline() {
    noClasses()
        .that()
        .haveNameMatching(".*[.]route[.](Placement|ExecPlacement|HomeSelection)")
        .should()
        .dependOnClassesThat()
        .haveNameMatching(".*[.](Session|Outbox|InFlight|PipelineOrder|WrittenShards|Clock)")
        .check(MAIN);
  }

  private static DescribedPredicate<JavaAccess<?>> calls(String... methods) {
    Set<String> names = Set.of(methods);
    return describe(
        "is one of CommandSpec's " + names,
        access ->
            access.getTargetOwner().getName().equals(SPEC) && names.contains(access.getName()));
  }
}
