package io.trivet.cli.node;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;

/// Asks the operator before a change.
public final class Confirmation {
  private Confirmation() {}

  /// Whether the answer is `yes` or `y`. The end of the input is a no.
  public static boolean ask(String question, InputStream answers, PrintWriter out)
      throws IOException {
    out.print(question + " (yes/no) ");
    out.flush();
    String answer =
        new BufferedReader(new InputStreamReader(answers, StandardCharsets.UTF_8)).readLine();
    return answer != null && (answer.strip().equals("yes") || answer.strip().equals("y"));
  }
}
