package io.trivet.storage.repository;

import io.trivet.storage.object.ObjectStore;
import io.trivet.storage.object.RepositoryException;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A repository that is either plain or encrypted with one key. Each method throws a
/// [RepositoryException] if the caller's key, or lack of one, does not match (ADR 0149).
///
/// The empty object `encryption/KEY-ID` marks an encrypted repository. Stores have no conditional
/// write, so each writer checks again around its first writes: of two that start on an empty
/// repository with different settings, at least one sees the other.
///
/// Threads: any. Concurrent first calls repeat the check.
public final class KeyCheckedStore implements ObjectStore {
  /// Persistent: never change, never reuse.
  private static final String MARKERS = "encryption";

  private static final Pattern KEY_ID = Pattern.compile("[0-9a-f]{16}");

  private final ObjectStore raw;
  private final ObjectStore store;
  private final @Nullable RepositoryKey secret;
  private final Set<String> writtenFolders = ConcurrentHashMap.newKeySet();
  private volatile boolean isChecked;
  private volatile boolean isMarked;

  /// Makes no request yet.
  ///
  /// @param secret null for a plain repository
  public KeyCheckedStore(ObjectStore raw, @Nullable RepositoryKey secret) {
    this.raw = raw;
    this.store = secret == null ? raw : new EncryptedStore(raw, secret);
    this.secret = secret;
  }

  @Override
  public void make() throws IOException {
    store.make();
  }

  @Override
  public String place() {
    return store.place();
  }

  @Override
  public void put(String key, byte[] bytes) throws IOException {
    checkOnce();
    boolean isData = !RepositoryLock.isLock(key);
    if (isData && secret != null && !isMarked) {
      mark(secret);
    }
    boolean isFirstPlain = isData && secret == null && writtenFolders.add(key.split("/", 2)[0]);
    if (isFirstPlain) {
      checkAgain();
    }
    store.put(key, bytes);
    if (isFirstPlain) {
      checkAgain();
    }
  }

  @Override
  public byte @Nullable [] get(String key) throws IOException {
    checkOnce();
    return store.get(key);
  }

  @Override
  public byte @Nullable [] get(String key, int offset, int length) throws IOException {
    checkOnce();
    return store.get(key, offset, length);
  }

  @Override
  public SortedMap<String, Long> sizes(String folder) throws IOException {
    checkOnce();
    return store.sizes(folder);
  }

  @Override
  public void delete(String key) throws IOException {
    checkOnce();
    store.delete(key);
  }

  private void checkAgain() throws IOException {
    isChecked = false;
    checkOnce();
  }

  private void checkOnce() throws IOException {
    if (!isChecked) {
      if (checkMarkers()) {
        isMarked = true;
      } else if (secret != null) {
        requireNoOtherData(secret);
      }
      isChecked = true;
    }
  }

  /// The loser of a race removes its marker, which would lock the winner out.
  private void mark(RepositoryKey own) throws IOException {
    String marker = MARKERS + "/" + own.id();
    raw.put(marker, new byte[0]);
    try {
      checkMarkers();
      requireNoOtherData(own);
    } catch (RepositoryException e) {
      raw.delete(marker);
      throw e;
    }
    isMarked = true;
  }

  /// Refuses the marker of any other key; returns whether this key's is there.
  private boolean checkMarkers() throws IOException {
    List<String> ids = raw.list(MARKERS).stream().filter(KEY_ID.asMatchPredicate()).toList();
    for (String id : ids) {
      if (secret == null) {
        throw new RepositoryException(
            "%s is encrypted: give its key with --backup-key-file, or backup-key-file on a server",
            place());
      }
      if (!id.equals(secret.id())) {
        throw new RepositoryException(
            "wrong key: %s is encrypted with key %s, but the key file has key %s. Use the repository's key file",
            place(), id, secret.id());
      }
    }
    return !ids.isEmpty();
  }

  /// Samples the data, so that a repository that was copied without its marker stays readable.
  private void requireNoOtherData(RepositoryKey own) throws IOException {
    for (String folder : List.of(Repository.BACKUPS, LogArchive.HISTORIES)) {
      List<String> names = raw.list(folder);
      if (!names.isEmpty()) {
        requireReadable(folder + "/" + names.getFirst(), own);
      }
    }
    if (!new Repository(raw).chunks().isEmpty()) {
      throw notEncrypted();
    }
  }

  private void requireReadable(String key, RepositoryKey own) throws IOException {
    byte[] stored = raw.get(key);
    if (stored != null && own.decrypt(key, stored) == null) {
      throw RepositoryKey.isEncrypted(stored)
          ? new RepositoryException("wrong key: it does not decrypt %s/%s", place(), key)
          : notEncrypted();
    }
  }

  private RepositoryException notEncrypted() {
    return new RepositoryException(
        "%s is not encrypted: omit the key file, or use an empty repository for encrypted backups",
        place());
  }
}
