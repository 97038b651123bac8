package io.trivet.cli.node;

import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `--timeout` for a subcommand that was released with `--wait` in its place.
public final class WaitOptions {
  @Mixin private TimeoutOption timeout;

  @Option(
      names = "--wait",
      paramLabel = "SECONDS",
      description = "Earlier name of --timeout (default: ${DEFAULT-VALUE}).")
  private int waitSeconds;

  private final int defaultSeconds;

  /// @param defaultSeconds applies if neither flag is given
  public WaitOptions(int defaultSeconds) {
    timeout = new TimeoutOption(defaultSeconds);
    waitSeconds = defaultSeconds;
    this.defaultSeconds = defaultSeconds;
  }

  /// How long to wait.
  public int seconds() {
    return timeout.secondsOr(waitSeconds);
  }

  /// The same for a mode of the subcommand that has another default.
  public int secondsOr(int otherDefault) {
    return timeout.secondsOr(waitSeconds == defaultSeconds ? otherDefault : waitSeconds);
  }

  /// [#seconds] in milliseconds.
  public long ms() {
    return TimeUnit.SECONDS.toMillis(seconds());
  }
}
