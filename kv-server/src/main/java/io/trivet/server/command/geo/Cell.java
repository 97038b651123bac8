package io.trivet.server.command.geo;

/// A cell of the grid that cuts the map into 2^`depth` columns and rows.
///
/// Its geohash has the bits of column and row in turn, the column's first. The score of a place is
/// the geohash of its finest cell, so the places in any cell are one range of scores. A place on
/// the map's eastern or northern edge lies in a column or row beyond the last.
record Cell(int depth, long column, long row) {
  /// 52 bits, which a double holds. Persistent: never change.
  static final int FINEST = 26;

  private static final long ROW_BITS = 0x5555555555555555L;
  private static final long COLUMN_BITS = ROW_BITS << 1;

  private static final String BASE_32 = "0123456789bcdefghjkmnpqrstuvwxyz";
  private static final int LETTER_BITS = 5;
  private static final double POLE = 90;

  /// The one that a position lies in.
  static Cell of(Position position, int depth) {
    return of(position, depth, Position.MOST_LATITUDE);
  }

  private static Cell of(Position position, int depth, double mostLatitude) {
    return new Cell(
        depth,
        index(position.longitude(), Position.MOST_LONGITUDE, depth),
        index(position.latitude(), mostLatitude, depth));
  }

  /// The finest cell of a score. One that no GEOADD has made is read as an unsigned number.
  static Cell ofScore(double score) {
    long bits = (long) (score < 0x1p63 ? score : score < 0x1p64 ? score - 0x1p64 : 0);
    return new Cell(FINEST, Long.compress(bits, COLUMN_BITS), Long.compress(bits, ROW_BITS));
  }

  /// The standard geohash of a position, whose map reaches to the poles: ten letters and a zero.
  static String letters(Position position) {
    long bits = of(position, FINEST, POLE).geohash();
    StringBuilder letters = new StringBuilder();
    for (int shift = 2 * FINEST - LETTER_BITS; shift >= 0; shift -= LETTER_BITS) {
      letters.append(BASE_32.charAt((int) (bits >>> shift) & (BASE_32.length() - 1)));
    }
    return letters.append('0').toString();
  }

  /// The lowest score of a place in it.
  long firstScore() {
    return geohash() << (2 * (FINEST - depth));
  }

  /// The score behind those of all places in it.
  long endScore() {
    return (geohash() + 1) << (2 * (FINEST - depth));
  }

  /// The cell so many columns east and rows north; the map wraps around in both directions.
  Cell neighbour(int columns, int rows) {
    return new Cell(depth, moved(column, columns), moved(row, rows));
  }

  Position center() {
    return new Position(
        Math.clamp((west() + east()) / 2, -Position.MOST_LONGITUDE, Position.MOST_LONGITUDE),
        Math.clamp((south() + north()) / 2, -Position.MOST_LATITUDE, Position.MOST_LATITUDE));
  }

  double west() {
    return edge(column, Position.MOST_LONGITUDE);
  }

  double east() {
    return edge(column + 1, Position.MOST_LONGITUDE);
  }

  double south() {
    return edge(row, Position.MOST_LATITUDE);
  }

  double north() {
    return edge(row + 1, Position.MOST_LATITUDE);
  }

  private long geohash() {
    return Long.expand(column, COLUMN_BITS) | Long.expand(row, ROW_BITS);
  }

  private long moved(long index, int distance) {
    return distance == 0 ? index : (index + distance) & ((1L << depth) - 1);
  }

  private double edge(long index, double most) {
    return -most + Math.scalb((double) index, -depth) * (2 * most);
  }

  private static long index(double degrees, double most, int depth) {
    return (long) Math.scalb((degrees + most) / (2 * most), depth);
  }
}
