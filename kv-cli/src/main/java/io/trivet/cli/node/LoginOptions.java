package io.trivet.cli.node;

import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Where a tool takes the members' password from. The command line itself has no place for it:
/// every user of the machine can read that.
public final class LoginOptions {
  @Option(
      names = "--password-file",
      paramLabel = "FILE",
      description =
          "File whose first line is the members' password. Without it the password is that of the"
              + " members' own files, if the command is told their folder, or that in "
              + Login.VARIABLE
              + ".")
  private @Nullable Path passwordFile;

  @Option(
      names = "--user",
      paramLabel = "NAME",
      description = "The user whose password it is. Without it the default user.")
  private String user = "";

  @Option(
      names = "--rename-command",
      paramLabel = "OLD=NEW",
      description =
          "The name that a command has on the members; may be repeated. Those of the members' own"
              + " files are known, if the command is told their folder.")
  private Map<String, String> renames = new HashMap<>();

  @Mixin private TlsOptions tls = new TlsOptions();

  /// What was given; [Login#NONE] if nothing.
  public Login login() throws IOException {
    Map<String, String> names = new HashMap<>();
    renames.forEach((own, name) -> names.put(own.toLowerCase(Locale.ROOT), name));
    return new Login(user, Bytes.EMPTY, names)
        .over(tls.tls())
        .or(passwordFile == null ? Login.NONE : Login.ofFile(passwordFile));
  }
}
