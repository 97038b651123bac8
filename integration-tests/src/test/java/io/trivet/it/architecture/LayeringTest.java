package io.trivet.it.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static com.tngtech.archunit.lang.SimpleConditionEvent.violated;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.AccessTarget.CodeUnitAccessTarget;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Who may use whom.
///
/// The table is the document as well as the check: a package may use those above it and no other. A
/// package below a listed one (storage.value.packed) counts as that one, except that a new package
/// directly below a module's root needs a line of its own. Modules that must not meet at all, and
/// libraries that only one package may see, have a rule each.
final class LayeringTest {
  private static final String OURS = "io.trivet.";

  private record Layer(String name, List<String> packages) {}

  private static final List<Layer> LAYERS =
      List.of(
          layer(
              "Storage",
              "storage",
              "storage.platform",
              "storage.time",
              "storage.thread",
              "storage.memory",
              "storage.disk",
              "storage.frame",
              "storage.page",
              "storage.value",
              "storage.merge",
              "storage.effect",
              "storage.log",
              "storage.key",
              "storage.store",
              "storage.object",
              "storage.pack",
              "storage.gc",
              "storage.table",
              "storage.event",
              "storage.reservation",
              "storage.keyspace",
              "storage.txn",
              "storage.draft",
              "storage.cold",
              "storage.digest",
              "storage.replay",
              "storage.checkpoint",
              "storage.upkeep",
              "storage.tier",
              "storage.member",
              "storage.image",
              "storage.snapshot",
              "storage.change",
              "storage.repository"),
          layer(
              "Consensus",
              "raft.field",
              "raft",
              "raft.group",
              "raft.map",
              "raft.agent",
              "raft.peer",
              "raft.jraft"),
          layer(
              "Foundations",
              "server.bytes",
              "server.thread",
              "server.web",
              "server.metrics",
              "server.config",
              "server.tls",
              "server.reply",
              "server.resp",
              "server.rdb"),
          layer(
              "Commit protocols",
              "server.commit",
              "server.receipt",
              "server.crossshard",
              "server.crossshard.protocol",
              "server.link",
              "server.crossshard.host",
              "server.crossshard.step",
              "server.replication"),
          layer(
              "Services",
              "server.acl",
              "server.pubsub",
              "server.tracking",
              "server.lua",
              "server.script",
              "server.view"),
          layer(
              "Membership", "server.cluster", "server.backup", "server.mirror", "server.failover"),
          layer(
              "Commands",
              "server.command",
              "server.dump",
              "server.command.*",
              "server.crossshard.strategy"),
          layer(
              "Request path",
              "server.session",
              "server.route",
              "server.execute",
              "server.crossshard.branch",
              "server.crossshard.call",
              "server.dispatch",
              "server.forward",
              "server.crossshard.transport",
              "server.net"),
          layer("Assembly", "server.process", "server.member", "server.node", "server"),
          layer("Tools", "cli"));

  private static final List<String> TOP_DOWN =
      LAYERS.stream().flatMap(layer -> layer.packages().stream()).toList();

  private static final Pattern IMPORT = Pattern.compile("import (?:static )?([a-z0-9.]+)\\.[A-Z]");

  /// Beginnings of what may be called only where the world comes in: time, chance and waiting are
  /// parameters.
  private static final Set<String> WORLD =
      Set.of(
          "java.lang.System.nanoTime(",
          "java.lang.System.currentTimeMillis(",
          "java.time.Instant.now(",
          "java.time.Clock.system",
          "java.lang.Thread.sleep(",
          "java.lang.Math.random(",
          "java.util.Random.<init>()",
          "java.util.UUID.randomUUID(",
          "java.util.concurrent.ThreadLocalRandom.current(");

  private static final String TABLE = "io.trivet.storage.table";

  /// The packages that may use slot tables and their records directly.
  private static final String[] TABLE_USERS = {
    TABLE,
    "io.trivet.storage.keyspace",
    "io.trivet.storage.txn",
    "io.trivet.storage.cold",
    "io.trivet.storage.digest",
    "io.trivet.storage.replay",
    "io.trivet.storage.checkpoint",
    "io.trivet.storage.upkeep"
  };

  /// Methods that change tables or their accounting, although no table is in their signature.
  private static final Set<String> TABLE_CHANGES =
      Set.of(
          "io.trivet.storage.keyspace.Keyspace.addHeapBytes(",
          "io.trivet.storage.keyspace.Keyspace.flushedSequence(long",
          "io.trivet.storage.keyspace.Keyspace.freeTables(",
          "io.trivet.storage.keyspace.DroppedSlots.apply(",
          "io.trivet.storage.keyspace.NativePages.freeSoon(",
          "io.trivet.storage.keyspace.NativePages.hold(",
          "io.trivet.storage.keyspace.PageShare.");

  /// A pure function that is part of the store's format.
  private static final String CHUNK_BYTES = TABLE + ".StringChunks.chunkBytes(int, long)";

