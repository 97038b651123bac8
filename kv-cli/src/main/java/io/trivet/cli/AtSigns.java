package io.trivet.cli;

import java.util.List;

/// Keeps a leading `@` in passwords and in commands for a server. picocli would replace `@NAME` by
/// the contents of that file, and `@@` by `@`.
final class AtSigns {
  private static final List<String> PASSWORD_FLAGS = List.of("-a", "--password");

  private AtSigns() {}

  /// The command line with those arguments escaped as picocli expects.
  static String[] escape(String... args) {
    if (args.length < 2 || args[0].equals("bench")) {
      return args; // released with -a @FILE
    }
    boolean isCall = args[0].equals("cluster") && args[1].equals("call");
    String[] escaped = args.clone();
    for (int i = 1; i < args.length; i++) {
      boolean isLiteral = isCall || PASSWORD_FLAGS.contains(args[i - 1]);
      if (isLiteral && args[i].startsWith("@")) {
        escaped[i] = "@" + args[i];
      }
    }
    return escaped;
  }
}
