package io.trivet.server.crossshard.host;

import io.trivet.server.crossshard.protocol.ShardLog;
import io.trivet.server.crossshard.protocol.TransactionFrame;
import io.trivet.server.link.LinkRecord;
import io.trivet.server.link.MirrorFields;
import io.trivet.storage.cold.Residence;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.member.Storage;
import io.trivet.storage.store.StoreException;
import io.trivet.storage.txn.LinkRecords;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.txn.TransactionRecords;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongConsumer;

/// A primary's WAL and its [TransactionRecords], during one epoch.
///
/// Threads: the shard's, except for [#readRecords].
final class StoredShardLog implements ShardLog, EpochLog {
  private final FrameAppender appender;
  private final CommitWaits waits;
  private List<Bytes> records;

  /// @param records from [#readRecords]
  StoredShardLog(List<Bytes> records, FrameAppender appender, CommitWaits waits) {
    this.records = records;
    this.appender = appender;
    this.waits = waits;
  }

  /// Reads all records while nothing changes them. May wait for the disk and for memory.
  static List<Bytes> readRecords(Storage storage) throws IOException {
    try (OwnedTxn txn = OwnedTxn.unlogged(storage.keyspace())) {
      List<Bytes> records = new ArrayList<>();
      for (TransactionRecords kind :
          List.of(new TransactionRecords(txn), TransactionRecords.ofProgress(txn))) {
        txn.begin(0, 0);
        for (Bytes id : kind.ids()) {
          records.add(readPinned(storage, txn, kind, id));
        }
      }
      return records;
    } catch (UncheckedIOException e) {
      throw Objects.requireNonNull(e.getCause());
    }
  }

  /// The same for the records of the links.
  static List<LinkRecord> readLinks(Storage storage) throws IOException {
    try (OwnedTxn txn = OwnedTxn.unlogged(storage.keyspace())) {
      TransactionRecords stored = LinkRecords.in(txn);
      List<LinkRecord> links = new ArrayList<>();
      txn.begin(0, 0);
      for (Bytes id : stored.ids()) {
        if (LinkRecords.isLink(id)) {
          links.add(MirrorFields.decode(readPinned(storage, txn, stored, id), LinkRecord::read));
        }
      }
      return links;
    } catch (UncheckedIOException e) {
      throw Objects.requireNonNull(e.getCause());
    }
  }

  /// A record that is larger than the free memory could otherwise be evicted after every load.
  private static Bytes readPinned(Storage storage, OwnedTxn txn, TransactionRecords kind, Bytes id)
      throws StoreException {
    Residence residence = new Residence(storage.keyspace());
    residence.keep(kind.key(id));
    try {
      return read(storage, txn, kind, id);
    } finally {
      residence.release(kind.key(id));
    }
  }

  private static Bytes read(Storage storage, OwnedTxn txn, TransactionRecords kind, Bytes id)
      throws StoreException {
    while (true) {
      ColdMissException miss;
      txn.begin(0, 0);
      txn.inspect();
      txn.lock(kind.slot());
      try {
        return Objects.requireNonNull(kind.get(id), "a listed record");
      } catch (ColdMissException e) {
        miss = e;
      } finally {
        txn.commit();
        txn.unlock();
      }
      storage.coldReader().loadNow(miss.keys());
    }
  }

  @Override
  public List<Bytes> records() {
    List<Bytes> read = records;
    records = List.of(); // they may be large
    return read;
  }

  @Override
  public void append(TransactionFrame frame, LongConsumer appended) {
    appender.append(frame, appended);
  }

  @Override
  public void append(FrameWork work, LongConsumer appended) {
    appender.append(work, appended);
  }

  @Override
  public void whenDurable(long sequence, Runnable action) {
    waits.whenDurable(sequence, action);
  }

  @Override
  public void whenConfirmed(long sequence, Runnable action) {
    waits.whenConfirmed(sequence, action);
  }
}
