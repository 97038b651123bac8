package io.trivet.server.config;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// All options there are, by section and by name.
///
/// Invariants: a name or an alias belongs to one option.
public final class Options {
  private static final List<OptionSection> SECTIONS =
      List.of(
          NetworkOptions.section(),
          SecurityOptions.section(),
          DurabilityOptions.section(),
          BackupOptions.section(),
          TieringOptions.section(),
          GroupOptions.section(),
          ClusterOptions.section(),
          RedisEquivalents.section(),
          TlsOptions.section(),
          MemoryOptions.section(),
          KeyspaceOptions.section(),
          ScriptOptions.section(),
          ObservabilityOptions.section(),
          ProcessOptions.section(),
          NetworkOptions.sectionWithoutEffect(),
          SecurityOptions.sectionWithoutEffect(),
          DurabilityOptions.rdbSectionWithoutEffect(),
          DurabilityOptions.aofSectionWithoutEffect(),
          MemoryOptions.sectionWithoutEffect(),
          KeyspaceOptions.sectionWithoutEffect(),
          ObservabilityOptions.sectionWithoutEffect(),
          ProcessOptions.sectionWithoutEffect(),
          ReplicationOptions.sectionWithoutEffect(),
          ReplicationOptions.replicaSectionWithoutEffect(),
          RedisClusterOptions.sectionWithoutEffect(),
          TlsOptions.sectionWithoutEffect(),
          Redis8Options.sectionWithoutEffect(),
          ValkeyOptions.sectionWithoutEffect());

  private static final List<Option<?>> ALL =
      SECTIONS.stream().<Option<?>>flatMap(section -> section.options().stream()).toList();
  private static final Map<String, Option<?>> BY_NAME = byName();

  private static final String WITHOUT_EFFECT = "without effect: ";
  private static final String NOT_MISSED = "at no loss, ";

  private Options() {}

  /// The sections in the order of the reference.
  public static List<OptionSection> sections() {
    return SECTIONS;
  }

  /// All options in the order of the reference.
  public static List<Option<?>> all() {
    return ALL;
  }

  /// The option with a name or an alias, in any case, or null if there is none.
  public static @Nullable Option<?> named(String name) {
    return BY_NAME.get(name.toLowerCase(Locale.ROOT));
  }

  /// One line about the options that were set, ask for something and do nothing, with the reasons;
  /// no line if there is nothing to name.
  ///
  /// @param idle directives without effect that are named too, though nobody will miss them
  static List<String> missed(Set<Option<?>> set, Set<String> idle, ConfigValues values) {
    Map<String, List<String>> names = new LinkedHashMap<>();
    Set<String> harmless = new TreeSet<>(idle);
    for (Option<?> option : ALL) {
      if (set.contains(option)
          && option.isMissed(values)
          && !DurabilityOptions.isAlwaysOff(option, values)) {
        names.computeIfAbsent(option.meaning(), _ -> new ArrayList<>()).add(option.name());
        harmless.remove(option.name());
      }
    }
    List<String> parts = new ArrayList<>();
    names.forEach((reason, some) -> parts.add(String.join(", ", some) + " (" + reason + ")"));
    if (!harmless.isEmpty()) {
      parts.add(NOT_MISSED + String.join(", ", harmless));
    }
    return parts.isEmpty()
        ? List.of()
        : List.of(WITHOUT_EFFECT + String.join("; ", parts) + "; see docs/reference/config.md");
  }

  /// Whether a warning is that line, and names nothing that somebody will miss.
  public static boolean isHarmless(String warning) {
    return warning.startsWith(WITHOUT_EFFECT + NOT_MISSED);
  }

  /// Every name and alias with its option, in the order of the reference.
  static Map<String, Option<?>> names() {
    return BY_NAME;
  }

  private static Map<String, Option<?>> byName() {
    Map<String, Option<?>> byName = new LinkedHashMap<>();
    for (Option<?> option : ALL) {
      List<String> names = new ArrayList<>(List.of(option.name()));
      names.addAll(option.aliases());
      for (String name : names) {
        if (byName.put(name, option) != null) {
          throw new IllegalStateException("two options are called " + name);
        }
      }
    }
    return Collections.unmodifiableMap(byName);
  }
}
