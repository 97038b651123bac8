package io.trivet.server.config;

import io.trivet.storage.disk.FileFailure;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads the backup key, the backup password and the peer secret from their files.
public final class SecretFiles {
  private static final Pattern KEY = Pattern.compile("[!-~]{32,1024}");

  private SecretFiles() {}

  /// The key in a file, without surrounding white space.
  ///
  /// @throws IOException if it is unreadable or has no key; the message names the file
  public static String key(Path file) throws IOException {
    String key = FileText.read(file).strip();
    if (!KEY.matcher(key).matches()) {
      throw new IOException(
          file
              + " must have one line of 32 to 1024 random ASCII characters without spaces. Create it with: openssl rand -hex 32");
    }
    return key;
  }

  /// The first line of a file: bytes, one in each char.
  public static String password(Path file) throws IOException {
    String password = FileText.read(file).lines().findFirst().orElse("");
    if (password.isEmpty()) {
      throw new IOException("the first line of " + file + " is empty");
    }
    return password;
  }

  /// The file that an option's value names; null if the value is empty.
  public static @Nullable Path path(String value) {
    return value.isEmpty() ? null : Path.of(DirectiveText.unicode(value));
  }

  /// Notes the unusable files, so that a node fails at startup and not at its first backup.
  static void check(ConfigValues values, ConfigProblems problems) {
    for (Option<String> option :
        List.of(
            BackupOptions.BACKUP_KEY_FILE,
            BackupOptions.BACKUP_PASSWORD_FILE,
            SecurityOptions.PEER_SECRET_FILE)) {
      try {
        Path file = path(values.get(option));
        if (file != null) {
          var _ = option.equals(BackupOptions.BACKUP_PASSWORD_FILE) ? password(file) : key(file);
        }
      } catch (IOException | InvalidPathException e) {
        problems.add(option.name(), FileFailure.text(e));
      }
    }
  }
}
