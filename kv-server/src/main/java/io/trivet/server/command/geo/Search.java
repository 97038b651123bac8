package io.trivet.server.command.geo;

import io.trivet.server.reply.ReplySize;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.ScoreBound;
import io.trivet.storage.value.ZSetValue;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds the places of a sorted set that lie in an area.
final class Search {
  /// So many places are looked at between two looks at whether enough are found.
  private static final int SLICE = 256;

  /// That an answer makes of a place at most: itself, distance, score, position.
  private static final int OBJECTS = 8;

  /// By distance from the center.
  enum Order {
    ASC,
    DESC
  }

  /// A place that was found.
  record Place(Bytes member, double score, double distanceMeters) {}

  private final Area area;
  private final @Nullable Order order;
  private final int most;
  private final boolean takesAny;
  private final List<Place> found = new ArrayList<>();
  private final ReplySize size = new ReplySize(OBJECTS);

  /// @param order null: as they are met; a limit needs one, unless it `takesAny`
  /// @param takesAny whether the first `most` that are met will do
  Search(Area area, @Nullable Order order, int most, boolean takesAny) {
    this.area = area;
    this.order = order;
    this.most = most;
    this.takesAny = takesAny;
  }

  /// The places; those at the same distance stay in the order in which they were met.
  ///
  /// @throws CommandError if they are too many for an answer
  List<Place> in(ZSetValue places) {
    for (Cell cell : area.cells()) {
      int from = places.firstRank(ScoreBound.inclusive((double) cell.firstScore()));
      int to = places.endRank(ScoreBound.exclusive((double) cell.endScore()));
      for (; from < to && !hasEnough(); from += SLICE) {
        places.forEach(from, Math.min(to, from + SLICE), this::meet);
        if (found.size() / 2 > most) {
          keepBest(); // memory follows the answer, not the area
        }
      }
    }
    keepBest();
    return found;
  }

  private boolean hasEnough() {
    return takesAny && found.size() == most;
  }

  private void meet(byte[] member, int from, int to, double score) {
    double distance = hasEnough() ? Double.NaN : area.distance(Cell.ofScore(score).center());
    if (!Double.isNaN(distance)) {
      if (found.size() < most) {
        size.add((long) to - from);
      }
      found.add(new Place(Bytes.copyOf(member, from, to), score, distance));
    }
  }

  private void keepBest() {
    if (order != null) {
      Comparator<Place> nearest = Comparator.comparingDouble(Place::distanceMeters);
      found.sort(order == Order.ASC ? nearest : nearest.reversed());
    }
    found.subList(Math.min(most, found.size()), found.size()).clear();
  }
}
