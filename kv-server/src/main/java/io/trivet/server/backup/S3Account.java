package io.trivet.server.backup;

import io.trivet.server.config.DirectiveText;
import io.trivet.server.config.FileText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// With whom S3 is spoken, and as who, from the variables and files that the AWS tools read.
/// Nothing is asked of the network for it: no metadata service, no token service.
///
/// @param endpoint of a store that is not Amazon's; empty for Amazon's
/// @param sessionToken empty if there is none
/// @param caBundle the file of the authorities that are believed; empty for those of the JDK
record S3Account(
    String endpoint,
    String region,
    String accessKey,
    String secretKey,
    String sessionToken,
    String caBundle) {

  /// Variables come before files.
  ///
  /// @throws IOException if there are no credentials, or the endpoint is no URL
  static S3Account of(Map<String, String> environment) throws IOException {
    String profile = first(environment, "AWS_PROFILE").orElse("default");
    String section = profile.equals("default") ? profile : "profile " + profile;
    Map<String, String> files = read(environment, "AWS_CONFIG_FILE", "config", section);
    files.putAll(read(environment, "AWS_SHARED_CREDENTIALS_FILE", "credentials", profile));
    boolean isInVariables = first(environment, "AWS_ACCESS_KEY_ID").isPresent();
    UnaryOperator<String> credential =
        name ->
            isInVariables
                ? first(environment, name.toUpperCase(Locale.ROOT)).orElse("")
                : files.getOrDefault(name, "");
    S3Account account =
        new S3Account(
            first(environment, "AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL")
                .or(() -> first(files, "s3.endpoint_url", "endpoint_url"))
                .orElse(""),
            first(environment, "AWS_REGION", "AWS_DEFAULT_REGION")
                .or(() -> first(files, "region"))
                .orElse("us-east-1"),
            credential.apply("aws_access_key_id"),
            credential.apply("aws_secret_access_key"),
            credential.apply("aws_session_token"),
            first(environment, "AWS_CA_BUNDLE").or(() -> first(files, "ca_bundle")).orElse(""));
    account.check(profile);
    return account;
  }

  /// Where the objects of a bucket are. Amazon's certificates cover no name with a dot.
  String url(String bucket) {
    if (!endpoint.isEmpty()) {
      // The port would be signed, but the JDK leaves a default one out of the Host that it sends.
      String base =
          endpoint.replaceFirst("^(?:(https://[^/]+):443|(http://[^/]+):80)(?=/|$)", "$1$2");
      return base.replaceFirst("/*$", "/") + bucket + "/";
    }
    return bucket.contains(".")
        ? "https://s3.%s.amazonaws.com/%s/".formatted(region, bucket)
        : "https://%s.s3.%s.amazonaws.com/".formatted(bucket, region);
  }

  /// The secrets are for nobody's eyes.
  @Override
  public String toString() {
    return "an account in " + region;
  }

  private void check(String profile) throws IOException {
    if (accessKey.isEmpty() || secretKey.isEmpty()) {
      throw new IOException(
          "no credentials for S3: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or give the"
              + " profile '%s' its keys in ~/.aws/credentials".formatted(profile));
    }
    if (!endpoint.isEmpty() && !endpoint.matches("https?://[^\\s/@]+(/\\S*)?")) {
      throw new IOException("the endpoint of S3 must read http://HOST:PORT or https://HOST");
    }
    if (!region.matches("[A-Za-z0-9_-]+")) {
      throw new IOException("'" + region + "' is no region of S3");
    }
  }

  private static Optional<String> first(Map<String, String> values, String... names) {
    return Stream.of(names)
        .map(name -> values.getOrDefault(name, "").strip())
        .filter(value -> !value.isEmpty())
        .findFirst();
  }

  /// The settings of one section of a file; none if there is no such file.
  private static Map<String, String> read(
      Map<String, String> environment, String variable, String name, String section)
      throws IOException {
    Optional<Path> file =
        first(environment, variable)
            .map(Path::of)
            .or(() -> first(environment, "HOME").map(home -> Path.of(home, ".aws", name)));
    if (file.isEmpty() || !Files.exists(file.get())) {
      return new HashMap<>();
    }
    return settings(DirectiveText.unicode(FileText.read(file.get())), section);
  }

  /// What is indented below `s3 =` is called `s3.NAME`.
  private static Map<String, String> settings(String text, String section) {
    Map<String, String> settings = new HashMap<>();
    boolean isWanted = false;
    String parent = "";
    for (String line : text.lines().toList()) {
      String[] sides = line.split("=", 2);
      String name = sides[0].strip().toLowerCase(Locale.ROOT);
      if (name.startsWith("[")) {
        isWanted = line.strip().startsWith("[" + section + "]");
        parent = "";
      } else if (isWanted && sides.length == 2 && !name.matches("[#;].*")) {
        boolean isBelow = !parent.isEmpty() && Character.isWhitespace(line.charAt(0));
        settings.put(isBelow ? parent + "." + name : name, sides[1].strip());
        parent = isBelow ? parent : sides[1].isBlank() ? name : "";
      }
    }
    return settings;
  }
}
