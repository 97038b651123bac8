package io.trivet.cli.backup;

import io.trivet.cli.node.AddressOptions;
import io.trivet.cli.node.JsonOption;
import io.trivet.cli.node.LoginOptions;
import io.trivet.cli.node.Printing;
import io.trivet.cli.node.TimeoutOption;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/// `kv backup`: takes a backup; its subcommands look after those that were taken.
@Command(
    name = "backup",
    mixinStandardHelpOptions = true,
    subcommands = {BackupList.class, BackupVerify.class, BackupPrune.class},
    description = {
      "Takes a consistent backup of a running node, group or cluster.",
      "Data that the repository already has is not copied again."
    })
public final class Backup implements Callable<Integer> {
  public static final String PLACE = "Backup repository: a directory, or s3://BUCKET/PREFIX.";

  @Spec private @Nullable CommandSpec spec;

  @Parameters(arity = "0..1", paramLabel = "PLACE", description = PLACE)
  private @Nullable String place;

  @Option(
      names = "--from",
      paramLabel = "HOST:PORT",
      description = "Address or URL of any node of the source (default: 127.0.0.1:6379).")
  private @Nullable String from;

  @Option(
      names = "--max-rate",
      paramLabel = "BYTES",
      defaultValue = "64mb",
      converter = Rate.class,
      description =
          "Bytes per second for all shards together (default: ${DEFAULT-VALUE}). A primary also"
              + " idles four times as long as it works, less at a higher rate. 0 removes both limits.")
  private long bytesPerSecond;

  @Option(
      names = "--no-digests",
      description = "Skip the digests of all keys, which kv backup verify compares with.")
  private boolean isWithoutDigests;

  @Option(
      names = "--full",
      description = "Copy everything again, for example after corruption in the repository.")
  private boolean isFull;

  @Mixin private KeyOption key = new KeyOption();

  @Mixin private AddressOptions server = new AddressOptions();
  @Mixin private TimeoutOption timeout = new TimeoutOption();
  @Mixin private LoginOptions login = new LoginOptions(timeout);
  @Mixin private JsonOption json = new JsonOption();

  /// Bytes, with `kb`, `mb` or `gb` as in a configuration file.
  static final class Rate implements ITypeConverter<Long> {
    private static final Pattern FORM = Pattern.compile("(\\d{1,9})(|kb|mb|gb)");

    @Override
    public Long convert(String text) {
      Matcher rate = FORM.matcher(text.toLowerCase(Locale.ROOT));
      if (!rate.matches()) {
        throw new TypeConversionException("'" + text + "' is not a size, such as 20mb");
      }
      int unit = List.of("", "kb", "mb", "gb").indexOf(rate.group(2));
      long bytes = Long.parseLong(rate.group(1)) << (10 * unit);
      if (bytes > 0 && bytes < 64 << 10) {
        throw new TypeConversionException("'" + text + "' is below 64kb: is its unit missing?");
      }
      return bytes;
    }
  }

  @Override
  public Integer call() throws IOException {
    if (place == null) {
      throw new ParameterException(
          Objects.requireNonNull(spec).commandLine(),
          "missing backup repository: give a directory or s3://BUCKET/PREFIX");
    }
    BackupRun.Result result =
        BackupRun.take(
            server.port(from, login),
            key.open(place),
            new BackupRun.Options(bytesPerSecond, !isWithoutDigests, isFull),
            line -> Printing.progress(spec, line));
    json.print(
        result.summary() + "\n",
        BackupList.json(result.backup()).with("new_bytes", result.newBytes()));
    return ExitCode.OK;
  }
}
