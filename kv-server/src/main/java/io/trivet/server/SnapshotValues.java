package io.trivet.server;

import io.trivet.server.command.LongWords;
import io.trivet.server.dump.ValueBuilder;
import io.trivet.server.reply.CommandError;
import io.trivet.server.script.Library;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.keyspace.NoRoomException;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.CollectionValue;
import java.io.IOException;

/// Reads what a Redis's snapshot holds as a node with the default settings would, for tools.
///
/// Threads: one.
public final class SnapshotValues implements AutoCloseable {

  /// A node would refuse it; the message says why.
  public static final class RefusedException extends IOException {
    private static final long serialVersionUID = 1;

    private RefusedException(String reason, RuntimeException cause) {
      super(reason, cause);
    }
  }

  /// Has the limits and the time, and never a key.
  private final OwnedTxn txn;

  /// Fields of hashes that are due by `nowMs` are left out.
  public SnapshotValues(long nowMs) {
    Keyspace keyspace = new Keyspace(1, 0);
    keyspace.room((bytes, _) -> bytes < Runtime.getRuntime().maxMemory() / 3);
    txn = OwnedTxn.unlogged(keyspace);
    txn.begin(0, nowMs);
  }

  /// Makes sure that a key is not too long.
  public void requireKey(Bytes key) throws RefusedException {
    try {
      LongWords.requireKey(key.length());
    } catch (CommandError e) {
      throw new RefusedException(e.sentence(), e);
    }
  }

  /// Makes sure that an element, or a field with its value, is not too long.
  public void requireElement(int bytes) throws RefusedException {
    try {
      LongWords.requireElement(bytes);
    } catch (CommandError e) {
      throw new RefusedException(e.sentence(), e);
    }
  }

  /// What RESTORE makes of the payload of a collection; empty if all its fields are due.
  public CollectionValue collection(Bytes payload) throws RefusedException {
    try {
      return ValueBuilder.readCollection(payload, txn);
    } catch (CommandError e) {
      throw new RefusedException(e.sentence(), e);
    } catch (NoRoomException e) {
      throw new RefusedException("too large for the heap: raise it by KV_JAVA_OPTS=-Xmx", e);
    }
  }

  /// The name in the first line of a library of functions.
  public Bytes libraryName(Bytes code) throws RefusedException {
    try {
      return Library.nameOf(code);
    } catch (CommandError e) {
      throw new RefusedException(e.sentence(), e);
    }
  }

  @Override
  public void close() {
    txn.close();
  }
}
