package io.trivet.cli.backup;

import io.trivet.server.BackupPlace;
import io.trivet.storage.object.ObjectStore;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The key of an encrypted repository.
public final class KeyOption {
  @Option(
      names = "--backup-key-file",
      paramLabel = "FILE",
      description = "File with the key that encrypts the backup repository.")
  private @Nullable Path file;

  /// Opens a repository with this key, or as a plain one without the option.
  public ObjectStore open(String place) throws IOException {
    return BackupPlace.open(place, file);
  }
}
