package io.trivet.server.failover;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.trivet.server.crossshard.protocol.MalformedTransactionException;
import io.trivet.server.crossshard.protocol.RecordCodec;
import io.trivet.server.crossshard.protocol.TransactionRecord;
import io.trivet.server.view.ServingState;
import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.log.LogFailedException;
import io.trivet.storage.member.Storage;
import io.trivet.storage.reservation.ReservedException;
import io.trivet.storage.store.CorruptStoreException;
import io.trivet.storage.txn.ColdPages;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.txn.HashEditor;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.txn.SetEditor;
import io.trivet.storage.txn.StreamEditor;
import io.trivet.storage.txn.TransactionRecords;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.ListValue;
import io.trivet.storage.value.StreamChange;
import io.trivet.storage.value.StreamModel;
import io.trivet.storage.value.ValueType;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// Direct access to the keyspace of a simulated member: for the observer, and for background writes
/// of the effects that the clients' lists do not produce.
final class SimKeyspace {
  /// A key in the slot of the libraries.
  private static final Bytes LIBRARY = Bytes.utf8("libraries");

  private static final int ROOM_BYTES = 4096;

  private final SimServer server;
  private final Storage storage;
  private final OwnedTxn txn;

  SimKeyspace(SimServer server) {
    this.server = server;
    this.storage = server.storage();
    this.txn = storage.transaction();
  }

  void close() {
    txn.close();
  }

