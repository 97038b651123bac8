package io.trivet.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.trivet.it.group.Patience;
import io.trivet.it.process.KvCommand;
import io.trivet.it.process.NodeProcess;
import io.trivet.it.wire.Wire;
import io.trivet.raft.jraft.TestAuthority;
import io.trivet.raft.peer.FreePort;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Each source of S3 credentials, in real processes because the SDK reads the process's own
/// variables. Every endpoint that they can reach is [MockAws].
@Tag("servers")
@Timeout(120)
final class S3CredentialsTest {
  @TempDir Path home;
  private MockAws aws;
  private Map<String, String> variables;

  @BeforeEach
  void start() throws IOException {
    aws = MockAws.plain();
    variables = MockAws.isolation(aws.url(), home);
  }

  @AfterEach
  void stop() {
    aws.close();
  }

  @Test
  void variablesComeBeforeStoredKeysAndThoseBeforeRoles() throws IOException {
    useWebIdentity();
    config("[default]\naws_access_key_id=FILE\naws_secret_access_key=s\naws_session_token=t\n");
    list();
    variables.putAll(Map.of("AWS_ACCESS_KEY_ID", "ENV", "AWS_SECRET_ACCESS_KEY", "s"));
    list();
    assertThat(aws.signers()).containsExactly("FILE t", "ENV none");
    assertThat(aws.credentialRequests()).isEmpty();
  }

  @Test
  void instanceRoleComesFromTheMetadataService() throws IOException {
    assertThat(variables).containsEntry("AWS_EC2_METADATA_SERVICE_ENDPOINT", aws.url());
    variables.put("AWS_EC2_METADATA_DISABLED", "false");
    list();
    assertThat(aws.signers()).containsExactly("ROLE token");
  }

  @Test
  void profileAssumesARoleWithKeysFromAProcess() throws IOException {
    config(
        """
        [profile source]
        credential_process = echo '{"Version": 1, "AccessKeyId": "RUN", "SecretAccessKey": "s"}'
        [profile backups]
        role_arn = arn:aws:iam::1:role/backups
        source_profile = source
        """);
    variables.put("AWS_PROFILE", "source");
    list();
    variables.put("AWS_PROFILE", "backups");
    list();
    assertThat(aws.signers()).containsExactly("RUN none", "ROLE token");
    assertThat(aws.credentialRequests()).singleElement().asString().contains("AssumeRole&");
  }

  @Test
  void webIdentityAndS3UseTheProxyAndTheCaBundle() throws IOException {
    TestAuthority authority = TestAuthority.named("private");
    authority.write(home.resolve("ca.pem"));
    TestAuthority.Issued identity = authority.issue("127.0.0.1");
    SslContextBuilder tls =
        SslContextBuilder.forServer(identity.key(), identity.certificate())
            .sslProvider(SslProvider.JDK);
    try (MockAws secure = MockAws.withTls(((JdkSslContext) tls.build()).context());
        MockProxy proxy = new MockProxy(secure.port())) {
      variables = MockAws.isolation(secure.url(), home);
      variables.put("AWS_CA_BUNDLE", home.resolve("ca.pem").toString());
      variables.put("HTTPS_PROXY", proxy.url());
      useWebIdentity();
      list();
      assertThat(secure.signers()).containsExactly("ROLE token");
      assertThat(secure.credentialRequests()).singleElement().asString().contains("Token=jwt");
      assertThat(secure.clientPorts()).isSubsetOf(proxy.outgoingPorts());
    }
  }

  @Test
  void missingCredentialsAreExplainedAndNothingIsSent() throws IOException {
    KvCommand list = kv(NodeProcess.kv(256), "backup", "list", MockAws.BUCKET);
    assertThat(list.exitCode()).isNotZero();
    assertThat(list.output())
        .contains("no credentials for S3: set AWS_ACCESS_KEY_ID", "[InstanceProfile] IMDS")
        .doesNotContain("CredentialsProvider(", "\tat ");
    assertThat(aws.signers()).isEmpty();
  }

