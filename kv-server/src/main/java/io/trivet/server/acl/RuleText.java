package io.trivet.server.acl;

import io.trivet.server.config.DirectiveText;
import io.trivet.storage.value.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// The words of rules.
final class RuleText {
  private RuleText() {}

  /// In lower case, as far as it is ASCII.
  static String lower(String text) {
    char[] chars = text.toCharArray();
    for (int i = 0; i < chars.length; i++) {
      chars[i] = chars[i] >= 'A' && chars[i] <= 'Z' ? (char) (chars[i] | 0x20) : chars[i];
    }
    return new String(chars);
  }

  static Bytes bytes(String text) {
    return Bytes.of(text.getBytes(StandardCharsets.ISO_8859_1));
  }

  /// Whether it stays one word in a line.
  static boolean isWord(String text) {
    return text.chars().noneMatch(c -> c == 0 || c == ' ' || (c >= '\t' && c <= '\r'));
  }

  /// The text, if it [#isWord].
  static String word(String text) throws BadRuleException {
    if (!isWord(text)) {
      throw new BadRuleException(BadRuleException.Fault.SYNTAX);
    }
    return text;
  }

  /// The rules that words are: all from `(` to `)` is one.
  static List<String> rules(List<String> words) throws BadRuleException {
    List<String> rules = new ArrayList<>();
    int from = 0;
    for (int last = 0; last < words.size(); last++) {
      if (!words.get(from).startsWith("(") || words.get(last).endsWith(")")) {
        rules.add(String.join(" ", words.subList(from, last + 1)));
        from = last + 1;
      }
    }
    if (from < words.size()) {
      throw new BadRuleException(BadRuleException.Fault.OPEN_SELECTOR, words.get(from));
    }
    return rules;
  }

  /// A line that [DirectiveText#words] reads as these words.
  static String quoted(List<String> words) {
    return words.stream().map(DirectiveText::quoted).collect(Collectors.joining(" "));
  }

  /// Reads what [#quoted] wrote.
  static List<String> unquoted(String line) throws BadRuleException {
    List<String> words = DirectiveText.words(line);
    if (words == null) {
      throw new BadRuleException(BadRuleException.Fault.SYNTAX);
    }
    return words;
  }
}
