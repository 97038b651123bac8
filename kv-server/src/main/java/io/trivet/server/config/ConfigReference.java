package io.trivet.server.config;

import java.util.List;
import java.util.stream.Collectors;

/// The reference of the options, `docs/reference/config.md`, made of their declarations.
final class ConfigReference {
  private static final String INTRODUCTION =
      """
      # Configuration

      This page is generated from the declarations in `io.trivet.server.config`; a test compares the two.

      The configuration file has the syntax of redis.conf: one directive per line, its name and its value; `#`
      begins a comment line; quote arguments that contain spaces. `include FILE` inserts another file: a
      relative name is resolved against the including file's directory, and `*`, `?` and `[...]` in its last part
      match several files. Names are those of Redis wherever Redis has the option. Anything that is
      unknown, malformed or out of range aborts startup with file, line and reason.

      Save configuration, ACL and password files as UTF-8, or as UTF-16 with a byte-order mark. Lines may end with
      LF, CRLF or CR. In any other encoding, such as Windows-1252, a path with a non-ASCII character stops the
      start, except that `backup-to` and the TLS files are read as Latin-1. Other values, such as passwords, are
      used byte for byte, with a warning. To write binary values without the warning, use `"\\xe4"`.
      CONFIG REWRITE keeps comments and CRLF line ends, converts UTF-16 to UTF-8,
      and escapes new bytes that do not fit the file's encoding.

      | on the command line | |
      |---|---|
      | `FILE` as the first argument, or `--config FILE` | the configuration file |
      | `-` as the first or last argument | standard input is read as a further file |
      | `--port 7001`, `--port=7001`, `"--port 7001"`, `--set port=7001` | a directive, which overrides both |

      Sizes take a unit: `k` is 1000 and `kb` 1024 bytes, likewise `m`, `mb`, `g` and `gb`. "At run time" means
      that CONFIG SET changes it; CONFIG REWRITE then writes it into the file. "Cluster-wide" means that
      a cluster has [one value for all nodes](../operate/cluster.md#change-settings).
      """;

  private static final String WITHOUT_EFFECT =
      """

      ## Accepted without effect

      These directives of Redis and Valkey are read, checked, kept and shown by CONFIG GET, so that existing files and tools
      work; they change nothing, for the reason given with them. One log line names them at
      startup, with the reason where a value asks for something; CONFIG SET warns of such a value too. Some values
      are refused, because the server would not do what they ask for.
      """;

  private ConfigReference() {}

  /// The page as Markdown.
  static String markdown() {
    StringBuilder page = new StringBuilder(INTRODUCTION);
    for (OptionSection section : Options.sections()) {
      if (section.hasEffect()) {
        page.append("\n## ").append(section.title()).append('\n');
        section.options().forEach(option -> append(page, option));
      }
    }
    page.append(WITHOUT_EFFECT);
    for (OptionSection section : Options.sections()) {
      if (!section.hasEffect()) {
        appendKept(page, section);
      }
    }
    return page.toString();
  }

  private static void append(StringBuilder page, Option<?> option) {
    page.append("\n### ").append(option.name()).append("\n\n");
    page.append(option.type()).append(" · default ").append(defaultOf(option));
    page.append(" · ")
        .append(change(option))
        .append(", ")
        .append(scope(option))
        .append(aliases(option))
        .append("\n\n");
    page.append(option.meaning()).append('\n');
  }

  private static void appendKept(StringBuilder page, OptionSection section) {
    page.append("\n### ").append(section.title()).append("\n\n");
    boolean hasOneReason = section.options().stream().map(Option::meaning).distinct().count() == 1;
    if (hasOneReason) {
      page.append(section.options().getFirst().meaning()).append("\n\n");
    }
    page.append("| directive | type | default | |\n|---|---|---|---|\n");
    for (Option<?> option : section.options()) {
      page.append("| ").append(option.name()).append(" | ").append(option.type());
      page.append(" | ").append(defaultOf(option)).append(" | ");
      page.append(hasOneReason ? "" : option.meaning());
      if (!option.refusal().isEmpty()) {
        page.append(hasOneReason ? "" : " · ").append("otherwise refused: " + option.refusal());
      }
      page.append(aliases(option)).append(" |\n");
    }
  }

  private static String defaultOf(Option<?> option) {
    List<List<String>> lines = ConfigValues.defaults().lines(option);
    String text =
        lines.stream()
            .map(
                words -> words.stream().map(DirectiveText::quoted).collect(Collectors.joining(" ")))
            .collect(Collectors.joining(" "));
    return text.isEmpty() ? "none" : "`" + text + "`";
  }

  private static String change(Option<?> option) {
    return switch (option.change()) {
      case AT_START -> "at start";
      case AT_RUN_TIME -> "at run time";
      case PROTECTED -> "at run time, protected";
    };
  }

  private static String scope(Option<?> option) {
    return ClusterWideOptions.includes(option) || SharedOptions.includes(option)
        ? "cluster-wide"
        : "per node";
  }

  private static String aliases(Option<?> option) {
    return option.aliases().isEmpty() ? "" : " · also " + String.join(", ", option.aliases());
  }
}
