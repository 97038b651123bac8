package io.trivet.server.backup;

import io.trivet.server.config.DirectiveText;
import io.trivet.server.config.FileText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFile;

/// The selected profile of the AWS `credentials` and `config` files.
///
/// @param files both files, merged; empty if neither exists
/// @param environment the variables that selected them
record AwsProfile(String name, ProfileFile files, Map<String, String> environment) {
  static final String DEFAULT = "default";

  /// The SDK skips a section whose name has any of these.
  private static final Pattern ODD_CHARACTER = Pattern.compile("[^\\w/.%@:+-]");

  private static final Pattern SECTION =
      Pattern.compile("\\[\\s*((?:profile|sso-session|services)\\s+)?([^#;\\]]+?)\\s*].*");

  /// Reads the files that the environment names, or else those in `~/.aws`.
  ///
  /// @throws IOException if a file exists and cannot be read
  static AwsProfile read(Map<String, String> environment) throws IOException {
    return new AwsProfile(
        S3Account.first(environment, "AWS_PROFILE").orElse(DEFAULT),
        ProfileFile.aggregator()
            .addFile(
                parse(
                    text(environment, "AWS_SHARED_CREDENTIALS_FILE", "credentials"),
                    ProfileFile.Type.CREDENTIALS))
            .addFile(
                parse(
                    text(environment, "AWS_CONFIG_FILE", "config"), ProfileFile.Type.CONFIGURATION))
            .build(),
        environment);
  }

  /// The same profile as the files have it now.
  AwsProfile reread() throws IOException {
    return read(environment);
  }

  /// The name of its section in [#files].
  String section() {
    return escaped(name);
  }

  /// The variables may contain secrets.
  @Override
  public String toString() {
    return "the AWS profile '" + name + "'";
  }

  /// Whether either file has a section for the profile.
  boolean exists() {
    return files.profile(section()).isPresent();
  }

  /// The first of these settings that has a value. One nested below `s3 =` is called `s3.NAME`.
  Optional<String> setting(String... names) {
    return S3Account.first(
        files.profile(section()).map(Profile::properties).orElse(Map.of()), names);
  }

  /// The S3 endpoint in the `services` section that the profile names.
  ///
  /// @throws IOException if that section is missing; requests would go to another store
  Optional<String> serviceEndpoint() throws IOException {
    Optional<String> services = setting("services");
    if (services.isEmpty()) {
      return Optional.empty();
    }
    Profile section =
        files
            .getSection("services", escaped(services.get()))
            .orElseThrow(() ->
                new IOException(
                    "%s names the section [services %s], which the AWS config file lacks"
                        .formatted(this, services.get())));
    return S3Account.first(section.properties(), "s3.endpoint_url");
  }

  /// Whether a switch is on, by the variable `AWS_NAME` or else the setting `name`.
  boolean isEnabled(String setting) {
    return S3Account.first(environment, "AWS_" + setting.toUpperCase(Locale.ROOT))
        .or(() -> setting(setting))
        .map(Boolean::parseBoolean)
        .orElse(false);
  }

  private static String text(Map<String, String> environment, String variable, String name)
      throws IOException {
    String path = S3Account.first(environment, variable).orElse("~/.aws/" + name);
    Optional<Path> file =
        path.startsWith("~/")
            ? S3Account.first(environment, "HOME").map(home -> Path.of(home, path.substring(2)))
            : Optional.of(Path.of(path));
    return file.isPresent() && Files.exists(file.get())
        ? DirectiveText.unicode(FileText.read(file.get()))
        : "";
  }

  private static ProfileFile parse(String text, ProfileFile.Type type) {
    return ProfileFile.builder().content(normalized(text)).type(type).build();
  }

  /// The SDK's parser is stricter than the AWS CLI and than released versions of Trivet, which
  /// accept indented lines, upper-case settings and any profile name. Stray lines are dropped.
  private static String normalized(String text) {
    StringBuilder normal = new StringBuilder();
    boolean isInSection = false;
    boolean hasParent = false;
    for (String raw : text.lines().toList()) {
      String line = raw.strip();
      int equals = line.indexOf('=');
      if (line.startsWith("[")) {
        Matcher section = SECTION.matcher(line);
        isInSection = section.matches();
        hasParent = false;
        if (isInSection) {
          normal.append('[').append(Objects.requireNonNullElse(section.group(1), ""));
          normal.append(escaped(section.group(2))).append(']');
        }
      } else if (isInSection && line.matches("[\\w.-]+\\s*=.*")) {
        boolean isNested = hasParent && Character.isWhitespace(raw.charAt(0));
        hasParent = isNested || line.substring(equals + 1).matches("(\\s+[#;].*)?");
        normal.append(isNested ? " " : "");
        normal.append(line.substring(0, equals).toLowerCase(Locale.ROOT));
        normal.append(line.substring(equals));
      }
      normal.append('\n');
    }
    return normal.toString();
  }

  private static String escaped(String name) {
    return ODD_CHARACTER
        .matcher(name)
        .replaceAll(odd -> "%" + Integer.toHexString(odd.group().codePointAt(0)));
  }
}