  @Test
  void configuredSourceThatFailsIsNotReplacedByTheInstanceRole() throws IOException {
    assertThat(variables).containsEntry("AWS_EC2_METADATA_SERVICE_ENDPOINT", aws.url());
    variables.put("AWS_EC2_METADATA_DISABLED", "false");
    variables.put("AWS_CONTAINER_CREDENTIALS_FULL_URI", aws.url() + "/role");
    variables.put("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE", home.resolve("absent").toString());
    assertFails("the container's role", "absent");
    config("[default]\ncredential_process = echo vault is sealed >&2; exit 3\n");
    assertFails("the AWS profile 'default'", "Failed to refresh", "vault is sealed");
    config("[default]\naws_access_key_id = FILE\n");
    assertFails("the AWS profile 'default'", "aws_secret_access_key");
    useWebIdentity();
    Files.delete(home.resolve("token"));
    assertFails("the web identity", "token");
  }

  @Test
  void archiverRenewsCredentialsThatExpireOrAreRevoked() throws IOException {
    variables.put("AWS_CONTAINER_CREDENTIALS_FULL_URI", aws.url() + "/role");
    aws.issue("EXPIRING", Duration.ofMinutes(2));
    int port = FreePort.any();
    Process node = startArchiver(port);
    try {
      awaitSigner("EXPIRING");
      new ServerInfo(port).await("trivet_archive_status", "ok");
      try (Wire wire = Wire.connect(port)) {
        wire.call("SET", "key", "value");
      }
      aws.issue("LASTING", Duration.ofHours(6));
      awaitSigner("LASTING");
      int fetches = aws.credentialRequests().size();
      int requests = aws.clientPorts().size();
      Patience.until(() -> "more requests", () -> aws.clientPorts().size() > requests + 5);
      assertThat(aws.credentialRequests()).hasSize(fetches);

      aws.issue("REPLACEMENT", Duration.ofHours(6));
      aws.revoke("LASTING");
      awaitSigner("REPLACEMENT");
      assertThat(new ServerInfo(port).number("trivet_archive_failures")).isZero();
    } finally {
      node.destroyForcibly().onExit().join();
    }
  }

  @Test
  void sdkIsNotLoadedForADirectory() throws IOException {
    List<String> command = NodeProcess.kv(256);
    command.add(command.indexOf("-cp"), "-Xlog:class+load");
    assertThat(kv(command, "backup", "list", home.toString()).output())
        .contains("io.trivet.server.backup.Places")
        .doesNotContain("] software.amazon.");
  }

  private void assertFails(String... reasons) throws IOException {
    KvCommand list = kv(NodeProcess.kv(256), "backup", "list", MockAws.BUCKET);
    assertThat(aws.signers()).isEmpty();
    assertThat(list.output()).contains(reasons).doesNotContain("CredentialsProvider(", "\tat ");
  }

  private void useWebIdentity() throws IOException {
    Path token = Files.writeString(home.resolve("token"), "jwt");
    variables.put("AWS_WEB_IDENTITY_TOKEN_FILE", token.toString());
    variables.put("AWS_ROLE_ARN", "arn:aws:iam::1:role/backups");
  }

  private void config(String text) throws IOException {
    Files.writeString(Files.createDirectories(home.resolve(".aws")).resolve("config"), text);
  }

  private void awaitSigner(String key) {
    Patience.until(() -> "a request by " + key, () -> aws.signers().contains(key + " token"));
  }

  private Process startArchiver(int port) throws IOException {
    List<String> words = NodeProcess.command(256);
    words.addAll(List.of("--port", "" + port, "--bind", "127.0.0.1", "--metrics-port", "0"));
    words.addAll(List.of("--dir", home.resolve("data").toString(), "--backup-to", MockAws.BUCKET));
    words.addAll(List.of("--archive-log", "yes", "--archive-interval-ms", "20"));
    return MockAws.confine(new ProcessBuilder(words), variables)
        .redirectErrorStream(true)
        .redirectOutput(home.resolve("node.log").toFile())
        .start();
  }

  private void list() throws IOException {
    KvCommand list = kv(NodeProcess.kv(256), "backup", "list", MockAws.BUCKET);
    assertThat(list.output()).contains(MockAws.BUCKET + " has no backup");
  }

  private KvCommand kv(List<String> command, String... words) throws IOException {
    command.addAll(List.of(words));
    Process process =
        MockAws.confine(new ProcessBuilder(command), variables).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return new KvCommand(process.onExit().join().exitValue(), output);
  }
}
