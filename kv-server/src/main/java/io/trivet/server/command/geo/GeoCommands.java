package io.trivet.server.command.geo;

import io.trivet.server.command.CommandSpec;
import java.util.List;

/// The commands on places, in the order of the documentation.
public final class GeoCommands {

  private GeoCommands() {}

  /// All of them.
  public static List<CommandSpec> all() {
    return List.of(
        GeoAdd.SPEC,
        GeoDist.SPEC,
        GeoPos.GEOHASH,
        GeoPos.GEOPOS,
        GeoRadius.GEORADIUS,
        GeoRadius.GEORADIUS_RO,
        GeoRadius.GEORADIUSBYMEMBER,
        GeoRadius.GEORADIUSBYMEMBER_RO,
        GeoSearch.GEOSEARCH,
        GeoSearch.GEOSEARCHSTORE);
  }
}
