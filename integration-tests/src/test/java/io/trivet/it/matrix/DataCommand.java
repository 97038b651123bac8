package io.trivet.it.matrix;

import io.trivet.it.difference.Argument;
import io.trivet.it.difference.Catalog;
import io.trivet.it.difference.Documentation.Syntax;
import io.trivet.it.difference.References;
import io.trivet.it.matrix.Scenario.Data;
import io.trivet.it.matrix.Scenario.Event;
import io.trivet.it.matrix.Scenario.Server;
import io.trivet.it.process.Reference;
import io.trivet.it.wire.Wire;
import io.trivet.it.wire.WireReply;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// A data command from the server's own table.
///
/// @param reference Valkey, or Redis for a command that Valkey lacks, and for the longer reply of
///   XINFO STREAM
/// @param flags those of the reference's COMMAND INFO
record DataCommand(Syntax syntax, Reference reference, Set<String> flags) {

  /// All commands that read or write keys. Scripts and transactions are [Context]s instead, and
  /// OBJECT FREQ needs an LFU policy.
  static List<DataCommand> table(References references, Wire node) throws IOException {
    Catalog catalog = references.catalog(node);
    Map<String, DataCommand> commands = new TreeMap<>();
    for (Reference reference : List.of(Reference.VALKEY, Reference.REDIS)) {
      try (Wire wire = Wire.connect(references.port(reference))) {
        for (Syntax syntax : catalog.shared(reference).commands()) {
          WireReply info = wire.call("COMMAND", "INFO", syntax.name()).children().getFirst();
          Set<String> flags =
              info.children().get(2).children().stream()
                  .map(WireReply::text)
                  .collect(Collectors.toSet());
          if ((flags.contains("write") || flags.contains("readonly"))
              && !syntax.group().equals("scripting")
              && !syntax.name().equals("object|freq")
              && (reference == Reference.REDIS || !syntax.name().equals("xinfo|stream"))) {
            commands.putIfAbsent(syntax.name(), new DataCommand(syntax, reference, flags));
          }
        }
      }
    }
    return List.copyOf(commands.values());
  }

  String name() {
    return syntax.name();
  }

  /// Whether it can use several keys.
  boolean isMultiKey() {
    return countKeys(syntax.arguments()) != 1;
  }

  /// Whether it covers a whole database, so that no other case may have keys meanwhile.
  boolean isKeyless() {
    return countKeys(syntax.arguments()) == 0;
  }

  /// Whether it waits until a missing key is created, without needing an option for that.
  boolean waitsForKey() {
    return flags.contains("blocking") && !syntax.group().equals("stream");
  }

  /// Whether it must succeed on a full disk.
  boolean needsNoDisk() {
    return (flags.contains("readonly") && !name().equals("pfcount"))
        || name().matches("del|unlink|b?[lrsz]m?pop(min|max)?|flush.*");
  }

  /// Whether the scenario's data can be built for this command, and has one right reply.
  boolean fits(Scenario scenario) {
    if (scenario.data() == Data.BEYOND_NODE && !types().contains(DataSet.Type.STRING)) {
      return false;
    }
    return !isKeyless()
        || (scenario.event() == Event.NONE
            && scenario.server() != Server.EVICTING
            && !(name().equals("dbsize") && scenario.data() == Data.MOSTLY_EXPIRED));
  }

  /// The types of values that it works on.
  List<DataSet.Type> types() {
    return switch (name().startsWith("sort") ? "sort" : syntax.group()) {
      case "sort" -> List.of(DataSet.Type.LIST, DataSet.Type.SET, DataSet.Type.SORTED_SET);
      case "generic", "server" -> List.of(DataSet.Type.values());
      case "bitmap" -> List.of(DataSet.Type.STRING);
      default ->
          List.of(DataSet.Type.valueOf(syntax.group().toUpperCase(Locale.ROOT).replace('-', '_')));
    };
  }

  /// The number of keys among the arguments; a repeatable one counts twice, as does a pattern of
  /// SORT.
  static int countKeys(List<Argument> arguments) {
    int count = 0;
    for (Argument argument : arguments) {
      boolean isKey = argument.type().equals("key") || argument.name().equals("get-pattern");
      count += (isKey ? 1 : countKeys(argument.arguments())) * (argument.isMultiple() ? 2 : 1);
    }
    return count;
  }
}
