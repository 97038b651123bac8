package io.trivet.server.acl;

import io.trivet.server.resp.Request;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// How a node tells another one for whom a request is, where the check cannot be made beforehand:
/// for what a script will call, and what EXEC will find queued.
///
/// ```
/// ON-BEHALF  name and rules, quoted as one word  the words of the request...
/// ```
///
/// The rules travel, not only the name: the other node may hear of a change a moment later. Only
/// connections to the peer port are read so. Between versions: never change, never reuse.
///
/// Threads: one; an object serves one connection.
public final class OnBehalf {
  /// Before those of the request.
  public static final int WORDS = 2;

  private static final Bytes MARK = Bytes.utf8("ON-BEHALF");

  /// Users whose rules a connection does not read again.
  private static final int MOST_KNOWN = 256;

  private final Grammar grammar;
  private final Map<Bytes, Account> known = new HashMap<>();

  /// The reader for a connection.
  public OnBehalf(Grammar grammar) {
    this.grammar = grammar;
  }

  /// A request with its user, unless that may do everything.
  public static Request of(User user, Request request) {
    if (user.isUnrestricted()) {
      return request;
    }
    List<String> rules = new ArrayList<>(List.of(user.name()));
    rules.addAll(user.permissions());
    List<Bytes> words = new ArrayList<>(List.of(MARK, RuleText.bytes(RuleText.quoted(rules))));
    words.addAll(request.words(0, request.count()));
    return Request.of(words);
  }

  /// A request that [#of] returned, without its user. It is valid as long as that one.
  public static Request inner(Request request) {
    return request.count() > WORDS && request.isWord(0, MARK.array())
        ? request.view(WORDS)
        : request;
  }

  /// For whom a request is; null if it does not say. Rules that this node cannot read allow
  /// nothing.
  public @Nullable Account account(Request request) {
    if (request.count() <= WORDS || !request.isWord(0, MARK.array())) {
      return null;
    }
    if (known.size() == MOST_KNOWN) {
      known.clear();
    }
    return known.computeIfAbsent(request.word(1), rules -> new Account(read(rules)));
  }

  private User read(Bytes rules) {
    try {
      return Users.defined(RuleText.unquoted(rules.toString()), grammar);
    } catch (BadRuleException _) {
      return User.barred("unknown");
    }
  }
}
