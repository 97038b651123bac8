package io.trivet.server.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.davidmoten.aws.lw.client.Credentials;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Where credentials and endpoint come from. Nothing here opens a connection: only stored keys are
/// resolved. `S3CredentialsTest` covers the other sources and their order.
class S3AccountTest {
  private static final String CREDENTIALS =
      """
      [default]
      aws_access_key_id = first
      aws_secret_access_key = a=b
      ; aws_session_token = none
      [backups]
      AWS_ACCESS_KEY_ID=second
      aws_secret_access_key=secret
      aws_session_token=token
      """;

  @TempDir Path home;

  @Test
  void variablesComeBeforeFiles() throws IOException {
    write("config", "[default]\nregion = here\n".getBytes(StandardCharsets.UTF_8));
    S3Account account = of("AWS_ACCESS_KEY_ID=id", "AWS_SECRET_ACCESS_KEY=key", "AWS_REGION=eu-1");
    assertThat(settings(account)).containsExactly("", "eu-1", "");
    assertThat(account.toString()).doesNotContain("key");
    assertThat(account.url("b")).isEqualTo("https://b.s3.eu-1.amazonaws.com/");
    assertThat(account.url("a.b")).isEqualTo("https://s3.eu-1.amazonaws.com/a.b/");
  }

  @Test
  void profileIsReadFromBothFiles() throws IOException {
    write("credentials", CREDENTIALS.getBytes(StandardCharsets.UTF_8));
    String config =
        "[profile backups]\ns3 =\n  endpoint_url = http://127.0.0.1:9000/\nregion = here\n"
            + "ca_bundle = /ca.pem\n";
    write("config", config.getBytes(StandardCharsets.UTF_8));
    S3Account account = of("AWS_PROFILE=backups");
    assertThat(settings(account)).containsExactly("http://127.0.0.1:9000/", "here", "/ca.pem");
    assertThat(keys(account)).containsExactly("second", "secret", "token");
    assertThat(of("AWS_PROFILE=backups", "AWS_CA_BUNDLE=/own.pem").caBundle())
        .isEqualTo("/own.pem");
    assertThat(account.url("b")).isEqualTo("http://127.0.0.1:9000/b/");
  }

  @ParameterizedTest
  @CsvSource({
    "https://host:443, https://host/b/",
    "http://host:80/s3/, http://host/s3/b/",
    "http://[::1]:80, http://[::1]/b/",
    "http://host:443, http://host:443/b/",
    "http://host:8080, http://host:8080/b/"
  })
  void defaultPortIsLeftOut(String endpoint, String url) throws IOException {
    assertThat(of("AWS_ENDPOINT_URL=" + endpoint).url("b")).isEqualTo(url);
  }

  @ParameterizedTest
  @CsvSource({
    "us-east-1, AWS_ENDPOINT_URL=, s3.us-east-1.amazonaws.com",
    "cn-north-1, AWS_ENDPOINT_URL=, s3.cn-north-1.amazonaws.com.cn",
    "eusc-de-east-1, AWS_ENDPOINT_URL=, s3.eusc-de-east-1.amazonaws.eu",
    "us-gov-west-1, AWS_USE_FIPS_ENDPOINT=true, s3-fips.us-gov-west-1.amazonaws.com",
    "us-east-1, AWS_USE_FIPS_ENDPOINT=true, s3-fips.us-east-1.amazonaws.com",
    "eu-west-1, AWS_USE_DUALSTACK_ENDPOINT=true, s3.dualstack.eu-west-1.amazonaws.com"
  })
  void hostFollowsThePartitionAndTheVariant(String region, String variable, String host)
      throws IOException {
    assertThat(of("AWS_REGION=" + region, variable).url("b")).isEqualTo("https://b." + host + "/");
  }

  @Test
  void servicesSectionComesBetweenTheVariablesAndTheProfile() throws IOException {
    String config =
        "[default]\nendpoint_url = http://general\nservices = ours\n"
            + "[profile typo]\nservices = our\n"
            + "[services ours]\ns3 = # a comment\n  endpoint_url = http://own\n";
    write("config", config.getBytes(StandardCharsets.UTF_8));

    assertThat(of().endpoint()).isEqualTo("http://own");
    assertThat(of("AWS_CONFIG_FILE=~/.aws/config").endpoint()).isEqualTo("http://own");
    assertThat(of("AWS_ENDPOINT_URL=http://variable").endpoint()).isEqualTo("http://variable");
    assertThat(of("AWS_IGNORE_CONFIGURED_ENDPOINT_URLS=true").endpoint()).isEmpty();
    assertThatThrownBy(() -> of("AWS_PROFILE=typo")).hasMessageContaining("[services our]");
  }

