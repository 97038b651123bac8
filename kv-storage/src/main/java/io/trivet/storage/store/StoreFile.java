package io.trivet.storage.store;

import java.io.IOException;
import java.nio.file.Path;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;
import org.rocksdb.Status;

/// A file of a store that nobody writes any more, as those of a copy are.
///
/// RocksDB looks at the checksum of a block when it needs the block. Who copies the bytes of a file
/// would pass its damage on, under a new checksum that fits.
///
/// Threads: any. All is read on the calling thread, and nothing into the cache of an open store.
public final class StoreFile {
  private static final long CACHE_BYTES = 1 << 20;

  private StoreFile() {}

  /// Whether a file of this name is a table or a blob file. Those never change once written.
  public static boolean holdsRows(String name) {
    return name.endsWith(".sst") || name.endsWith(BlobFile.SUFFIX);
  }

  /// Reads a table, a blob file or the list of both, and compares every checksum in it. Other files
  /// have none, and pass.
  ///
  /// @param wayOut what the reader of the message can do about damage
  /// @throws CorruptStoreException with the name of the file, if it is not as it was written
  public static void check(Path file, String wayOut) throws IOException {
    String name = String.valueOf(file.getFileName());
    if (name.endsWith(".sst")) {
      checkTable(file, name, wayOut);
    } else if (name.endsWith(BlobFile.SUFFIX)) {
      BlobFile.check(file, wayOut);
    } else if (name.startsWith("MANIFEST-")) {
      RocksManifest.checkWhole(file, wayOut);
    }
  }

  /// With the settings of a store, or the parts of the filter would not be read.
  private static void checkTable(Path file, String name, String wayOut) throws StoreException {
    RocksStore.requireSpellable(file);
    RocksDB.loadLibrary();
    RocksOptions options = RocksOptions.defaults().withCache(new BlockCache(CACHE_BYTES));
    try (RocksSettings settings = new RocksSettings(options, false);
        SstFileReader table = new SstFileReader(settings.options())) {
      table.open(file.toString());
      table.verifyChecksum();
    } catch (RocksDBException e) {
      Status status = e.getStatus();
      if (status != null && status.getCode() == Status.Code.IOError) {
        throw RocksStore.failure(file, "read", e);
      }
      String found = String.valueOf(e.getMessage()).replace(file.toString(), name);
      throw new CorruptStoreException(name, found, wayOut, e);
    }
  }
}
