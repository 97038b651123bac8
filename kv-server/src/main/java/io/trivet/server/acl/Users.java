package io.trivet.server.acl;

import io.trivet.server.bytes.GlobPattern;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The users that rules have defined. `default` is among them only if rules speak of it: else it
/// follows from each node's requirepass.
///
/// Threads: any; immutable.
public final class Users {
  static final Users NONE = new Users(new TreeMap<>(), 0);

  /// What a selector takes of the heap besides its rules, about: mostly a set of commands.
  private static final int SELECTOR_BYTES = 16 << 10;

  private final NavigableMap<String, User> byName;
  private final long heapBytes;

  private Users(NavigableMap<String, User> byName, long heapBytes) {
    this.byName = byName;
    this.heapBytes = heapBytes;
  }

  /// These; of two with one name the later.
  static Users of(Collection<User> users) {
    NavigableMap<String, User> byName = new TreeMap<>();
    users.forEach(user -> byName.put(user.name(), user));
    return new Users(byName, byName.values().stream().mapToLong(Users::heapBytesOf).sum());
  }

  /// Reads what [#encode] wrote.
  public static Users decode(String text, Grammar grammar) throws BadRuleException {
    List<User> users = new ArrayList<>();
    for (String line : lines(text)) {
      users.add(defined(RuleText.unquoted(line), grammar));
    }
    return of(users);
  }

  private static List<String> lines(String text) throws BadRuleException {
    try {
      return Bytes.of(Base64.getDecoder().decode(text)).toString().lines().toList();
    } catch (IllegalArgumentException _) {
      throw new BadRuleException(BadRuleException.Fault.SYNTAX);
    }
  }

  /// The user of a name and the rules behind it.
  static User defined(List<String> words, Grammar grammar) throws BadRuleException {
    if (words.isEmpty()) {
      throw new BadRuleException(BadRuleException.Fault.SYNTAX);
    }
    return User.of(words.getFirst(), words.subList(1, words.size()), grammar);
  }

  /// All of them as one word of ASCII, for the cluster's map: the Base64 of a line for each, with
  /// its name and rules quoted as in a configuration file. Persistent: never change, never reuse.
  public String encode() {
    return encode(Selector::rules);
  }

  /// The same without what only follows from acl-pubsub-default. Like [#encode] it names commands
  /// and categories as the rules did, whichever commands a release has.
  String encodeAsStated() {
    return encode(Selector::statedRules);
  }

  private String encode(Function<Selector, List<String>> rules) {
    String lines =
        all().stream()
            .map(user -> RuleText.quoted(user.definition(rules)))
            .collect(Collectors.joining("\n"));
    return Base64.getEncoder().encodeToString(RuleText.bytes(lines).array());
  }

  /// The rules that a node of an older peer version cannot read, each once.
  public List<String> newerRules(int peerVersion) {
    return all().stream()
        .flatMap(user -> user.selectors().stream())
        .flatMap(selector -> selector.newerRules(peerVersion))
        .distinct()
        .toList();
  }

  /// The one of a name, or null.
  public @Nullable User find(String name) {
    return byName.get(name);
  }

  /// In the order of their names.
  public Collection<User> all() {
    return Collections.unmodifiableCollection(byName.values());
  }

  /// What they take of the heap, about.
  public long heapBytes() {
    return heapBytes;
  }

  /// The same of one user with these rules. Each rule counts as a pattern.
  public static long heapBytesOf(List<Bytes> rules) {
    long bytes = SELECTOR_BYTES;
    for (Bytes rule : rules) {
      boolean isSelector = !rule.isEmpty() && rule.at(0) == '(';
      bytes += GlobPattern.heapBytes(rule) + (isSelector ? SELECTOR_BYTES : 0);
    }
    return bytes;
  }

  private static long heapBytesOf(@Nullable User user) {
    return user == null ? 0 : heapBytesOf(user.definition().stream().map(RuleText::bytes).toList());
  }

  /// The same with a user, in place of the one of its name.
  public Users with(User user) {
    NavigableMap<String, User> next = new TreeMap<>(byName);
    User replaced = next.put(user.name(), user);
    return new Users(next, heapBytes + heapBytesOf(user) - heapBytesOf(replaced));
  }

  /// The same without some.
  public Users without(Collection<String> names) {
    NavigableMap<String, User> next = new TreeMap<>(byName);
    long bytes = heapBytes;
    for (String name : names) {
      bytes -= heapBytesOf(next.remove(name));
    }
    return new Users(next, bytes);
  }
}