  @Test
  void fileIsReadAsEditorsSaveIt() throws IOException {
    String saved = "\uFEFF" + CREDENTIALS.replace("\n", "\r\n");
    for (var charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE)) {
      write("credentials", saved.getBytes(charset));
      assertThat(settings(of())).containsExactly("", "us-east-1", "");
      assertThat(keys(of())).containsExactly("first", "a=b", "");
    }
  }

  @Test
  void indentedAndStrayLinesAreAccepted() throws IOException {
    String text =
        """
        before = any section
          [default] mine
          aws_access_key_id = id
          a stray line
          aws_secret_access_key = secret
        aws_session_token =
        [broken
        aws_access_key_id = other
        """;
    write("credentials", text.getBytes(StandardCharsets.UTF_8));
    assertThat(keys(of())).containsExactly("id", "secret", "");
  }

  @Test
  void cachedCredentialsAreSharedUntilTheFilesChange() throws IOException {
    write("credentials", CREDENTIALS.getBytes(StandardCharsets.UTF_8));
    assertThat(S3Credentials.of(of())).isSameAs(S3Credentials.of(of()));
    write("credentials", CREDENTIALS.replace("first", "rotated").getBytes(StandardCharsets.UTF_8));
    assertThat(keys(of())).startsWith("rotated");
  }

  @Test
  void rejectedKeysAreReadAgainFromTheFile() throws IOException {
    write("credentials", CREDENTIALS.getBytes(StandardCharsets.UTF_8));
    S3Credentials credentials = S3Credentials.of(of());
    write("credentials", CREDENTIALS.replace("first", "renewed").getBytes(StandardCharsets.UTF_8));
    credentials.discard();
    assertThat(credentials.current().accessKey()).isEqualTo("renewed");

    write("credentials", new byte[0]); // as while a tool rewrites it
    credentials.discard();
    assertThat(credentials.current().accessKey()).isEqualTo("first");
  }

  @ParameterizedTest
  @CsvSource({"my backups", "b\u00fcro", "ops(eu)"})
  void profileNameMayHaveAnyCharacter(String name) throws IOException {
    write("credentials", CREDENTIALS.replace("backups", name).getBytes(StandardCharsets.UTF_8));
    write("config", ("[profile " + name + "]\nregion = here").getBytes(StandardCharsets.UTF_8));
    S3Account account = of("AWS_PROFILE=" + name);
    assertThat(account.region()).isEqualTo("here");
    assertThat(keys(account)).startsWith("second");
  }

  @Test
  void whatIsMissingOrWrongIsNamed() {
    assertThatThrownBy(() -> of("AWS_PROFILE=typo"))
        .hasMessageContainingAll("no credentials", "typo");
    assertThatThrownBy(() -> of("AWS_ACCESS_KEY_ID=id"))
        .hasMessageContaining("without AWS_SECRET_ACCESS_KEY");
    assertThatThrownBy(() ->
            of(
                "AWS_ACCESS_KEY_ID=id",
                "AWS_SECRET_ACCESS_KEY=key",
                "AWS_ENDPOINT_URL=localhost:9000"))
        .hasMessageContaining("must read http://");
    for (String place : List.of("", "s3://", "gs://bucket")) {
      assertThatThrownBy(() -> Places.open(place, Map.of()))
          .hasMessageContaining("neither a directory");
    }
  }

  private static List<String> settings(S3Account account) {
    return List.of(account.endpoint(), account.region(), account.caBundle());
  }

  private static List<String> keys(S3Account account) throws IOException {
    assertThat(account.profile().setting("aws_access_key_id")).isPresent();
    assertThat(account.profile().setting("aws_secret_access_key")).isPresent();
    Credentials keys = S3Credentials.of(account).current();
    return List.of(keys.accessKey(), keys.secretKey(), keys.sessionToken().orElse(""));
  }

  private S3Account of(String... variables) throws IOException {
    Map<String, String> environment = new HashMap<>(Map.of("HOME", home.toString()));
    for (String variable : variables) {
      String[] sides = variable.split("=", 2);
      environment.put(sides[0], sides[1]);
    }
    return S3Account.of(environment);
  }

  private void write(String name, byte[] bytes) throws IOException {
    Files.write(Files.createDirectories(home.resolve(".aws")).resolve(name), bytes);
  }
}
