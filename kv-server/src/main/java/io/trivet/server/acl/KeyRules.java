package io.trivet.server.acl;

import io.trivet.server.bytes.GlobPattern;
import io.trivet.server.resp.Request;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Which keys a selector allows, and for what.
///
/// Threads: changed only while its user is made.
final class KeyRules {
  private record Grant(GlobPattern pattern, boolean reads, boolean writes) {
    boolean covers(Demand.Kind kind) {
      return (reads || !kind.reads()) && (writes || !kind.writes());
    }

    /// A `~*` would be read as all keys, behind which no pattern may stand.
    String prefix() {
      if (reads && writes) {
        return pattern.isAll() ? "%RW~" : "~";
      }
      return reads ? "%R~" : "%W~";
    }
  }

  /// By the text of their patterns.
  private final Map<String, Grant> grants = new LinkedHashMap<>();

  private boolean isAll;

  KeyRules() {}

  KeyRules(KeyRules source) {
    grants.putAll(source.grants);
    isAll = source.isAll;
  }

  /// Allows all keys, or none.
  void reset(boolean allows) {
    grants.clear();
    isAll = allows;
  }

  /// Applies `~PATTERN`, `%R~PATTERN`, `%W~PATTERN` or `%RW~PATTERN`.
  void add(String rule) throws BadRuleException {
    if (isAll) {
      throw new BadRuleException(BadRuleException.Fault.KEYS_AFTER_ALL);
    }
    int tilde = rule.contains("~") ? rule.indexOf('~') : rule.length();
    String rights = tilde == 0 ? "rw" : RuleText.lower(rule.substring(1, tilde));
    if (!List.of("r", "w", "rw", "wr").contains(rights)) {
      throw new BadRuleException(BadRuleException.Fault.SYNTAX);
    }
    String text = RuleText.word(rule.substring(Math.min(tilde + 1, rule.length())));
    grants.merge(
        text,
        new Grant(GlobPattern.of(RuleText.bytes(text)), rights.contains("r"), rights.contains("w")),
        (one, other) ->
            new Grant(one.pattern, one.reads || other.reads, one.writes || other.writes));
  }

  boolean isAll() {
    return isAll;
  }

  /// Whether any key may be read.
  boolean readsAll() {
    Grant star = grants.get("*");
    return isAll || (star != null && star.reads);
  }

  boolean allows(Request request, int word, Demand.Kind kind) {
    for (Grant grant : grants.values()) {
      if (grant.covers(kind)
          && grant.pattern.matches(request.heap(), request.place(word), request.length(word))) {
        return true;
      }
    }
    return isAll;
  }

  /// Rules that make the same from no keys.
  List<String> rules() {
    return isAll
        ? List.of("~*")
        : grants.entrySet().stream().map(each -> each.getValue().prefix() + each.getKey()).toList();
  }
}