  /// Makes a random change, if a command could write now. On an event loop.
  void changeAside() {
    if (server.access().serving() instanceof ServingState.Serving
        && !server.isPaused()
        && storage.log().hasRoom(ROOM_BYTES)) {
      try {
        changeAside(server.group().world.random.split());
        storage.log().endBatch();
      } catch (ReservedException _) {
        txn.commit(); // a real client would wait
        txn.unlock();
      } catch (CorruptStoreException | LogFailedException _) {
        // The storage has reported it to the member.
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  /// Whether its data still covers the slot of a key.
  boolean has(Bytes key) {
    return storage.keyspace().droppedSlots().kept().contains(Slot.of(key.array()));
  }

  /// Appends as a read does that meets an expired key, unless reads are held. On the event loop.
  void appendAsRead() {
    appendAsRead("text");
  }

  /// The same with a value of less than 4 KiB.
  void appendAsRead(String value) {
    if (!server.holdsReads() && server.isServing() && storage.log().hasRoom(ROOM_BYTES)) {
      try {
        with(1, aside(0), false, () -> txn.putString(aside(0), Bytes.utf8(value)));
        txn.unlock();
        storage.log().endBatch();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  /// The elements of a list, as this copy has them. For the observer.
  List<String> look(Bytes key) throws IOException {
    List<String> elements = new ArrayList<>();
    with(0, key, true, () -> read(txn.view(CollectionType.LIST, key), elements));
    txn.unlock();
    return elements;
  }

  /// The prepare records of transactions across shards.
  List<TransactionRecord.Prepare> prepareRecords() throws IOException {
    TransactionRecords records = new TransactionRecords(txn);
    while (true) {
      txn.begin(0, 0);
      List<Bytes> ids = records.ids();
      List<TransactionRecord.Prepare> prepares = new ArrayList<>();
      List<ColdKey> missing;
      try {
        txn.lock(TransactionRecords.SLOT);
        for (Bytes id : ids) {
          Bytes stored = records.get(id);
          if (stored != null
              && RecordCodec.decode(stored) instanceof TransactionRecord.Prepare record) {
            prepares.add(record);
          }
        }
        return prepares;
      } catch (ColdMissException e) {
        txn.breakOff(e);
        missing = e.keys();
      } catch (MalformedTransactionException e) {
        throw new AssertionError(e);
      } finally {
        txn.commit();
        txn.unlock();
      }
      storage.coldReader().loadNow(missing);
    }
  }

  /// Changes what no client asks for: strings, sets, streams, fields that expire, libraries, and
  /// which database has which.
  private void changeAside(SplittableRandom random) throws IOException {
    int database = 1 + random.nextInt(SimulatedGroup.DATABASES - 1);
    Bytes key = aside(random.nextInt(SimulatedGroup.KEYS));
    if (!has(key)) {
      return;
    }
    switch (random.nextInt(server.group().hasAllTypes() ? 32 : 16)) {
      case 0 -> rearrange(() -> txn.databases().flush(database));
      case 1 -> rearrange(() -> txn.databases().swap(1, 2));
      case 2, 3 -> with(database, key, false, () -> txn.remove(key));
      case 4, 5, 6 -> with(database, key, false, () -> addMembers(key, random));
      case 16, 17, 18, 19, 20, 21, 22, 23 ->
          with(database, key, false, () -> changeStream(key, random));
      case 24, 25, 26, 27, 28 -> with(database, key, false, () -> addField(key, random));
      case 29, 30, 31 -> {
        if (has(LIBRARY)) {
          with(0, LIBRARY, false, () -> putLibrary(random));
        }
      }
      default -> {
        Bytes value = Bytes.utf8("text".repeat(random.nextInt(1 << random.nextInt(9))));
        with(database, key, false, () -> txn.putString(key, value));
      }
    }
    txn.unlock();
  }

  /// A key of the databases that no client asks for.
  static Bytes aside(int index) {
    return Bytes.utf8("aside:" + index);
  }

  private void addMembers(Bytes key, SplittableRandom random) {
    if (txn.type(key) != ValueType.SET) {
      txn.remove(key);
    }
    SetEditor set = txn.edit(CollectionType.SET, key);
    for (int i = random.nextInt(30); i >= 0; i--) {
      set.add(Bytes.utf8("member" + random.nextInt(1000)));
    }
  }

  private void changeStream(Bytes key, SplittableRandom random) {
    ColdPages.requireWhole(txn, key);
    if (txn.type(key) != ValueType.STREAM) {
      txn.remove(key);
    }
    StreamEditor editor = txn.edit(CollectionType.STREAM, key);
    StreamModel stream = editor.exists() ? StreamModel.of(editor.value()) : StreamModel.empty();
    for (int i = random.nextInt(12); i >= 0; i--) {
      StreamChange change = stream.randomChange(random, () -> key);
      editor.apply(change);
      stream = stream.after(change);
    }
  }

  /// With a time that no clock reaches, for those of two machines differ.
  private void addField(Bytes key, SplittableRandom random) {
    if (txn.type(key) != ValueType.HASH) {
      txn.remove(key);
    }
    HashEditor hash = txn.edit(CollectionType.HASH, key);
    Bytes field = Bytes.utf8("field" + random.nextInt(4));
    hash.put(field, key);
    hash.expireAt(field, 4_000_000_000_000L + random.nextInt(1000));
  }

  private void putLibrary(SplittableRandom random) {
    txn.random().seed(random.nextLong()); // for the stamp
    txn.libraries().put(aside(random.nextInt(2)), Bytes.utf8("return " + random.nextInt(1000)));
  }

  private void rearrange(Runnable work) {
    if (!server.group().world.chance(25)) {
      return; // it visits all slots on every copy, which would dominate the running time
    }
    txn.begin(0, server.machine().wallMs());
    txn.lockAll();
    if (storage.keyspace().reservations().isEmpty()) { // a real client would wait
      work.run();
    }
    txn.commit();
  }

  /// Works on a key in a transaction, whose slot stays locked.
  private void with(int database, Bytes key, boolean isReadOnly, Runnable work) throws IOException {
    while (true) {
      txn.begin(database, server.machine().wallMs());
      txn.lock(Slot.of(key.array()));
      try {
        if (isReadOnly) {
          txn.readOnly();
        }
        txn.requireResident(key);
        work.run();
        txn.commit();
        return;
      } catch (ColdMissException e) {
        txn.commit();
        txn.unlock();
        storage.coldReader().loadNow(e.keys());
      }
    }
  }

  private static void read(@Nullable ListValue list, List<String> elements) {
    if (list != null) {
      list.forEach(
          0,
          list.size(),
          (array, from, to) -> elements.add(new String(array, from, to - from, US_ASCII)));
    }
  }
}
