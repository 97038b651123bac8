package io.trivet.server.command.hyperloglog;

/// The registers of the union of sketches, a byte each, and the cardinality that they tell.
///
/// The estimator is the improved raw one of Otmar Ertl, "New cardinality estimation algorithms for
/// HyperLogLog sketches" (arXiv:1702.01284), algorithm 6.
final class Registers {
  /// 1 / (2 ln 2).
  private static final double ALPHA = 0.7213475204444817;

  private final byte[] ranks = new byte[Observation.REGISTERS];

  int rank(int register) {
    return ranks[register];
  }

  /// The register has this rank at least, 0 to 63.
  void raise(int register, int rank) {
    ranks[register] = (byte) Math.max(ranks[register], rank);
  }

  long estimate() {
    int[] histogram = new int[DenseRegisters.RANK_MASK + 1];
    for (byte rank : ranks) {
      histogram[rank]++;
    }
    double m = ranks.length;
    double sum = m * tau((m - histogram[Observation.MOST_RANK]) / m);
    for (int rank = Observation.MOST_RANK - 1; rank > 0; rank--) {
      sum = (sum + histogram[rank]) / 2;
    }
    return Math.round(ALPHA * m * m / (sum + m * sigma(histogram[0] / m)));
  }

  /// The correction for the share `x` of registers that are empty.
  private static double sigma(double x) {
    if (x == 1) {
      return Double.POSITIVE_INFINITY;
    }
    double sum = x;
    for (double power = x * x, weight = 1; sum + power * weight != sum; power *= power) {
      sum += power * weight;
      weight *= 2;
    }
    return sum;
  }

  /// The correction for the share `1 - x` of registers that are full.
  private static double tau(double x) {
    if (x == 0 || x == 1) {
      return 0;
    }
    double sum = 1 - x;
    for (double root = Math.sqrt(x), weight = 0.5; ; root = Math.sqrt(root), weight /= 2) {
      double next = sum - (1 - root) * (1 - root) * weight;
      if (next == sum) {
        return sum / 3;
      }
      sum = next;
    }
  }
}
