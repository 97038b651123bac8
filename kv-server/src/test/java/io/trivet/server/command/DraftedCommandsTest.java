package io.trivet.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.draft.DraftBatches;
import io.trivet.storage.event.KeyEventClass;
import io.trivet.storage.event.KeyEventListener;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/// Runs the command scripts in drafts of up to eight steps, and beside that directly (ADR 0088).
///
/// A step must give the script's reply and change nothing. After each draft, data and events must
/// equal those of the direct run. `-Dtrivet.draftStride=1` runs all scripts with all limits.
final class DraftedCommandsTest {
  /// No multiple of 3, so that the sample has each kind of limits.
  private static final int STRIDE = Integer.getInteger("trivet.draftStride", 29);

  private static final int MOST_STEPS = 8;

  @TestFactory
  Stream<DynamicTest> aDraftEndsAsItsCommandsWould() throws IOException {
    List<DynamicTest> tests = new ArrayList<>();
    int number = 0;
    for (CommandScript script : CommandScript.all()) {
      for (String limits : List.of("packed", "expanded", "paged")) {
        if (number++ % STRIDE == 0 && script.wants(limits)) {
          tests.add(
              DynamicTest.dynamicTest(script.name() + ", " + limits, () -> run(script, limits)));
        }
      }
    }
    return tests.stream();
  }

  private static void run(CommandScript script, String limits) {
    try (CommandFixture direct = CommandScriptTest.fixture(limits);
        CommandFixture drafted = CommandScriptTest.fixture(limits)) {
      Pair pair = new Pair(script, direct, drafted);
      script.steps().forEach(pair::run);
      pair.finish();
    }
  }

  private static final class Pair {
    private final CommandScript script;
    private final CommandFixture direct;
    private final CommandFixture drafted;
    private final List<KeyEventListener.Raised> directEvents;
    private final List<KeyEventListener.Raised> draftedEvents;
    private final SplittableRandom random;
    private final List<String> steps = new ArrayList<>();

    Pair(CommandScript script, CommandFixture direct, CommandFixture drafted) {
      this.script = script;
      this.direct = direct;
      this.drafted = drafted;
      this.directEvents = eventsOf(direct);
      this.draftedEvents = eventsOf(drafted);
      this.random = new SplittableRandom(script.name().hashCode());
    }

    void run(CommandScript.Step step) {
      switch (step) {
        case CommandScript.Pause pause -> {
          finish();
          direct.clock().advanceMs(pause.ms());
          drafted.clock().advanceMs(pause.ms());
        }
        case CommandScript.Selection selection -> {
          direct.select(selection.database());
          drafted.select(selection.database());
        }
        case CommandScript.Exchange exchange -> {
          if (steps.isEmpty()) {
            drafted.beginDraft();
          }
          steps.add(exchange.text());
          direct.run(exchange.request());
          CommandScriptTest.check(script, exchange, drafted);
          if (steps.size() > random.nextInt(MOST_STEPS)) {
            finish();
          }
        }
      }
    }

    void finish() {
      if (!steps.isEmpty()) {
        drafted.finishDraft(random.nextBoolean() ? 0 : DraftBatches.UNLIMITED);
        assertThat(drafted.text())
            .describedAs("after %s", steps)
            .isEqualTo(drafted.comparable(direct.text()));
        assertThat(draftedEvents).describedAs("events of %s", steps).isEqualTo(directEvents);
        directEvents.clear();
        draftedEvents.clear();
        steps.clear();
      }
    }
  }

  private static List<KeyEventListener.Raised> eventsOf(CommandFixture fixture) {
    List<KeyEventListener.Raised> heard = new ArrayList<>();
    KeyEventListener listener =
        new KeyEventListener() {
          @Override
          public void raised(List<Raised> events, long sequence) {
            heard.addAll(events);
          }

          @Override
          public void lost() {
            throw new AssertionError("events were lost");
          }
        };
    fixture.keyspace().raiseEvents(EnumSet.allOf(KeyEventClass.class), listener);
    return heard;
  }
}
