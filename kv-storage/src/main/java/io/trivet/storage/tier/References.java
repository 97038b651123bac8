package io.trivet.storage.tier;

import io.trivet.storage.gc.Holder;
import io.trivet.storage.gc.Holdings;
import io.trivet.storage.gc.PackSet;
import io.trivet.storage.gc.ReferenceList;
import io.trivet.storage.pack.PackId;
import java.io.IOException;
import java.util.Collections;
import java.util.List;

/// Keeps a copy's reference list ahead of its packs (O3, O4).
///
/// Threads: the copy's tiering thread; [#list] and [#lost] any.
final class References {
  private final Tier tier;
  private final TieredCopy copy;
  private final Holder holder;

  /// The names from other copies' series that it may use.
  private PackSet borrowed = new PackSet();

  private long series;
  private long nextSeries;
  private int nextNumber;
  private boolean hasUnusedNames;
  private volatile String list = "";
  private volatile String lostList = "";
  private volatile boolean wasUnlisted;

  References(Tier tier, TieredCopy copy) throws IOException {
    this.tier = tier;
    this.copy = copy;
    this.holder = tier.holder(copy.directory());
  }

  String holder() {
    return holder.id();
  }

  /// The newest list; empty before the first of this run.
  String list() {
    return list;
  }

  /// A list of this copy is deleted or superseded, which matters if it is still the newest.
  void lost(String name) {
    lostList = name;
  }

  /// Whether a list is that of another copy of the shard.
  boolean isOfSibling(ReferenceList other) {
    return other.holdings().shard() == copy.shard()
        && other.holdings().series() != 0
        && !other.holder().equals(holder());
  }

  /// Whether it started with packs but without a list, as from an old disk snapshot.
  boolean wasUnlisted() {
    return wasUnlisted;
  }

  /// The lists that it has not superseded.
  List<String> lists() {
    return holder.lists();
  }

  /// Publishes a list if one is due.
  void update() throws IOException {
    if (list.isEmpty() && !copy.rows().catalog().packs().isEmpty()) {
      wasUnlisted |= Collections.disjoint(holder.lists(), tier.client().list(ReferenceList.FOLDER));
    }
    if (list.equals(lostList)) {
      borrowed = new PackSet();
      startSeries();
      tier.requestRound();
    } else if ((hasUnusedNames || holder.lists().size() > 1) && !copy.rows().isPinned()) {
      publish(series, nextNumber);
    }
  }

  /// Packs have left the catalog, or were never added.
  void released() {
    borrowed = new PackSet();
    hasUnusedNames = true;
  }

  boolean hasBorrowed() {
    return borrowed.size() > 0;
  }

  /// Whether the next name needs a new list, which omits the used names that the catalog lacks.
  boolean isSeriesFull() {
    return nextNumber == PackId.PER_SERIES;
  }

  /// Takes a reserved name. Its pack must be in the catalog, or abandoned, before the next list.
  PackId nameFor(byte[] content, boolean isShareable) throws IOException {
    if (isSeriesFull()) {
      startSeries();
    }
    nextNumber += 2;
    return PackId.of(series, nextNumber - (isShareable ? 2 : 1), content);
  }

  /// Lets the copy use a pack that another holder's list names.
  void borrow(PackId pack, ReferenceList source) throws IOException {
    if (!borrowed.contains(pack)) {
      PackSet wanted = source.holdings().all().only(pack.series()).addAll(borrowed);
      published(holder.acquire(holdings(series, nextNumber, wanted), source.name()));
      borrowed = wanted;
    }
  }

  private void startSeries() throws IOException {
    nextSeries = nextSeries == series ? tier.random().nextLong(1, Long.MAX_VALUE) : nextSeries;
    publish(nextSeries, 0);
    series = nextSeries;
    nextNumber = 0;
  }

  private void publish(long ownSeries, int firstFree) throws IOException {
    published(
        holder.publish(
            holdings(ownSeries, firstFree, borrowed),
            copy.rows().isPinned() ? List.of() : holder.lists()));
    hasUnusedNames = false;
  }

  private void published(String name) {
    copy.rows().published(name);
    list = name;
  }

  private Holdings holdings(long ownSeries, int firstFree, PackSet others) {
    return new Holdings(
        tier.node(),
        copy.shard(),
        ownSeries,
        PackSet.of(copy.rows().catalog().packs().keySet()),
        new PackSet().addFrom(ownSeries, firstFree).addAll(others));
  }
}
