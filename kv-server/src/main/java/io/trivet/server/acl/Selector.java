package io.trivet.server.acl;

import io.trivet.server.resp.Request;
import io.trivet.storage.value.Bytes;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Commands, databases, keys and channels that are allowed together. A request is allowed if one
/// selector of its user allows all of it.
///
/// Threads: changed only while its user is made.
public final class Selector {
  private static final Denial OF_COMMAND = new Denial(Denial.Reason.COMMAND, 0);

  private final CommandRules commands;
  private final KeyRules keys;
  private final ChannelRules channels;
  private DatabaseRules databases = DatabaseRules.ALL;

  /// One that allows nothing, or all channels.
  Selector(boolean hasAllChannels) {
    commands = new CommandRules();
    keys = new KeyRules();
    channels = new ChannelRules(hasAllChannels);
  }

  Selector(Selector source) {
    commands = new CommandRules(source.commands);
    keys = new KeyRules(source.keys);
    channels = new ChannelRules(source.channels);
    databases = source.databases;
  }

  void apply(String rule, CommandCatalog catalog) throws BadRuleException {
    String lower = RuleText.lower(rule);
    switch (lower) {
      case "allkeys", "~*" -> keys.reset(true);
      case "resetkeys" -> keys.reset(false);
      case "allchannels", "&*" -> channels.reset(true);
      case "resetchannels" -> channels.reset(false);
      case "allcommands" -> commands.apply(true, "@all", catalog);
      case "nocommands" -> commands.apply(false, "@all", catalog);
      case "alldbs" -> databases = DatabaseRules.ALL;
      case "resetdbs" -> databases = DatabaseRules.NONE;
      case String listed when listed.startsWith(DatabaseRules.PREFIX) ->
          databases = DatabaseRules.of(listed);
      default -> {
        switch (rule.isEmpty() ? ' ' : rule.charAt(0)) {
          case '~', '%' -> keys.add(rule);
          case '&' -> channels.add(rule);
          case '+', '-' -> commands.apply(rule.startsWith("+"), lower.substring(1), catalog);
          default -> throw new BadRuleException(BadRuleException.Fault.SYNTAX);
        }
      }
    }
  }

  boolean allowsEverything() {
    return commands.isAll() && databases.isAll() && keys.isAll() && channels.isAll();
  }

  boolean readsAllKeys() {
    return keys.readsAll();
  }

  boolean allowsChannel(Bytes name, boolean isPattern) {
    return channels.allows(name, isPattern);
  }

  /// The first thing of a demand that it does not allow; null if there is none.
  @Nullable Denial denial(Demand demand) {
    if (!commands.allows(demand)) {
      return OF_COMMAND;
    }
    for (Demand.Database database : demand.databases()) {
      if (!databases.allows(database)) {
        return new Denial(Denial.Reason.DATABASE, database.word());
      }
    }
    Request request = demand.request();
    for (Demand.Use use : demand.uses()) {
      if (use.kind().isChannel()) {
        boolean isPattern = use.kind() == Demand.Kind.CHANNEL_PATTERN;
        if (!channels.allows(request.word(use.word()), isPattern)) {
          return new Denial(Denial.Reason.CHANNEL, use.word());
        }
      } else if (!keys.allows(request, use.word(), use.kind())) {
        return new Denial(Denial.Reason.KEY, use.word());
      }
    }
    return null;
  }

  /// Its rules for commands.
  public List<String> commandRules() {
    return commands.rules();
  }

  /// Its rule for databases; none if it allows all.
  public List<String> databaseRules() {
    return databases.rules();
  }

  /// Its rules that a node of an older peer version cannot read.
  Stream<String> newerRules(int peerVersion) {
    if (peerVersion > 2) {
      return commandRules().stream().filter(OlderRules::needsVersion4);
    }
    return Stream.concat(
        databaseRules().stream(),
        commandRules().stream().filter(rule -> !OlderRules.includes(rule)));
  }

  /// Its rules for keys.
  public List<String> keyRules() {
    return keys.rules();
  }

  /// Its rules for channels.
  public List<String> channelRules() {
    return channels.rules();
  }

  /// Its [#rules], without those for channels if they only repeat acl-pubsub-default.
  List<String> statedRules() {
    return channels.isDefault()
        ? Stream.of(keyRules(), databaseRules(), commandRules()).flatMap(List::stream).toList()
        : rules();
  }

  /// Rules that make the same from a new one, whatever acl-pubsub-default says.
  List<String> rules() {
    List<String> reset = channels.isAll() ? List.of() : List.of("resetchannels");
    return Stream.of(keyRules(), reset, channelRules(), databaseRules(), commandRules())
        .flatMap(List::stream)
        .toList();
  }
}
