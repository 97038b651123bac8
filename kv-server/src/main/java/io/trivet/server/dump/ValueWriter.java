package io.trivet.server.dump;

import io.trivet.server.rdb.RdbType;
import io.trivet.server.rdb.RdbVersion;
import io.trivet.server.rdb.RdbWriter;
import io.trivet.storage.txn.ColdPages;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.CollectionValue;
import io.trivet.storage.value.HashValue;
import io.trivet.storage.value.ListValue;
import io.trivet.storage.value.PagedForm;
import io.trivet.storage.value.SetValue;
import io.trivet.storage.value.StreamValue;
import io.trivet.storage.value.ValueType;
import io.trivet.storage.value.ZSetValue;
import org.jspecify.annotations.Nullable;

/// Makes the payload of a key. Of Redis's layouts it uses the plain ones, a count and the elements:
/// whoever reads them chooses an encoding by their own limits.
public final class ValueWriter {

  /// A page needs at most so many bytes more for an element than a payload does.
  private static final int MOST_CELL_OVERHEAD_BYTES = 40;

  private ValueWriter() {}

  /// The payload of what a key holds, or null if it is absent. That is an access to the key.
  ///
  /// @throws CommandError if it is too large for the heap
  public static @Nullable Bytes dump(Bytes key, KeyspaceTxn txn) {
    return payload(key, txn, false);
  }

  /// The same for a command that cannot move to a worker, and so must load all pages at once.
  public static @Nullable Bytes dumpLoaded(Bytes key, KeyspaceTxn txn) {
    return payload(key, txn, true);
  }

  private static @Nullable Bytes payload(Bytes key, KeyspaceTxn txn, boolean loadsWhole) {
    CollectionValue collection = txn.collection(key);
    if (collection != null) {
      Payload.requireRoom(leastBytes(collection));
      if (loadsWhole || collection instanceof StreamValue) {
        ColdPages.requireWhole(txn, key);
      }
    }
    if (!txn.touch(key)) {
      return null;
    }
    if (collection instanceof HashValue hash && hash.firstExpiryMs() != HashValue.NEVER) {
      return Payload.seal(RdbVersion.FIELD_EXPIRY, out -> TimedHash.write(hash, out));
    }
    if (collection != null) {
      int type =
          collection instanceof StreamValue stream
              ? StreamWriter.type(stream)
              : type(collection.type());
      return Payload.seal(RdbType.version(type), out -> write(collection, type, out));
    }
    txn.raiseMisses(false); // the key has been counted
    int length = txn.stringLength(key);
    Payload.requireRoom(length);
    Bytes string = txn.stringRange(key, 0, length);
    return Payload.seal(out -> {
      out.octet(RdbType.STRING);
      out.string(string);
    });
  }

  /// A lower bound of the payload's size that needs no page, so that nothing is read, and no other
  /// key evicted, for a collection that is far too large.
  static long leastBytes(CollectionValue value) {
    PagedForm form = value.paged();
    if (form == null) {
      return 0;
    }
    long overheadBytes = (long) MOST_CELL_OVERHEAD_BYTES * value.size();
    return Math.max(value.size(), form.pages().tree(0).bytes() - overheadBytes);
  }

  private static void write(CollectionValue value, int type, RdbWriter out) {
    out.octet(type);
    out.length(value instanceof StreamValue stream ? stream.entries().blockCount() : value.size());
    elements(value, out);
  }

  /// The plain layout of a type.
  static int type(ValueType type) {
    return switch (type) {
      case STRING -> RdbType.STRING;
      case LIST -> RdbType.LIST;
      case SET -> RdbType.SET;
      case HASH -> RdbType.HASH;
      case ZSET -> RdbType.ZSET;
      case STREAM -> RdbType.STREAM_COUNTED;
    };
  }

  /// Writes what follows the count.
  static void elements(CollectionValue value, RdbWriter out) {
    switch (value) {
      case ListValue list -> list.forEach(0, list.size(), out::string);
      case SetValue set -> set.forEach(out::string);
      case HashValue hash ->
          hash.forEach((field, fieldFrom, fieldTo, content, from, to) -> {
            out.string(field, fieldFrom, fieldTo);
            out.string(content, from, to);
          });
      case ZSetValue zset ->
          zset.forEachReverse( // Redis builds its skip list fastest from the end
              0,
              zset.size(),
              (member, from, to, score) -> {
                out.string(member, from, to);
                out.int64(Double.doubleToRawLongBits(score));
              });
      case StreamValue stream -> {
        stream.entries().forEachBlock(entries -> StreamWriter.node(entries, out));
        StreamWriter.behindNodes(stream, out);
      }
    }
  }
}
