package io.trivet.server.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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

/// Where credentials and endpoint come from. Nothing here opens a connection.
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
  void variablesComeBeforeFilesAndAreNotMixedWithThem() throws IOException {
    write("credentials", CREDENTIALS.getBytes(StandardCharsets.UTF_8));
    S3Account account =
        of(
            "AWS_PROFILE=backups",
            "AWS_ACCESS_KEY_ID=id",
            "AWS_SECRET_ACCESS_KEY=key",
            "AWS_REGION=eu-1");
    assertThat(account).isEqualTo(new S3Account("", "eu-1", "id", "key", "", ""));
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
    assertThat(account)
        .isEqualTo(
            new S3Account(
                "http://127.0.0.1:9000/", "here", "second", "secret", "token", "/ca.pem"));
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
  void defaultPortIsLeftOut(String endpoint, String url) {
    assertThat(new S3Account(endpoint, "here", "id", "key", "", "").url("b")).isEqualTo(url);
  }

  @Test
  void fileIsReadAsEditorsSaveIt() throws IOException {
    String saved = "\uFEFF" + CREDENTIALS.replace("\n", "\r\n");
    for (var charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE)) {
      write("credentials", saved.getBytes(charset));
      assertThat(of()).isEqualTo(new S3Account("", "us-east-1", "first", "a=b", "", ""));
    }
  }

  @Test
  void whatIsMissingOrWrongIsNamed() {
    assertThatThrownBy(this::of).hasMessageContaining("no credentials");
    assertThatThrownBy(() ->
            of(
                "AWS_ACCESS_KEY_ID=id",
                "AWS_SECRET_ACCESS_KEY=key",
                "AWS_ENDPOINT_URL=localhost:9000"))
        .hasMessageContaining("must read http://");
    for (String place : List.of("", "s3://", "gs://bucket")) {
      assertThatThrownBy(() -> Places.open(place, Map.of()))
          .hasMessageContaining("neither a folder");
    }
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
