package io.trivet.it.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.it.suite.Stage;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// `mvn verify` leaves out tagged tests, so a tag that `.ci/full` does not know would drop a test.
final class StagesTest {
  private static final Pattern TAG = Pattern.compile("^\\s*@Tag\\(\"([^\"]+)\"\\)");

  @Test
  void tagsOfTestsAreExactlyTheStagesOfTheFullCheck() {
    List<String> stages =
        Stream.of(Stage.values()).filter(Stage::isTag).map(Stage::toString).toList();

    assertThat(SourceTree.javaFiles().stream().flatMap(file -> matches(TAG, file)).distinct())
        .isNotEmpty()
        .containsExactlyInAnyOrderElementsOf(stages);
  }

  private static Stream<String> matches(Pattern pattern, Path file) {
    return SourceTree.lines(file).stream()
        .map(pattern::matcher)
        .filter(Matcher::find)
        .map(matcher -> matcher.group(1));
  }
}
