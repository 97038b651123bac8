package io.trivet.cli.importing;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.cli.ingest.Words;
import io.trivet.storage.value.Bytes;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Which keys must be compared again even if there is no time for all that were written.
final class SuspectsTest {
  private final Suspects suspects = new Suspects(false);

  @ParameterizedTest
  @CsvSource({
    "INCR plain, ''",
    "INCR timed, timed",
    "SET timed 1, ''",
    "SET timed 1 KEEPTTL, timed",
    "PEXPIREAT plain 1, plain",
    "SET plain 1 PXAT 1|INCR plain, plain",
    "HPEXPIREAT plain 1 FIELDS 1 f, plain",
    "LMOVE plain other LEFT LEFT, ''",
    "RENAME timed plain, plain timed",
    "DEL timed plain, ''"
  })
  void doubtsWhatMayHaveExpiredOnTheWay(String commands, String doubtful) {
    suspects.watch();
    suspects.noteTime(Bytes.utf8("timed"));
    suspects.knowTimes();
    for (String command : commands.split("\\|")) {
      suspects.wrote(0, Request.of(Words.of(List.of(command.split(" ")))));
    }
    assertThat(
            suspects.doubtful().stream()
                .map(place -> place.key().toString())
                .collect(Collectors.joining(" ")))
        .isEqualTo(doubtful);
  }

  @Test
  void unknownCommandUpsetsAllButNotForEverAndNotThatOfAModule() {
    Place place = new Place(0, Bytes.utf8("a"));
    suspects.watch();
    suspects.refused(place, "JSON.SET: ERR unknown command 'JSON.SET'");
    assertThat(suspects.isUpset()).isFalse();
    for (int time = 1; time <= 4; time++) {
      suspects.watch();
      suspects.refused(place, "ZAP: ERR unknown command 'ZAP'");
      assertThat(suspects.isUpset()).isEqualTo(time < 4);
    }
    assertThat(suspects.keyless()).singleElement().asString().contains("ZAP", "may differ");
  }

  @Test
  void largeKeyIsFetchedAgainOnlyIfTheTargetHasRefusedAWrite() {
    Place queue = new Place(0, Bytes.utf8("queue"));
    suspects.watch();
    suspects.noteLarge(queue);
    suspects.wrote(0, Request.of(Words.of("RPUSH", "queue", "job")));
    assertThat(suspects.written()).isEmpty();
    assertThat(suspects.doubtful()).isEmpty();
    assertThat(suspects.count()).isOne();
    suspects.refused(queue, "OOM");
    assertThat(suspects.doubtful()).containsExactly(queue);
  }
}
