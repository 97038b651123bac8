package io.trivet.cli.node;

import java.time.Duration;
import java.util.List;
import java.util.Locale;

/// Sizes and times for people; `-` for what is not known, which is NaN.
public final class Amounts {
  private static final List<String> UNITS = List.of("B", "KiB", "MiB", "GiB", "TiB");

  private Amounts() {}

  /// In binary units.
  public static String bytes(double bytes) {
    if (Double.isNaN(bytes)) {
      return "-";
    }
    int unit = 0;
    double amount = bytes;
    while (amount >= 1024 && unit < UNITS.size() - 1) {
      amount /= 1024;
      unit++;
    }
    return String.format(
        Locale.ROOT, unit > 0 && amount < 10 ? "%.1f %s" : "%.0f %s", amount, UNITS.get(unit));
  }

  /// In the largest unit of which there are two.
  public static String time(double seconds) {
    if (Double.isNaN(seconds)) {
      return "-";
    }
    if (Double.isInfinite(seconds)) {
      return "very long";
    }
    Duration time = Duration.ofMillis(Math.round(seconds * 1000));
    Duration size = time.abs();
    if (size.toDays() >= 2) {
      return time.toDays() + " days";
    }
    if (size.toHours() >= 2) {
      return time.toHours() + " h";
    }
    if (size.toMinutes() >= 2) {
      return time.toMinutes() + " min";
    }
    return size.toSeconds() >= 2 ? time.toSeconds() + " s" : time.toMillis() + " ms";
  }
}
