package io.trivet.server.backup;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.regions.EndpointTag;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.ServiceEndpointKey;
import software.amazon.awssdk.regions.ServiceMetadata;
import software.amazon.awssdk.regions.ServiceMetadataAdvancedOption;

/// How S3 is reached, from the variables and files that the AWS tools read. Reading it opens no
/// connection; [S3Credentials] finds the credentials at the first request.
///
/// @param endpoint of a store that is not Amazon's; empty for Amazon's
/// @param caBundle the file of trusted CAs; empty for those of the JDK
record S3Account(
    String endpoint, String region, String caBundle, ProxyRules proxies, AwsProfile profile) {

  /// Variables come before files.
  ///
  /// @throws IOException if a setting is invalid
  static S3Account of(Map<String, String> environment) throws IOException {
    AwsProfile profile = AwsProfile.read(environment);
    requireIntendedIdentity(environment, profile);
    S3Account account =
        new S3Account(
            configuredEndpoint(environment, profile),
            first(environment, "AWS_REGION", "AWS_DEFAULT_REGION")
                .or(() -> profile.setting("region"))
                .orElse("us-east-1"),
            first(environment, "AWS_CA_BUNDLE").or(() -> profile.setting("ca_bundle")).orElse(""),
            ProxyRules.of(environment),
            profile);
    account.check();
    return account;
  }

  /// In the SDK's order. Its own lookup would take an empty variable for an endpoint.
  private static String configuredEndpoint(Map<String, String> environment, AwsProfile profile)
      throws IOException {
    if (profile.isEnabled("ignore_configured_endpoint_urls")) {
      return "";
    }
    Optional<String> variable = first(environment, "AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL");
    return variable.isPresent()
        ? variable.get()
        : profile
            .serviceEndpoint()
            .or(() -> profile.setting("s3.endpoint_url", "endpoint_url"))
            .orElse("");
  }

  /// Where the objects of a bucket are. Amazon's certificates cover no name with a dot.
  String url(String bucket) throws IOException {
    if (!endpoint.isEmpty()) {
      // The port would be signed, but the JDK leaves a default one out of the Host that it sends.
      String base =
          endpoint.replaceFirst("^(?:(https://[^/]+):443|(http://[^/]+):80)(?=/|$)", "$1$2");
      return base.replaceFirst("/*$", "/") + bucket + "/";
    }
    String host = amazonHost();
    return bucket.contains(".")
        ? "https://%s/%s/".formatted(host, bucket)
        : "https://%s.%s/".formatted(bucket, host);
  }

  /// From the SDK's tables of partitions and regions, without a request.
  private String amazonHost() throws IOException {
    List<EndpointTag> variant = new ArrayList<>();
    if (profile.isEnabled("use_fips_endpoint")) {
      variant.add(EndpointTag.FIPS);
    }
    if (profile.isEnabled("use_dualstack_endpoint")) {
      variant.add(EndpointTag.DUALSTACK);
    }
    try {
      return ServiceMetadata.of("s3")
          .reconfigure(settings ->
              settings
                  .profileFile(profile::files)
                  .profileName(profile.section())
                  .putAdvancedOption(
                      ServiceMetadataAdvancedOption.DEFAULT_S3_US_EAST_1_REGIONAL_ENDPOINT,
                      "regional"))
          .endpointFor(ServiceEndpointKey.builder().region(Region.of(region)).tags(variant).build())
          .toString();
    } catch (SdkException | IllegalArgumentException e) {
      throw new IOException(
          "S3 has no such endpoint in the region '%s': %s".formatted(region, e.getMessage()), e);
    }
  }

  /// The secrets are for nobody's eyes.
  @Override
  public String toString() {
    return "an account in " + region;
  }

  /// After a typo the SDK's chain would silently continue to the machine's role.
  private static void requireIntendedIdentity(Map<String, String> environment, AwsProfile profile)
      throws IOException {
    if (first(environment, "AWS_ACCESS_KEY_ID").isPresent()) {
      if (first(environment, "AWS_SECRET_ACCESS_KEY").isEmpty()) {
        throw new IOException(
            "no credentials for S3: AWS_ACCESS_KEY_ID is set without AWS_SECRET_ACCESS_KEY");
      }
    } else if (!profile.exists() && !profile.name().equals(AwsProfile.DEFAULT)) {
      throw new IOException(
          "no credentials for S3: AWS_PROFILE is '%s', but the AWS credentials and config files have no such profile"
              .formatted(profile.name()));
    }
  }

  private void check() throws IOException {
    if (!endpoint.isEmpty() && !endpoint.matches("https?://[^\\s/@]+(/\\S*)?")) {
      throw new IOException("the endpoint of S3 must read http://HOST:PORT or https://HOST");
    }
    if (!region.matches("[A-Za-z0-9_-]+")) {
      throw new IOException("'" + region + "' is no region of S3");
    }
  }

  /// The first of these names that has a value other than blanks.
  static Optional<String> first(Map<String, String> values, String... names) {
    return Stream.of(names)
        .map(name -> values.getOrDefault(name, "").strip())
        .filter(value -> !value.isEmpty())
        .findFirst();
  }
}
