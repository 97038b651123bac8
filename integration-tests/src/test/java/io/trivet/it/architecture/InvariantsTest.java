package io.trivet.it.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Collection;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// docs/internals/invariants.md and the numbers that the code cites are the same.
final class InvariantsTest {
  private static final Path PAGE = Path.of("docs", "internals", "invariants.md");
  private static final Pattern ROW = Pattern.compile("^\\| ([IE]\\d+) \\|");

  /// As it stands in a comment: `(I5)`, `I1, E2`.
  private static final Pattern CITATION = Pattern.compile("\\b[IE][1-9]\\d?\\b");

  @Test
  void citesTheInvariantsOfThePageAndNoOthers() {
    assertThat(numbers(SourceTree.javaFiles().stream(), CITATION, 0))
        .isEqualTo(numbers(Stream.of(PAGE), ROW, 1));
  }

  private static Collection<String> numbers(Stream<Path> files, Pattern pattern, int group) {
    return files
        .filter(file -> !file.endsWith("InvariantsTest.java"))
        .flatMap(file -> SourceTree.lines(file).stream())
        .flatMap(line -> pattern.matcher(line).results())
        .map((MatchResult match) -> match.group(group))
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
