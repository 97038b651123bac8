package io.trivet.server.script;

import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A set of libraries, no two of which have a function of the same name in any case.
///
/// Threads: immutable.
public final class Catalog {
  /// No library.
  public static final Catalog EMPTY = new Catalog(List.of());

  private final SortedMap<Bytes, Library> libraries = new TreeMap<>();
  private final Map<String, Script> functions = new HashMap<>();

  /// The same as they were spelled, which is how clients call them.
  private final Map<Bytes, Script> spelled = new HashMap<>();

  Catalog(Collection<Library> all) {
    for (Library library : all) {
      libraries.put(library.name(), library);
      library.functions().forEach(each -> functions.putIfAbsent(key(each), each.script()));
    }
    functions.values().forEach(function -> spelled.put(Bytes.utf8(function.name()), function));
  }

  /// The libraries, by ascending name.
  public Collection<Library> libraries() {
    return Collections.unmodifiableCollection(libraries.values());
  }

  /// The library of a name, or null.
  public @Nullable Library library(Bytes name) {
    return libraries.get(name);
  }

  /// The function of a name in any case, or null.
  public @Nullable Script function(Bytes name) {
    Script known = spelled.get(name);
    return known != null ? known : functions.get(Shebang.latin1(name).toLowerCase(Locale.ROOT));
  }

  /// How many functions there are.
  public int functionCount() {
    return functions.size();
  }

  /// Bytes of the libraries' texts.
  public long bytes() {
    return libraries.values().stream().mapToLong(library -> library.text().length()).sum();
  }

  /// This one with the libraries of another, which replace those of their names.
  ///
  /// @throws CommandError if a library that stays has one of their functions
  public Catalog with(Catalog other) {
    List<Library> all = new ArrayList<>(libraries.values());
    all.removeIf(library -> other.library(library.name()) != null);
    for (Library staying : all) {
      for (Library.Member function : staying.functions()) {
        Script rival = other.functions.get(key(function));
        if (rival != null) {
          throw new CommandError(ErrorText.FUNCTION_EXISTS, rival.name());
        }
      }
    }
    all.addAll(other.libraries());
    return new Catalog(all);
  }

  /// The same for one library.
  public Catalog with(Library library) {
    return with(new Catalog(List.of(library)));
  }

  /// This one without the library of a name.
  public Catalog without(Bytes name) {
    return new Catalog(libraries().stream().filter(each -> !each.name().equals(name)).toList());
  }

  private static String key(Library.Member function) {
    return function.script().name().toLowerCase(Locale.ROOT);
  }
}
