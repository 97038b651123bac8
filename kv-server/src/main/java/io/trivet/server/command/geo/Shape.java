package io.trivet.server.command.geo;

/// The form and size of what is searched around a center, in the client's unit.
sealed interface Shape {

  Unit unit();

  /// Meters from the center to the eastern end.
  double halfWidth();

  /// Meters from the center to the northern end.
  double halfHeight();

  /// Meters from the center to the farthest point.
  double reach();

  /// Meters from the center to a position; NaN if that is outside.
  double distance(Position center, Position position);

  /// All within a distance.
  record Circle(double radius, Unit unit) implements Shape {
    @Override
    public double halfWidth() {
      return reach();
    }

    @Override
    public double halfHeight() {
      return reach();
    }

    @Override
    public double reach() {
      return unit.toMeters(radius);
    }

    @Override
    public double distance(Position center, Position position) {
      double distance = center.metersTo(position);
      return distance > reach() ? Double.NaN : distance;
    }
  }

  /// A box whose width is measured at the latitude of each position.
  record Box(double width, double height, Unit unit) implements Shape {
    @Override
    public double halfWidth() {
      return unit.toMeters(width / 2);
    }

    @Override
    public double halfHeight() {
      return unit.toMeters(height / 2);
    }

    @Override
    public double reach() {
      return unit.toMeters(Math.sqrt(width * width + height * height) / 2);
    }

    @Override
    public double distance(Position center, Position position) {
      boolean isOutside =
          position.metersToLatitude(center.latitude()) > halfHeight()
              || position.metersTo(new Position(center.longitude(), position.latitude()))
                  > halfWidth();
      return isOutside ? Double.NaN : center.metersTo(position);
    }
  }
}
