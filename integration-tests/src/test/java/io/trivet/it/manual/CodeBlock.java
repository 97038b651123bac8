package io.trivet.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/// The fenced code blocks of the quickstart and the runbooks. Each constant finds its block by a
/// pattern; the commands themselves are only in the Markdown.
public enum CodeBlock {
  README("README.md", "kv cluster start"),
  QUICKSTART_WRITE("docs/start/quickstart.md", "mset"),
  QUICKSTART_KILL("docs/start/quickstart.md", "kill -9"),
  QUICKSTART_STATUS_OUTPUT("docs/start/quickstart.md", "^shard "),
  QUICKSTART_DRILL("docs/start/quickstart.md", "kv drill"),
  QUICKSTART_SINGLE_NODE("docs/start/quickstart.md", "kv server"),
  DOCTOR("docs/runbooks/troubleshooting.md", "^kv doctor"),
  REPLACE_STATUS("docs/runbooks/replace-node.md", "^kv cluster status"),
  REPLACE_MOVE("docs/runbooks/replace-node.md", "^systemctl stop"),
  REPLACE_START("docs/runbooks/replace-node.md", "^systemctl start"),
  REPLACE_WAIT("docs/runbooks/replace-node.md", "^until "),
  CORRUPTION_WAIT("docs/runbooks/corruption.md", "^until "),
  CORRUPTION_VERIFY("docs/runbooks/corruption.md", "^kv verify"),
  QUORUM_RECOVER("docs/runbooks/lost-quorum.md", "^kv cluster recover"),
  QUORUM_WAIT("docs/runbooks/lost-quorum.md", "^until "),
  FORCE_REPORT("docs/runbooks/lost-quorum.md", "--force$"),
  FORCE_PROMOTE("docs/runbooks/lost-quorum.md", "--accept-loss"),
  LOST_WRITES("docs/runbooks/lost-quorum.md", "^kv log show"),
  POWER_STATUS("docs/runbooks/power-loss.md", "^kv cluster status"),
  POWER_JOURNAL("docs/runbooks/power-loss.md", "^journalctl"),
  POWER_RECOVER("docs/runbooks/power-loss.md", "^kv cluster recover"),
  SITE_REPORT("docs/runbooks/lost-site.md", "--force$"),
  SITE_PROMOTE("docs/runbooks/lost-site.md", "--accept-loss"),
  SITE_RESEED("docs/runbooks/lost-site.md", "reseed"),
  SITE_RETURN("docs/runbooks/lost-site.md", "failover dr --from"),
  DISK_FULL("docs/runbooks/disk-full.md", "^kv doctor");

  static final Path ROOT = Path.of("").toAbsolutePath().getParent();

  private static final Pattern FENCED = Pattern.compile("(?ms)^ *```[^\n]*\n(.*?)\n *```");
  private static final Pattern QUICKSTART = Pattern.compile("(?ms)^## Quickstart$(.*?)^## ");

  /// The README's diagram, which is neither a command nor its output.
  private static final String DIAGRAM = "+---------+";

  private final String page;
  private final String pattern;

  CodeBlock(String page, String pattern) {
    this.page = page;
    this.pattern = pattern;
  }

  /// The block as it is in the page now, without its indentation.
  public String text() {
    List<String> found =
        allIn(page).stream().filter(Pattern.compile(pattern).asPredicate()).toList();
    assertThat(found).as("code blocks of %s that match %s", page, pattern).hasSize(1);
    return found.getFirst();
  }

  /// The page, relative to the root of the project.
  String page() {
    return page;
  }

  /// All blocks of a page; of the README, only those of its quickstart.
  static List<String> allIn(String page) {
    String text = read(page);
    if (page.equals(README.page)) {
      text = QUICKSTART.matcher(text).results().findFirst().orElseThrow().group(1);
    }
    return FENCED
        .matcher(text)
        .results()
        .map(block -> block.group(1).stripIndent())
        .filter(block -> !block.contains(DIAGRAM))
        .toList();
  }

  /// The first command in the prose of this block's page that starts with the given text.
  public String inlineCommand(String start) {
    return Pattern.compile("`(" + Pattern.quote(start) + "[^`\n]*)`")
        .matcher(read(page))
        .results()
        .findFirst()
        .orElseThrow(() -> new AssertionError(page + " has no command " + start))
        .group(1);
  }

  private static String read(String page) {
    try {
      return Files.readString(ROOT.resolve(page));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