  private static final String OWNED_TXN = "io.trivet.storage.txn.OwnedTxn";

  static final String[] EXECUTION = {
    "io.trivet.server.execute",
    "io.trivet.server.crossshard.branch",
    "io.trivet.server.crossshard.call",
    "io.trivet.server.dispatch"
  };

  private static final JavaClasses MAIN = SourceTree.mainClasses();

  @Test
  void packageUsesOnlyPackagesAboveIt() {
    check(classes().should(useOnlyPackagesAbove()));
  }

  /// The bytecode does not show the use of a constant, which the compiler inlines.
  @Test
  void packageImportsOnlyPackagesAboveIt() {
    List<String> upward = new ArrayList<>();
    for (Path file : SourceTree.mainFiles()) {
      int own =
          level(file.getParent().toString().replaceFirst(".*/main/java/", "").replace('/', '.'));
      for (String line : SourceTree.lines(file)) {
        Matcher imported = IMPORT.matcher(line);
        if (imported.lookingAt() && level(imported.group(1)) > own) {
          upward.add(file + ": " + line);
        }
      }
    }
    assertThat(upward).isEmpty();
  }

  @Test
  void packagesHaveNoCycles() {
    check(slices().matching("io.trivet.(**)").should().beFreeOfCycles());
  }

  /// So the server can change an entry only through a transaction.
  @Test
  void onlyListedPackagesUseSlotTables() {
    check(
        noClasses()
            .that()
            .resideOutsideOfPackages(TABLE_USERS)
            .should()
            .accessTargetWhere(describe("uses a slot table", LayeringTest::usesATable)));
  }

  @Test
  void onlyReplayChangesEntriesWithoutLogging() {
    check(
        noClasses()
            .that()
            .resideOutsideOfPackages("io.trivet.storage.txn", "io.trivet.storage.replay")
            .should()
            .dependOnClassesThat()
            .haveNameMatching("io.trivet.storage.txn.(Entry|EffectEditor|StringPutApplier)"));
    check(
        noClasses()
            .that()
            .resideOutsideOfPackage("io.trivet.storage..")
            .should()
            .dependOnClassesThat()
            .haveNameMatching("io.trivet.storage.replay.(EffectApplier|FrameApplier)"));
  }

  /// ADR 0087.
  @Test
  void handlersSeeNoLifeCycleAndOneRunnerEndsTheirTransactions() {
    check(
        noClasses()
            .that()
            .resideInAPackage("io.trivet.server.command..")
            .should()
            .dependOnClassesThat()
            .haveFullyQualifiedName(OWNED_TXN));
    check(
        noClasses()
            .that()
            .resideInAnyPackage(EXECUTION)
            .and()
            .doNotHaveSimpleName("TxnRunner")
            .should()
            .accessTargetWhere(describe("begins or ends a transaction", LayeringTest::runsATxn)));
  }

  @Test
  void storageAndRaftDoNotKnowEachOther() {
    check(
        noClasses()
            .that()
            .resideInAPackage("io.trivet.storage..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.trivet.raft.."));
    check(
        noClasses()
            .that()
            .resideInAPackage("io.trivet.raft..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.trivet.storage.."));
  }

  @Test
  void onlyTheServerAndItsClientsTalkToSockets() {
    check(
        noClasses()
            .that()
            .resideInAPackage("io.trivet.storage..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.netty..", "java.net.."));
    check(
        noClasses()
            .that()
            .resideInAnyPackage(
                "io.trivet.raft",
                "io.trivet.raft.group..",
                "io.trivet.raft.map..",
                "io.trivet.raft.agent..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.netty..", "java.net.."));
  }

