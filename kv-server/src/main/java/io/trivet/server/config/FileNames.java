package io.trivet.server.config;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/// Checks that the file names in a configuration reach the file system as they were written.
///
/// Directives are bytes, but the JVM names files by Unicode text, so a name must be UTF-8. Decoding
/// any other turns its invalid bytes into U+FFFD, which names a different file. Earlier releases
/// did that silently; a file that exists under such a name stays in use, with a warning.
final class FileNames {
  /// The options, besides `dir`, that name a file in UTF-8.
  static final List<Option<String>> IN_UTF_8 =
      List.of(
          BackupOptions.BACKUP_KEY_FILE,
          BackupOptions.BACKUP_PASSWORD_FILE,
          NetworkOptions.UNIX_SOCKET,
          ObservabilityOptions.LOGFILE,
          ProcessOptions.PIDFILE,
          SecurityOptions.ACLFILE,
          SecurityOptions.PEER_SECRET_FILE,
          SecurityOptions.REQUIREPASS_FILE);

  /// Those that also take Latin-1, as they did in earlier releases.
  static final List<Option<String>> IN_UTF_8_OR_LATIN_1 =
      List.of(
          BackupOptions.BACKUP_TO,
          TlsOptions.TLS_CERT_FILE,
          TlsOptions.TLS_KEY_FILE,
          TlsOptions.TLS_CLIENT_CERT_FILE,
          TlsOptions.TLS_CLIENT_KEY_FILE,
          TlsOptions.TLS_CA_CERT_FILE,
          TlsOptions.TLS_CA_CERT_DIR);

  /// The cause and the remedy, for a name that is not UTF-8.
  static final String NOT_UTF_8 =
      "the path is not valid UTF-8, probably Windows-1252 or Latin-1, and would name a different"
          + " file. Write it in UTF-8";

  private static final char REPLACEMENT = '\ufffd';

  private FileNames() {}

  /// The path that a word of a directive names.
  ///
  /// @throws BadValueException if the JVM cannot name it
  static Path path(String word) throws BadValueException {
    try {
      return Path.of(DirectiveText.unicode(word));
    } catch (InvalidPathException _) {
      throw new BadValueException(
          word.indexOf('\0') >= 0
              ? "argument must be a path"
              : "the path has characters that this process's locale cannot encode. Start the server"
                  + " with LC_ALL=C.UTF-8 or another installed UTF-8 locale");
    }
  }

  /// Checks the final values of all options that name files.
  static void check(
      ConfigValues values,
      ConfigPlaces places,
      ConfigProblems problems,
      Consumer<String> warnings) {
    Path dir = values.get(DurabilityOptions.DIR);
    checkEncoding(dir, places.last(DurabilityOptions.DIR) + ": dir", problems, warnings);
    for (Option<String> option : IN_UTF_8) {
      check(values.get(option), places.last(option) + ": " + option.name(), problems, warnings);
    }
    for (Option<String> option : IN_UTF_8_OR_LATIN_1) {
      String word = DirectiveText.ofUnicode(DirectiveText.unicodeOrLatin1(values.get(option)));
      check(word, places.last(option) + ": " + option.name(), problems, warnings);
    }
    warnOfMisplacedBackups(values.get(BackupOptions.BACKUP_TO), warnings);
  }

  private static void check(
      String word, String where, ConfigProblems problems, Consumer<String> warnings) {
    try {
      checkEncoding(path(word), where, problems, warnings);
    } catch (BadValueException refused) {
      problems.add(where, refused.reason());
    }
  }

  private static void checkEncoding(
      Path path, String where, ConfigProblems problems, Consumer<String> warnings) {
    if (path.toString().indexOf(REPLACEMENT) < 0) {
      return;
    }
    if (Files.exists(path)) {
      warnings.accept(
          "%s: the path is not valid UTF-8; using %s, which exists. Rename it to the intended name when you convert the configuration to UTF-8"
              .formatted(where, path));
    } else {
      problems.add(where, NOT_UTF_8);
    }
  }

  /// Earlier releases read `backup-to` as Latin-1 even if it was UTF-8.
  private static void warnOfMisplacedBackups(String bytes, Consumer<String> warnings) {
    String name = DirectiveText.unicodeOrLatin1(bytes);
    if (!name.equals(bytes) && new File(bytes).exists()) {
      warnings.accept(
          "backup-to: an earlier release wrote to %s, but this one writes to %s. Move the backups there, or take a new backup"
              .formatted(bytes, name));
    }
  }
}
