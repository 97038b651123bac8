package io.trivet.cli.node;

import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/// `--timeout`, the one flag that limits how long a subcommand waits.
///
/// A subcommand that waits for an event, such as a failover, uses it for that wait. Any other
/// passes it to [LoginOptions], which applies it to every connect and reply.
public final class TimeoutOption {
  private static final int PER_REQUEST = -1;
  private static final int UNLIMITED = Integer.MAX_VALUE;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      converter = Reader.class,
      description = "How long to wait before giving up, as 90 or 5m (default: ${DEFAULT-VALUE}).")
  private Limit limit;

  /// For a subcommand whose requests each have their own default.
  public TimeoutOption() {
    this(PER_REQUEST);
  }

  /// For a subcommand that waits for an event.
  public TimeoutOption(int defaultSeconds) {
    limit = new Limit(defaultSeconds, false);
  }

  /// For a subcommand that waits for an event which may take hours.
  public static TimeoutOption unlimited() {
    return new TimeoutOption(UNLIMITED);
  }

  /// The value of the flag. The help shows its text as the default.
  record Limit(int seconds, boolean isGiven) {
    @Override
    public String toString() {
      return switch (seconds) {
        case PER_REQUEST -> "depends on the request";
        case UNLIMITED -> "no limit";
        default -> Integer.toString(seconds);
      };
    }
  }

  /// Reads whole seconds, minutes or hours, up to what an int holds in milliseconds.
  static final class Reader implements ITypeConverter<Limit> {
    private static final Pattern FORM = Pattern.compile("(\\d{1,9})([smh]?)");
    private static final long MAX_SECONDS = TimeUnit.DAYS.toSeconds(24);

    @Override
    public Limit convert(String text) {
      Matcher form = FORM.matcher(text);
      if (!form.matches()) {
        throw new TypeConversionException("'" + text + "' is not a time such as 90, 90s or 5m");
      }
      TimeUnit unit =
          switch (form.group(2)) {
            case "h" -> TimeUnit.HOURS;
            case "m" -> TimeUnit.MINUTES;
            default -> TimeUnit.SECONDS;
          };
      return new Limit(
          (int) Math.min(MAX_SECONDS, unit.toSeconds(Long.parseLong(form.group(1)))), true);
    }
  }

  /// Reads a time as the flag takes it.
  ///
  /// @throws IllegalArgumentException if the text is not a time
  public static int parseSeconds(String text) {
    try {
      return new Reader().convert(text).seconds();
    } catch (TypeConversionException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  /// The given value, or else the default.
  public int seconds() {
    return limit.seconds();
  }

  /// The given value, or else that of the flag's earlier name.
  public int secondsOr(int earlierSeconds) {
    return limit.isGiven() ? limit.seconds() : earlierSeconds;
  }

  /// The given value for [Login#timeoutMs]; 0 if there is none.
  int requestMs() {
    return (int) TimeUnit.SECONDS.toMillis(secondsOr(0));
  }
}
