package io.trivet.it.difference;

import io.trivet.it.wire.Wire;
import io.trivet.it.wire.WireReply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The syntax of every command that a server declares, as its COMMAND DOCS tells it.
///
/// @param commands containers are not among them, their subcommands are
public record Documentation(List<Syntax> commands) {
  private static final WireReply NOTHING = new WireReply.Leaf('$', "");
  private static final Pattern AFTER_7_0 = Pattern.compile("(7\\.[1-9]|[89]\\.|\\d\\d\\.).*");

  /// A command or subcommand.
  ///
  /// @param names the words that it begins with
  /// @param group the family
  /// @param isRecent whether it came or changed after Redis 7.0
  public record Syntax(
      List<String> names, String group, boolean isRecent, List<Argument> arguments) {
    /// `get`, `client|kill`.
    public String name() {
      return String.join("|", names);
    }

    /// All its tokens, in upper case.
    List<String> options() {
      return tokens(arguments).toList();
    }

    private static Stream<String> tokens(List<Argument> arguments) {
      return arguments.stream()
          .flatMap(each -> Stream.concat(Stream.of(each.token()), tokens(each.arguments())))
          .filter(token -> !token.isEmpty())
          .map(token -> token.toUpperCase(Locale.ROOT));
    }
  }

  /// The command of this name, if there is one.
  Stream<Syntax> named(String name) {
    List<String> names = List.of(name.split("\\|", -1));
    return commands.stream().filter(syntax -> syntax.names().equals(names));
  }

  boolean has(String name) {
    return named(name).findAny().isPresent();
  }

  /// Asks a server.
  static Documentation of(Wire wire) throws IOException {
    List<Syntax> commands = new ArrayList<>();
    read(wire.call("COMMAND", "DOCS"), "", commands);
    return new Documentation(List.copyOf(commands));
  }

  /// What a map has under a name; an empty text if nothing.
  static WireReply value(WireReply map, String name) {
    List<WireReply> words = map.children();
    for (int i = 0; i + 1 < words.size(); i += 2) {
      if (words.get(i).text().equals(name)) {
        return words.get(i + 1);
      }
    }
    return NOTHING;
  }

  private static boolean isRecent(WireReply doc) {
    return Stream.concat(
                Stream.of(value(doc, "since")),
                value(doc, "history").children().stream().map(each -> each.children().getFirst()))
            .anyMatch(version -> AFTER_7_0.matcher(version.text()).matches())
        || value(doc, "arguments").children().stream().anyMatch(Documentation::isRecent);
  }

  private static void read(WireReply docs, String group, List<Syntax> commands) {
    List<WireReply> words = docs.children();
    for (int i = 0; i + 1 < words.size(); i += 2) {
      WireReply doc = words.get(i + 1);
      WireReply subcommands = value(doc, "subcommands");
      String ownGroup = group.isEmpty() ? value(doc, "group").text() : group;
      if (subcommands.children().isEmpty()) {
        commands.add(
            new Syntax(
                List.of(words.get(i).text().split("\\|", -1)),
                ownGroup,
                isRecent(doc),
                Argument.list(value(doc, "arguments"))));
      } else {
        read(subcommands, ownGroup, commands);
      }
    }
  }
}
