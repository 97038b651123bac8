package io.trivet.server.script;

import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.storage.txn.Libraries;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What the stored [Libraries] come to when their code has run. The keyspace has the truth: after a
/// restart, on a standby, and when a transaction was taken back, this follows at the next use.
///
/// Threads: any, under the lock of the libraries' slot; [#lastSeen] without.
public final class Functions {
  private static final Logger LOG = LoggerFactory.getLogger(Functions.class);

  /// Of all texts together: each change writes them all, and they are on the heap.
  private static final long MOST_BYTES = Math.min(64L << 20, Runtime.getRuntime().maxMemory() / 32);

  private volatile Catalog catalog = Catalog.EMPTY;
  private long stamp = Libraries.NONE;

  Functions() {}

  /// The functions that are stored now.
  ///
  /// @param loader for the libraries that are new to this process
  public Catalog current(Libraries stored, Library.Loader loader) {
    long now = stored.stamp();
    if (now != stamp) {
      List<Library> all = new ArrayList<>();
      stored.all().forEach((name, text) -> all.add(library(name, text, loader)));
      catalog = new Catalog(all);
      stamp = now;
    }
    return catalog;
  }

  /// One that has run elsewhere and fails here has no functions, and can be replaced or deleted.
  private Library library(Bytes name, Bytes text, Library.Loader loader) {
    Library known = catalog.library(name);
    if (known != null && known.text().equals(text)) {
      return known;
    }
    try {
      return Library.of(text, loader);
    } catch (CommandError e) {
      LOG.error("stored library does not load library={} reason={}", name, e.text());
      return new Library(name, text, List.of());
    }
  }

  /// Makes these the functions, as a part of the transaction.
  ///
  /// @throws CommandError if they are too large
  public void store(Libraries stored, Catalog next) {
    if (next.bytes() > MOST_BYTES && next.bytes() > catalog.bytes()) {
      throw new CommandError(ErrorText.LIBRARIES_TOO_LARGE, MOST_BYTES);
    }
    Map<Bytes, Bytes> texts = new TreeMap<>();
    next.libraries().forEach(library -> texts.put(library.name(), library.text()));
    stored.replaceAll(texts);
    catalog = next;
    stamp = stored.stamp();
  }

  /// The functions as they were at their last use. [#store] replaces them before its commit.
  public Catalog lastSeen() {
    return catalog;
  }
}
