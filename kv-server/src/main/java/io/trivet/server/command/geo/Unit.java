package io.trivet.server.command.geo;

import static io.trivet.server.command.Arguments.parsed;

import io.trivet.server.command.ArgumentType;
import io.trivet.server.command.ParsedArg;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.storage.value.Bytes;
import java.math.BigDecimal;

/// A unit of length.
enum Unit {
  M(1),
  KM(1000),
  FT(0.3048),
  MI(1609.34);

  private static final int DECIMALS = 4;
  private static final double DECIMAL_SCALE = 1e4;

  private final double meters;

  Unit(double meters) {
    this.meters = meters;
  }

  /// A word that names one.
  static ParsedArg<Unit> argument() {
    return parsed("unit", ArgumentType.STRING, Unit::named).shownAs("M|KM|FT|MI");
  }

  private static Unit named(Bytes word) {
    for (Unit unit : values()) {
      if (word.length() == unit.name().length() && unit.name().equalsIgnoreCase(word.toString())) {
        return unit;
      }
    }
    throw new CommandError(ErrorText.GEO_UNIT);
  }

  double toMeters(double length) {
    return length * meters;
  }

  double ofMeters(double length) {
    return length / meters;
  }

  /// A distance in this unit, with four decimals.
  Reply reply(double distanceMeters) {
    long scaled = (long) Math.rint(ofMeters(distanceMeters) * DECIMAL_SCALE);
    return Reply.bulk(BigDecimal.valueOf(scaled, DECIMALS).toPlainString());
  }
}
