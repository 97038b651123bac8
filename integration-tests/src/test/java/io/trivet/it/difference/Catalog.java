package io.trivet.it.difference;

import io.trivet.it.difference.Documentation.Syntax;
import io.trivet.it.process.Reference;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Decides from the COMMAND DOCS of all three servers which reference gets which commands and
/// options. Trivet follows Redis, so Redis gets all that it has, and Valkey only the recent ones.
public record Catalog(Documentation ours, Documentation redis, Documentation valkey) {

  /// What random streams send to a reference.
  Documentation compared(Reference reference) {
    return reference == Reference.REDIS ? shared(reference) : recent(reference);
  }

  /// The commands and options that the node and a reference both have.
  public Documentation shared(Reference reference) {
    return select(reference, _ -> true);
  }

  /// The commands that came or changed after Redis 7.0. Valkey has added nothing to streams.
  Documentation recent(Reference reference) {
    return select(
        reference,
        syntax ->
            (syntax.isRecent() || of(reference).named(syntax.name()).anyMatch(Syntax::isRecent))
                && (reference == Reference.REDIS || !syntax.group().equals("stream")));
  }

  /// Some commands as the node declares them, and again as the reference does: an option counts
  /// even if the node does not declare it.
  List<Syntax> asBothDeclare(Documentation chosen, Reference reference) {
    return chosen.commands().stream()
        .flatMap(syntax -> Stream.concat(Stream.of(syntax), of(reference).named(syntax.name())))
        .toList();
  }

  /// What must be compared with a reference in each protocol and across restarts: with Redis all
  /// its recent commands and their options, with Valkey the commands and options that Redis lacks.
  List<Syntax> required(Reference reference) {
    if (reference == Reference.REDIS) {
      return asBothDeclare(recent(reference), reference);
    }
    List<Syntax> own = new ArrayList<>();
    for (Syntax syntax : recent(reference).commands()) {
      Set<String> options = lackedBy(Reference.REDIS, syntax.name());
      if (!options.isEmpty() || !redis.has(syntax.name())) {
        List<Argument> tokens = options.stream().map(Argument::ofToken).toList();
        own.add(new Syntax(syntax.names(), syntax.group(), true, tokens));
      }
    }
    return own;
  }

  /// The node's commands, and Valkey's options of them, that are neither compared nor [LeftOut].
  Set<String> forgotten() {
    Set<String> forgotten = new TreeSet<>();
    Documentation ofValkey = compared(Reference.VALKEY);
    for (Syntax syntax : ours.commands()) {
      String name = syntax.name();
      if (!LeftOut.reasons().containsKey(name) && !ofValkey.has(name)) {
        if (!redis.has(name)) {
          forgotten.add(name);
        }
        lackedBy(Reference.REDIS, name).forEach(option -> forgotten.add(name + " " + option));
      }
    }
    return forgotten;
  }

  /// The references' commands that the node lacks.
  Set<String> missing() {
    Set<String> missing = new TreeSet<>();
    Stream.concat(redis.commands().stream(), valkey.commands().stream())
        .filter(syntax -> !syntax.group().equals("array") && !syntax.group().equals("module"))
        .map(Syntax::name)
        .filter(name -> !ours.has(name))
        .forEach(missing::add);
    return missing;
  }

  /// A command as the node declares it, without the options of the other reference.
  Syntax restricted(Syntax syntax, Reference reference) {
    List<Argument> arguments = without(lackedBy(reference, syntax.name()), syntax.arguments());
    return new Syntax(syntax.names(), syntax.group(), syntax.isRecent(), arguments);
  }

  /// What a reference declares.
  Documentation of(Reference reference) {
    return reference == Reference.REDIS ? redis : valkey;
  }

  private Documentation select(Reference reference, Predicate<Syntax> isWanted) {
    return new Documentation(
        ours.commands().stream()
            .filter(syntax -> !LeftOut.reasons().containsKey(syntax.name()))
            .filter(syntax -> of(reference).has(syntax.name()))
            .filter(isWanted)
            .map(syntax -> restricted(syntax, reference))
            .toList());
  }

  /// The options of a command that only the other reference has.
  private Set<String> lackedBy(Reference reference, String name) {
    Set<String> options = new TreeSet<>();
    Stream.concat(redis.named(name), valkey.named(name))
        .forEach(syntax -> options.addAll(syntax.options()));
    of(reference).named(name).forEach(syntax -> options.removeAll(syntax.options()));
    return options;
  }

  private static List<Argument> without(Set<String> tokens, List<Argument> arguments) {
    List<Argument> kept = new ArrayList<>();
    for (Argument each : arguments) {
      // Only a polygon makes the center of a search optional.
      boolean isCenter = tokens.contains("BYPOLYGON") && each.name().equals("from");
      List<Argument> inner = without(tokens, each.arguments());
      if (!tokens.contains(each.token()) && inner.isEmpty() == each.arguments().isEmpty()) {
        kept.add(
            new Argument(
                each.name(),
                each.type(),
                each.token(),
                each.isOptional() && !isCenter,
                each.isMultiple(),
                each.hasTokenEachTime(),
                inner));
      }
    }
    return kept;
  }
}
