package io.trivet.server.config;

import io.trivet.raft.CommitPolicy;
import io.trivet.server.config.ConfigObservers.RefusedException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The configuration of a running node, or of one of its members ([#ofMember]).
///
/// [#get] is cheap, one volatile read, and may be called for each command. Whoever needs a value at
/// every turn of a loop may keep it in a field of its own and [#observe] the option.
///
/// Threads: any. Changes and rewrites exclude each other; a reader sees all the values of one
/// CONFIG SET or none of them.
public final class Config {
  private static final Logger LOG = LoggerFactory.getLogger(Config.class);

  /// What the members of a cluster's node have each for themselves. Everything else is the same on
  /// all: a change of it through one is a change for all.
  private static final Set<Option<?>> OF_MEMBER =
      Set.of(
          DurabilityOptions.DIR,
          NetworkOptions.PORT,
          TlsOptions.TLS_PORT,
          GroupOptions.GROUP_ID,
          GroupOptions.GROUP_MEMBER,
          DurabilityOptions.APPENDFSYNC,
          GroupOptions.WRITE_POLICY,
          GroupOptions.MIN_IN_SYNC);

  /// The node's configuration, and behind it those of its members.
  private final List<Config> family;

  private final Object lock;

  /// Options whose values here are those of nobody else.
  private final Set<Option<?>> own;

  /// Values that CONFIG REWRITE need not write, because they hold without it.
  private final ConfigValues unwritten;

  private final ConfigSource source;
  private final ConfiguredValues configured;
  private final @Nullable Path file;
  private final List<String> warnings;
  private final Map<String, String> userPlaces;
  private final Config node;

  private final ConfigObservers observers = new ConfigObservers();

  private volatile ConfigValues values;
  private volatile boolean isTlsClusterEnforced;

  Config(
      ConfigValues values,
      ConfigValues unwritten,
      ConfigSource source,
      ConfiguredValues configured,
      List<String> warnings,
      Map<String, String> userPlaces) {
    this.values = values;
    this.unwritten = unwritten;
    this.source = source;
    this.configured = configured;
    Path named = source.file();
    this.file = named == null ? null : named.toAbsolutePath().normalize();
    this.warnings = List.copyOf(warnings);
    this.userPlaces = Map.copyOf(userPlaces);
    this.node = this;
    this.lock = new Object();
    this.own = Set.of();
    this.family = new ArrayList<>(List.of(this));
  }

  private Config(Config node, ConfigValues values, Set<Option<?>> own) {
    this.values = values;
    this.own = own;
    this.unwritten = node.unwritten;
    this.source = node.source;
    this.configured = node.configured;
    this.file = node.file;
    this.warnings = List.of();
    this.userPlaces = node.userPlaces;
    this.node = node.node;
    this.lock = node.lock;
    this.family = node.family;
  }

  /// The configuration of this node's only member, which is the node's in everything. It is to be
  /// released.
  public Config ofMember() {
    synchronized (lock) {
      return add(values, Set.of());
    }
  }

  /// The configuration of a member that serves only the node port of a cluster's node. It is to be
  /// released.
  ///
  /// @param shared the settings of the cluster's map; empty while there is none
  public Config ofNodePort(Map<String, String> shared) {
    synchronized (lock) {
      int databases = SharedOptions.databases(values, shared);
      return add(values.with(KeyspaceOptions.DATABASES, databases), Set.of());
    }
  }

  /// The configuration of a member of this node that is one of several. It is to be released.
  ///
  /// @param directory of its data
  /// @param portOffset by which the ports of its clients are above the node's
  /// @param groupId of its group
  /// @param members of its group, for CONFIG GET
  /// @param shared the settings of the cluster's map, see [SharedOptions]
  public Config ofMember(
      Path directory,
      int portOffset,
      String groupId,
      List<GroupMember> members,
      Map<String, String> shared) {
    synchronized (lock) {
      return add(
          SharedOptions.over(values, shared)
              .with(DurabilityOptions.DIR, directory)
              .with(NetworkOptions.PORT, above(NetworkOptions.PORT, portOffset))
              .with(TlsOptions.TLS_PORT, above(TlsOptions.TLS_PORT, portOffset))
              .with(GroupOptions.GROUP_ID, groupId)
              .with(GroupOptions.GROUP_MEMBER, members),
          OF_MEMBER);
    }
  }

  private int above(Option<Integer> port, int offset) {
    return get(port) == 0 ? 0 : get(port) + offset;
  }

  private Config add(ConfigValues begin, Set<Option<?>> its) {
    Config made = new Config(this, begin, its);
    family.add(made);
    return made;
  }

  /// Has CONFIG GET show other members of this member's group. In a cluster `group-member` only
  /// reports them. Waits for nobody unless they have changed.
  public void showMembers(List<GroupMember> now) {
    if (!get(GroupOptions.GROUP_MEMBER).equals(now)) {
      synchronized (lock) {
        values = values.with(GroupOptions.GROUP_MEMBER, now);
      }
    }
  }

  /// The member is gone: its observers are told of nothing any more.
  public void release() {
    synchronized (lock) {
      family.remove(this);
    }
  }

  /// The value of an option now.
  public <T> T get(Option<T> option) {
    return values.get(option);
  }

  ConfigValues values() {
    return values;
  }

  /// The configuration of the node, whose ports in a cluster are not those of its members.
  public Config node() {
    return node;
  }

  /// Whether `tls-cluster` has taken full effect, so that the node refuses plain text from peers.
  public boolean isTlsClusterEnforced() {
    return node.isTlsClusterEnforced;
  }

  /// See [#isTlsClusterEnforced].
  public void setTlsClusterEnforced(boolean isEnforced) {
    node.isTlsClusterEnforced = isEnforced;
  }

  /// The full path of the configuration file, empty if there is none.
  public String fileName() {
    return file == null ? "" : file.toString();
  }

  /// The cluster-wide options as the node loaded them at its start.
  public ConfiguredValues configured() {
    return configured;
  }

  /// The cluster-wide options as a start would load them now. Reads the files.
  ///
  /// @throws ConfigException if a start would refuse the configuration
  public ConfiguredValues readConfigured() throws ConfigException {
    return ConfigLoader.load(source).configured;
  }

  /// The `requirepass` that a start would load now. Reads the files.
  ///
  /// @throws ConfigException if a start would refuse the configuration
  public String readRequirepass() throws ConfigException {
    return ConfigLoader.load(source).get(SecurityOptions.REQUIREPASS);
  }

  /// What the operator should know about this configuration, one sentence each, to be logged at the
  /// start.
  public List<String> warnings() {
    return warnings;
  }

  /// The file and line that defined a user at the start, for messages.
  public String placeOfUser(String name) {
    return userPlaces.getOrDefault(name, "the configuration");
  }

  /// Has an observer told of each new value of an option from now on.
  public <T> void observe(Option<T> option, OptionObserver<T> observer) {
    synchronized (lock) {
      observers.add(option, observer);
    }
  }

  /// The options whose names match any of the patterns, with their values: CONFIG GET. A name
  /// without wildcards is answered as it was asked for.
  public Map<String, String> show(List<String> patterns, ConfigAccess access) {
    ConfigValues now = values;
    boolean showsSecrets = isPermitted(now, access);
    Map<String, Option<?>> matches = new LinkedHashMap<>();
    for (String pattern : patterns) {
      match(pattern, matches);
    }
    Map<String, String> shown = new LinkedHashMap<>();
    matches.forEach((name, option) -> shown.put(name, shown(now, option, showsSecrets)));
    return shown;
  }

  /// Changes options, all of them or none: CONFIG SET.
  ///
  /// @throws ConfigSetException if a name is unknown, a value is refused, or the option is not
  ///   permitted to change; nothing has changed then
  public void set(List<Setting> settings, ConfigAccess access) throws ConfigSetException {
    synchronized (lock) {
      ConfigValues after = after(settings, access, values);
      Set<Option<?>> options = options(settings);
      List<Change> changes = new ArrayList<>();
      for (Config each : family) {
        changes.add(new Change(each, each.values, each.following(after, options, this)));
      }
      changes.forEach(Change::make);
      int told = 0;
      try {
        for (; told < changes.size(); told++) {
          changes.get(told).tell(options);
        }
      } catch (RefusedException refused) {
        changes.forEach(Change::takeBack);
        changes.get(told).config().observers.takeBack(refused, changes.get(told).before());
        changes.subList(0, told).forEach(change -> change.tellBack(options));
        throw ConfigSetException.failed(nameOf(refused.option(), settings), refused.reason());
      }
      Options.missed(options, Set.of(), after)
          .forEach(sentence -> LOG.warn("configuration {}", sentence));
    }
  }

  /// What one configuration of a family goes through when an option is set.
  private record Change(Config config, ConfigValues before, ConfigValues after) {
    void make() {
      config.values = after;
    }

    void takeBack() {
      config.values = before;
    }

    void tell(Set<Option<?>> set) throws RefusedException {
      config.observers.tell(set, before, after);
    }

    void tellBack(Set<Option<?>> set) {
      config.observers.tellBack(set, before, after);
    }
  }

  /// The values here after some were changed in another configuration of the family, or in this.
  private ConfigValues following(ConfigValues changed, Set<Option<?>> options, Config where) {
    if (where == this) {
      return changed;
    }
    ConfigValues following = values;
    for (Option<?> option : options) {
      if (!own.contains(option) && !where.own.contains(option)) {
        following = following.with(option, changed);
      }
    }
    return following;
  }

  /// The policy of a group of this configuration if these options were changed; nothing is.
  ///
  /// @throws ConfigSetException as [#set] does, but for what only an observer refuses
  public CommitPolicy policyAfter(List<Setting> settings, ConfigAccess access)
      throws ConfigSetException {
    ConfigValues after = after(settings, access, values);
    return GroupSettings.policy(
        after.get(GroupOptions.WRITE_POLICY),
        after.get(DurabilityOptions.APPENDFSYNC),
        after.get(GroupOptions.MIN_IN_SYNC));
  }

  /// Writes the node's values into its configuration file, keeping its comments and order: CONFIG
  /// REWRITE. On return the file is on disk.
  ///
  /// @throws ConfigRewriteException if there is no file or it cannot be written; it is as before
  ///   then
  public void rewrite() throws ConfigRewriteException {
    rewrite(get(SecurityOptions.USER));
  }

  /// The same with other user directives than those of the start.
  public void rewrite(List<List<String>> users) throws ConfigRewriteException {
    synchronized (lock) {
      if (file == null) {
        throw new ConfigRewriteException("The server is running without a config file");
      }
      ConfigValues now = node.values.with(SecurityOptions.USER, users);
      new ConfigRewriter(now, unwritten).rewrite(file);
    }
  }

  private static void match(String pattern, Map<String, Option<?>> matches) {
    if (!NamePattern.hasWildcards(pattern)) {
      Option<?> option = Options.named(pattern);
      if (option != null && option.isShown() && !holds(matches, pattern)) {
        matches.put(pattern, option);
      }
      return;
    }
    NamePattern names = new NamePattern(pattern);
    Options.names()
        .forEach((name, option) -> {
          if (option.isShown() && names.matches(name) && !holds(matches, name)) {
            matches.put(name, option);
          }
        });
  }

  private static boolean holds(Map<String, Option<?>> matches, String name) {
    return matches.keySet().stream().anyMatch(name::equalsIgnoreCase);
  }

  private static String shown(ConfigValues values, Option<?> option, boolean showsSecrets) {
    if (option.equals(KeyspaceOptions.CLUSTER_DATABASES)
        && values.get(ClusterOptions.CLUSTER_ENABLED)) {
      return values.show(KeyspaceOptions.DATABASES); // where Valkey's tools look for it
    }
    if (option.equals(RedisEquivalents.MIN_REPLICAS_TO_WRITE)) {
      return Integer.toString(RedisEquivalents.minReplicas(values));
    }
    String value = values.show(option);
    return option.isSecret() && !showsSecrets && !value.isEmpty() ? "(redacted)" : value;
  }

  private static Set<Option<?>> options(List<Setting> settings) {
    Set<Option<?>> options = new HashSet<>();
    for (Setting setting : settings) {
      Option<?> option = Options.named(setting.name());
      if (option != null) {
        options.add(option);
      }
    }
    return options;
  }

  /// Whether these settings have files read, which an event loop must not wait for.
  public static boolean readsFiles(List<Setting> settings) {
    return options(settings).stream().anyMatch(Option::readsFiles);
  }

  private static void checkNames(List<Setting> settings, boolean isPermitted)
      throws ConfigSetException {
    for (Setting setting : settings) {
      Option<?> option = Options.named(setting.name());
      if (option == null || !option.isShown()) {
        throw ConfigSetException.unknown(setting.name());
      }
    }
    Set<String> seen = new HashSet<>();
    for (Setting setting : settings) {
      Option<?> option = Options.named(setting.name());
      if (option != null) {
        checkChange(setting, option, isPermitted);
      }
      if (!seen.add(setting.name().toLowerCase(Locale.ROOT))) {
        throw ConfigSetException.failed(setting.name(), "duplicate parameter");
      }
    }
  }

  private static void checkChange(Setting setting, Option<?> option, boolean isPermitted)
      throws ConfigSetException {
    switch (option.change()) {
      case AT_START ->
          throw ConfigSetException.failed(setting.name(), "can't set immutable config");
      case PROTECTED -> {
        if (!isPermitted) {
          throw ConfigSetException.failed(setting.name(), "can't set protected config");
        }
      }
      case AT_RUN_TIME -> {}
    }
  }

  private static ConfigValues after(
      List<Setting> settings, ConfigAccess access, ConfigValues before) throws ConfigSetException {
    checkNames(settings, isPermitted(before, access));
    ConfigValues after = before;
    for (Setting setting : settings) {
      after = after(setting, after);
    }
    return after;
  }

  private static ConfigValues after(Setting setting, ConfigValues before)
      throws ConfigSetException {
    Option<?> option = Options.named(setting.name());
    if (option == null) {
      throw ConfigSetException.unknown(setting.name());
    }
    try {
      ConfigValues after = before.after(option, List.of(setting.value()), false);
      after.check(option);
      return after;
    } catch (BadValueException refused) {
      throw ConfigSetException.failed(setting.name(), refused.reason());
    }
  }

  private static String nameOf(Option<?> option, List<Setting> settings) {
    return settings.stream()
        .map(Setting::name)
        .filter(name -> option.equals(Options.named(name)))
        .findFirst()
        .orElse(option.name());
  }

  private static boolean isPermitted(ConfigValues values, ConfigAccess access) {
    return switch (values.get(SecurityOptions.ENABLE_PROTECTED_CONFIGS)) {
      case YES -> true;
      case LOCAL -> access == ConfigAccess.LOCAL;
      case NO -> false;
    };
  }
}
