package io.trivet.cli;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Removes the passwords of a command line from an error message that quotes its arguments.
final class Redaction {
  private static final String MASK = "***";

  /// `--pass` is redis-cli's other spelling, which is quoted as an unknown option.
  private static final Pattern FLAG = Pattern.compile("-a|--pass(?:word)?");

  private static final Pattern ATTACHED = Pattern.compile("(?:-a=?|--pass(?:word)?=)(.+)");

  /// In a URL, or in `USER:PASSWORD@HOST`.
  private static final Pattern CREDENTIALS = Pattern.compile("(?:.*?://|(?=[^/]*:))(.+)@.*");

  private Redaction() {}

  /// The message with each password masked.
  static String apply(String message, List<String> arguments) {
    String text = message;
    String previous = "";
    for (String argument : arguments) {
      Matcher attached = ATTACHED.matcher(argument);
      Matcher credentials = CREDENTIALS.matcher(argument);
      if (FLAG.matcher(previous).matches()) {
        String unescaped = argument.replaceFirst("^@@", "@"); // see AtSigns
        text = text.replace("'" + argument + "'", "'" + MASK + "'");
        text = text.replace("'" + unescaped + "'", "'" + MASK + "'");
      } else if (attached.matches()) {
        text = text.replace(argument, argument.substring(0, attached.start(1)) + MASK);
        text = text.replace("'" + attached.group(1) + "'", "'" + MASK + "'");
      } else if (credentials.matches()) {
        String secret = credentials.group(1) + "@";
        // An argument that was taken for a path has lost its repeated slashes.
        text = text.replace(secret, MASK + "@").replace(secret.replaceAll("/+", "/"), MASK + "@");
      }
      previous = argument;
    }
    return text;
  }
}
