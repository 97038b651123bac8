package io.trivet.server.config;

/// The versions of other servers that Trivet reports.
public final class CompatibleVersions {
  /// The version of Redis whose commands are served; clients choose features by it.
  public static final String REDIS = "7.4.0";

  /// The version of Valkey whose Lua API scripts get.
  public static final String VALKEY = "9.1.0";

  private CompatibleVersions() {}
}
