package io.trivet.server.command.geo;

import java.util.ArrayList;
import java.util.List;

/// A shape at a place, and the cells in which its places are looked for: that of the center and its
/// neighbours, in a grid that is just coarse enough.
///
/// Grid and order are those of Redis, for they decide what an unsorted search answers first.
final class Area {
  /// Half the equator on the map.
  private static final double MAP_METERS = 20037726.37;

  /// Columns east and rows north of the center's cell.
  private static final int[][] AROUND = {
    {0, 0}, {0, 1}, {0, -1}, {1, 0}, {-1, 0}, {1, 1}, {-1, 1}, {1, -1}, {-1, -1}
  };

  private final Position center;
  private final Shape shape;
  private final double north;
  private final double south;
  private final double east;
  private final double west;

  Area(Position center, Shape shape) {
    this.center = center;
    this.shape = shape;
    double rise = degrees(shape.halfHeight() / Position.EARTH_RADIUS_METERS);
    north = center.latitude() + rise;
    south = center.latitude() - rise;
    double poleward = Position.radians(center.latitude() < 0 ? south : north);
    double spread = degrees(shape.halfWidth() / Position.EARTH_RADIUS_METERS / Math.cos(poleward));
    east = center.longitude() + spread;
    west = center.longitude() - spread;
  }

  /// Meters from the center to a position; NaN if that is outside.
  double distance(Position position) {
    return shape.distance(center, position);
  }

  /// Nine cells at most, each once.
  List<Cell> cells() {
    Cell home = Cell.of(center, depth());
    if (home.depth() > 1 && exceedsNeighbours(home)) {
      home = Cell.of(center, home.depth() - 1);
    }
    List<Cell> cells = new ArrayList<>(AROUND.length);
    for (int[] step : AROUND) {
      Cell cell = home.neighbour(step[0], step[1]);
      if ((home.depth() == 1 || !endsWithin(home, step[0], step[1])) && !cells.contains(cell)) {
        cells.add(cell);
      }
    }
    return cells;
  }

  /// Cells are narrower towards the poles, so the grid must be coarser there.
  private int depth() {
    if (shape.reach() == 0) {
      return Cell.FINEST;
    }
    int doublings = 0;
    while (Math.scalb(shape.reach(), doublings) < MAP_METERS) {
      doublings++;
    }
    double latitude = Math.abs(center.latitude());
    return Math.clamp(doublings - (latitude > 80 ? 3 : latitude > 66 ? 2 : 1), 1, Cell.FINEST);
  }

  private boolean exceedsNeighbours(Cell home) {
    return home.neighbour(0, 1).north() < north
        || home.neighbour(0, -1).south() > south
        || home.neighbour(1, 0).east() < east
        || home.neighbour(-1, 0).west() > west;
  }

  /// Whether the area does not leave the cell in one of these directions.
  private boolean endsWithin(Cell home, int columns, int rows) {
    return (rows > 0 && home.north() > north)
        || (rows < 0 && home.south() < south)
        || (columns > 0 && home.east() > east)
        || (columns < 0 && home.west() < west);
  }

  private static double degrees(double radians) {
    return radians / Position.RADIANS_PER_DEGREE;
  }
}
