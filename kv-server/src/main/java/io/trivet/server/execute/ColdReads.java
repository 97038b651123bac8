package io.trivet.server.execute;

import io.trivet.storage.cold.Residence;
import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.memory.PinnedData;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// What one command has had read from disk so far. It stays in memory until the command has run, so
/// that keys do not push each other out, read after read.
///
/// Threads: one at a time.
public final class ColdReads {

  /// A key that was read may be missed once more by chance, but not this often before [#end].
  private static final int MOST_RETURNS = 16;

  /// A command on single elements misses once for each level of the trees that it descends. One
  /// that misses pages more often is a walk, or a transaction, which each miss makes start again.
  private static final int MOST_PAGE_MISSES = 16;

  /// A walk may pin so many bytes, or a few large elements.
  private static final long MOST_PASSING_BYTES = 2 << 20;

  private static final int FEW_READS = 8;
  private static final int FEW_PAGES = 8;
  private static final int MANY_PAGES = 256;

  private final Residence residence;
  private final Set<ColdKey> reads = new HashSet<>();
  private int returns;
  private int pageMisses;
  private long pages;
  private long passingBytes;

  public ColdReads(Residence residence) {
    this.residence = residence;
  }

  /// Keys that were missed are about to be read.
  ///
  /// @return false if it is no use: they have been read again and again
  public boolean add(ColdMissException miss) {
    List<ColdKey> missed = miss.keys().stream().map(ColdKey::timeless).toList();
    boolean isNew = Collections.disjoint(reads, missed);
    if (isNew && miss.beginsStep()) {
      end();
      pageMisses = 0;
      pages = 0;
      passingBytes = 0;
    }
    long missedPages = missed.stream().mapToLong(key -> key.blocks().size()).sum();
    pageMisses += missedPages > 0 ? 1 : 0;
    pages += missedPages;
    passingBytes += miss.passingBytes();
    for (ColdKey read : missed) {
      if (reads.add(read)) {
        residence.keep(read);
      }
    }
    return isNew || ++returns < MOST_RETURNS;
  }

  /// How many of the misses were of pages.
  public int pageMisses() {
    return pageMisses;
  }

  /// Whether the pages that it keeps may be what fills memory.
  public boolean keepsManyPages() {
    return pages > MANY_PAGES && !reads.isEmpty();
  }

  /// Whether it keeps whole values, which may be large strings.
  public boolean keepsValues() {
    return reads.stream().anyMatch(key -> key.withValue() && key.blocks().isEmpty());
  }

  /// Whether what it keeps may be what fills memory. A read of metadata also loads a value that is
  /// not large, so several keys count even without [#keepsValues].
  public PinnedData pinned() {
    if (reads.size() > FEW_READS || keepsManyPages()) {
      return PinnedData.MUCH;
    }
    return reads.size() > 1 || keepsValues() ? PinnedData.LITTLE : PinnedData.NONE;
  }

  /// Whether the command had better read its pages itself, in a lasting transaction.
  ///
  /// @param patience the factor by which the usual limits are raised
  public boolean isLong(int patience) {
    return pageMisses > patience * MOST_PAGE_MISSES
        || (pages > FEW_PAGES && passingBytes > patience * MOST_PASSING_BYTES);
  }

  /// The command has run, or will not, or reads for itself: what was read may leave memory.
  public void end() {
    reads.forEach(residence::release);
    reads.clear();
    returns = 0;
  }
}