  @Test
  void onlyTheAdapterMeetsTheConsensusLibrary() {
    check(
        noClasses()
            .that()
            .resideOutsideOfPackage("io.trivet.raft.jraft..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("com.alipay..", "com.google.protobuf.."));
  }

  /// ADR 0054.
  @Test
  void onlyOnePackageNamesTheKernelsFiles() {
    assertThat(SourceTree.mainFiles())
        .filteredOn(file -> !file.getParent().endsWith("platform"))
        .filteredOn(file ->
            SourceTree.lines(file).stream()
                .anyMatch(line -> line.contains("\"/proc") || line.contains("\"/sys/")))
        .isEmpty();
  }

  @Test
  void onlyTheBackupPackageUsesAwsLibraries() {
    check(
        noClasses()
            .that()
            .resideOutsideOfPackage("io.trivet.server.backup")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("software.amazon..", "com.github.davidmoten.."));
  }

  @Test
  void onlyStorageMeetsRocksDb() {
    check(
        noClasses()
            .that()
            .resideOutsideOfPackage("io.trivet.storage..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.rocksdb.."));
  }

  @Test
  void commandFamilyUsesNoOtherFamily() {
    check(slices().matching("io.trivet.server.command.(*)..").should().notDependOnEachOther());
  }

  @Test
  void commandLineSeesOfTheServerOnlyItsMain() {
    check(
        noClasses()
            .that()
            .resideInAPackage("io.trivet.cli..")
            .should()
            .dependOnClassesThat(
                resideInAPackage("io.trivet.server.*..")
                    .and(resideOutsideOfPackage("io.trivet.server.web"))
                    .and(resideOutsideOfPackage("io.trivet.server.link.."))
                    .and(resideOutsideOfPackage("io.trivet.server.rdb"))));
  }

  @Test
  void stateMachinesOfRaftHaveNoThreadAndNoFile() {
    check(
        noClasses()
            .that()
            .resideInAnyPackage(
                "io.trivet.raft.group..", "io.trivet.raft.map..", "io.trivet.raft.agent..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                "java.nio.file..",
                "java.nio.channels..",
                "java.util.concurrent",
                "java.util.concurrent.locks")
            .orShould()
            .dependOnClassesThat()
            .areAssignableTo(Thread.class));
  }

  @Test
  void timeAndChanceComeInThroughTheFrontDoor() {
    check(
        noClasses()
            .that()
            .resideInAnyPackage("io.trivet.storage..", "io.trivet.raft..", "io.trivet.server.*..")
            .and()
            .resideOutsideOfPackages("io.trivet.storage.time..", "io.trivet.raft.jraft..")
            .should()
            .accessTargetWhere(describe("reads the world", LayeringTest::readsTheWorld)));
  }

  /// So that none has another handler than the one that ends the process. The threads that
  /// [io.trivet.storage.member.Storage] makes pass exceptions to the caller that waits for them.
  @Test
  void onlyOneClassOfANodeMakesThreads() {
    check(
        noClasses()
            .that()
            .resideOutsideOfPackages("io.trivet.server.thread..", "io.trivet.cli..")
            .and()
            .doNotHaveFullyQualifiedName("io.trivet.storage.member.Storage")
            .should()
            .accessTargetWhere(describe("makes a thread", LayeringTest::makesAThread)));
  }

  /// The full name of a target has its owner and its parameter types.
  private static boolean usesATable(JavaAccess<?> access) {
    String name = access.getTarget().getFullName();
    boolean returnsOne =
        access.getTarget() instanceof CodeUnitAccessTarget method
            && method.getRawReturnType().getBaseComponentType().getPackageName().equals(TABLE);
    return returnsOne
        || (name.contains(TABLE + ".") && !name.equals(CHUNK_BYTES))
        || TABLE_CHANGES.stream().anyMatch(name::startsWith);
  }

  private static boolean runsATxn(JavaAccess<?> access) {
    return access.getTargetOwner().getName().equals(OWNED_TXN)
        && Set.of("begin", "breakOff", "commit", "unlock").contains(access.getName());
  }

  private static boolean makesAThread(JavaAccess<?> access) {
    String name = access.getTarget().getFullName();
    return name.startsWith("java.lang.Thread.<init>(")
        || name.startsWith("java.lang.Thread.of")
        || name.startsWith("java.lang.Thread.startVirtualThread(")
        || name.startsWith("java.lang.Thread.setUncaughtExceptionHandler(");
  }

  private static Layer layer(String name, String... packages) {
    return new Layer(name, List.of(packages));
  }

  private static void check(ArchRule rule) {
    rule.allowEmptyShould(true).check(MAIN);
  }

  private static boolean readsTheWorld(JavaAccess<?> access) {
    return WORLD.stream().anyMatch(access.getTarget().getFullName()::startsWith);
  }

  private static ArchCondition<JavaClass> useOnlyPackagesAbove() {
    return new ArchCondition<>("use only packages above their own in the table") {
      @Override
      public void check(JavaClass type, ConditionEvents events) {
        if (level(type) < 0) {
          events.add(violated(type, type.getPackageName() + " has no line in LayeringTest"));
        }
        for (Dependency dependency : type.getDirectDependenciesFromSelf()) {
          if (level(dependency.getTargetClass()) > level(type)) {
            events.add(violated(type, dependency.getDescription()));
          }
        }
      }
    };
  }

  /// The line of a type's package in the table; -1 for a library, and for a package without a line.
  private static int level(JavaClass type) {
    return level(type.getBaseComponentType().getPackageName());
  }

  private static int level(String packageName) {
    if (!packageName.startsWith(OURS)) {
      return -1;
    }
    String name = packageName.substring(OURS.length());
    if (name.startsWith("cli.")) {
      return TOP_DOWN.indexOf("cli");
    }
    if (name.startsWith("server.command.")) {
      return TOP_DOWN.indexOf("server.command.*");
    }
    while (!TOP_DOWN.contains(name) && name.indexOf('.') != name.lastIndexOf('.')) {
      name = name.substring(0, name.lastIndexOf('.'));
    }
    return TOP_DOWN.indexOf(name);
  }
}
