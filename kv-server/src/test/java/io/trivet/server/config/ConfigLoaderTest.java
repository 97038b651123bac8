package io.trivet.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ConfigLoaderTest {
  @TempDir Path folder;

  @Test
  void argumentsOverrideTheFileAndTheFileTheDefaults() throws Exception {
    Config config =
        load(
            "# comment\n\nport 7001\nTimeout 5\nmaxmemory 1gb\r\n",
            "--port",
            "7002",
            "--set",
            "appendfsync=always",
            "hz=20",
            "--maxclients=5",
            "--bind",
            "127.0.0.1 ::1",
            "--dir",
            "/x/dätä");
    assertThat(config.get(NetworkOptions.PORT)).isEqualTo(7002);
    assertThat(config.get(NetworkOptions.TIMEOUT)).isEqualTo(5);
    assertThat(config.get(MemoryOptions.MAXMEMORY)).isEqualTo(1L << 30);
    assertThat(config.get(DurabilityOptions.APPENDFSYNC)).isEqualTo(AppendFsync.ALWAYS);
    assertThat(config.get(MemoryOptions.HZ)).isEqualTo(20);
    assertThat(config.get(NetworkOptions.MAX_CLIENTS)).isEqualTo(5);
    assertThat(config.get(NetworkOptions.BIND)).containsExactly("127.0.0.1", "::1");
    assertThat(config.get(NetworkOptions.TCP_BACKLOG)).isEqualTo(511);
    assertThat(config.get(DurabilityOptions.DIR)).isEqualTo(Path.of("/x/dätä"));
  }

  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '`',
      value = {
        "port 70000, port: argument must be between 0 and 65535 inclusive",
        "port x, port: argument couldn't be parsed into an integer",
        "port 1 2, port: wrong number of arguments",
        "port, port: wrong number of arguments",
        "io-threads 129, io-threads: argument must be between 1 and 128 inclusive",
        "maxmemory 1.5gb, maxmemory: argument must be a memory value",
        "appendonly maybe, appendonly: argument must be 'yes' or 'no'",
        "`appendfsync often`, `appendfsync: argument(s) must be one of the following: everysec,"
            + " always, no`",
        "save 900, save: Invalid save parameters",
        "client-output-buffer-limit normal 1, client-output-buffer-limit: Wrong number of arguments"
            + " in buffer limit configuration.",
        "unixsocketperm 9, unixsocketperm: argument couldn't be parsed as an octal number",
        "requirepass \"a, unbalanced quotes",
        "`maxmemroy 1gb`, `unknown directive maxmemroy, did you mean maxmemory?`",
        "xyzzyxyzzy 1, unknown directive xyzzyxyzzy",
        "user, user: wrong number of arguments",
        "loadmodule x.so, loadmodule: modules cannot be loaded",
        "enable-module-command yes, enable-module-command: modules cannot be loaded: leave it at"
            + " no",
        "maxclients 500  # as before, maxclients: wrong number of arguments; a comment needs a line"
            + " of its own",
        "replicaof a 1, replicaof: the server follows no Redis server: a standby is a group-member",
        "include, include: wrong number of arguments"
      })
  void tellsFileLineAndReason(String line, String reason) throws IOException {
    Path file = write("kv.conf", "port 7001\n\n" + line + "\n");
    assertThatThrownBy(() -> ConfigLoader.load(file, List.of()))
        .isInstanceOf(ConfigException.class)
        .hasMessage(file + ":3: " + reason);
  }

  @Test
  void tellsAllProblemsAtOnceWithoutTheirValues() {
    assertThatThrownBy(
            () -> load("port x\nrequirepass s3cret s3cret\nbar 1\n", "--hz", "zz", "--port", "1"))
        .isInstanceOf(ConfigException.class)
        .hasMessageContainingAll(
            "kv.conf:1: port: ", ":2: requirepass: ", ":3: ", "command line: hz: ")
        .hasMessageNotContaining("s3cret");
  }

  @ParameterizedTest
  @CsvSource({
    "--set, --set needs NAME=VALUE",
    "--set=5, unknown directive set",
    "-p, 'expected --NAME VALUE, not -p'",
    "--, 'expected --NAME VALUE, not --'",
    "--prot=1, 'unknown directive prot, did you mean port?'"
  })
  void tellsWhatIsWrongOnTheCommandLine(String argument, String reason) {
    assertThatThrownBy(() -> load("", argument)).hasMessageStartingWith("command line: " + reason);
  }

  @Test
  void takesAPasswordFromTheCommandLineWithAWarning() throws Exception {
    Config config = load("", "--requirepass", "s3 cret");
    assertThat(config.get(SecurityOptions.REQUIREPASS)).isEqualTo("s3 cret");
    assertThat(config.warnings())
        .singleElement()
        .asString()
        .startsWith("requirepass is on the command line")
        .doesNotContain("cret");
    assertThat(load("", "--requirepass=").warnings()).isEmpty();
  }

  @Test
  void directivesOfOneFileAddUpWhereRedisAddsThem() throws Exception {
    Config config =
        load(
            "save 900 1\nsave 300 10 60 5\nrename-command FLUSHALL \"\"\nrename-command keys k\n"
                + "client-output-buffer-limit normal 1mb 512k 10\n"
                + "client-output-buffer-limit slave 5 6 7\nbind 1.1.1.1\nbind 127.0.0.1\n",
            "--save",
            "1 2");
    assertThat(config.show(List.of("save"), ConfigAccess.LOCAL)).containsEntry("save", "1 2");
    assertThat(config.get(SecurityOptions.RENAME_COMMAND))
        .isEqualTo(Map.of("flushall", "", "keys", "k"));
    assertThat(config.get(NetworkOptions.CLIENT_OUTPUT_BUFFER_LIMIT))
        .isEqualTo(
            new OutputBufferLimits(
                new OutputBufferLimits.Limit(1 << 20, 512_000, 10),
                new OutputBufferLimits.Limit(5, 6, 7),
                new OutputBufferLimits.Limit(32 << 20, 8 << 20, 60)));
    assertThat(config.get(NetworkOptions.BIND)).containsExactly("127.0.0.1");
    Config added = load("save 900 1\nsave 300 10 60 5\n");
    assertThat(added.show(List.of("save"), ConfigAccess.LOCAL))
        .containsEntry("save", "900 1 300 10 60 5");
    Config cleared = load("save 900 1\nsave \"\"\n");
    assertThat(cleared.show(List.of("save"), ConfigAccess.LOCAL)).containsEntry("save", "");
  }

  @Test
  void readsIncludedFilesInTheirPlace() throws Exception {
    Files.createDirectories(folder.resolve("d"));
    write("d/2.conf", "hz 22\n");
    write("d/1.conf", "hz 11\ntimeout 9\ninclude ../deep.conf\n");
    write("deep.conf", "maxclients 77\n");
    write("d/no.txt", "port x\n");
    Config config = load("timeout 1\nhz 1\ninclude d/*.conf\ninclude none/*.conf\ntimeout 2\n");
    assertThat(config.get(MemoryOptions.HZ)).isEqualTo(22);
    assertThat(config.get(NetworkOptions.TIMEOUT)).isEqualTo(2);
    assertThat(config.get(NetworkOptions.MAX_CLIENTS)).isEqualTo(77);
  }

  @Test
  void refusesMissingFilesAndFilesThatIncludeEachOther() throws IOException {
    Path missing = folder.resolve("missing.conf");
    assertThatThrownBy(() -> ConfigLoader.load(missing, List.of()))
        .hasMessage(missing + ": cannot read " + missing + ": there is no such file");
    assertThatThrownBy(() -> load("\ninclude gone.conf\n"))
        .hasMessageEndingWith(
            "kv.conf:2: cannot read " + folder.resolve("gone.conf") + ": there is no such file");
    Path self = write("self.conf", "include self.conf\n");
    assertThatThrownBy(() -> ConfigLoader.load(self, List.of()))
        .hasMessage(self + ":1: files include each other too deeply");
    assertThatThrownBy(() -> ConfigLoader.load(folder, List.of()))
        .hasMessageEndingWith("it is a directory");
  }

  @Test
  void takesThePasswordFromAFileOfItsOwn() throws Exception {
    Path secret = write("secret", "pä ss\nnot this\n");
    Files.setPosixFilePermissions(secret, PosixFilePermissions.fromString("rw-------"));
    Config config = load("requirepass-file " + secret + "\n");
    assertThat(config.get(SecurityOptions.REQUIREPASS)).isEqualTo(DirectiveText.ofUnicode("pä ss"));
    assertThat(config.warnings()).isEmpty();
    Files.setPosixFilePermissions(secret, PosixFilePermissions.fromString("rw-r--r--"));
    Config open = load("requirepass-file " + secret + "\n", "--hz", "5");
    assertThat(open.warnings())
        .containsExactly("others can read the password in " + secret + ": chmod 600 it");
    assertThat(load("requirepass x\nrequirepass-file " + secret).get(SecurityOptions.REQUIREPASS))
        .isEqualTo("x");
    assertThatThrownBy(() -> load("requirepass-file " + folder.resolve("gone")))
        .hasMessage(
            "requirepass-file: cannot read " + folder.resolve("gone") + ": there is no such file");
  }

  @Test
  void warnsIfRequirepassOverridesThePasswordFile() throws Exception {
    String file = "requirepass-file " + write("secret", "new\n") + "\n";
    assertThat(load(file + "requirepass old\n").warnings())
        .anyMatch(warning -> warning.startsWith("requirepass overrides"));
    assertThat(load(file + "requirepass new\n").warnings())
        .noneMatch(warning -> warning.startsWith("requirepass overrides"));
  }

  @Test
  void warnsOfTheFilesThatHaveThePasswordAndOfNoOther() throws Exception {
    Path file = write("kv.conf", "port 7001\n");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
    List<String> words = List.of(file.toString(), "-");
    assertThat(ConfigLoader.load(ConfigSource.of(words, input("requirepass secret\n"))).warnings())
        .isEmpty();
    Path included = write("secret.conf", "requirepass secret\n");
    Files.setPosixFilePermissions(included, PosixFilePermissions.fromString("rw-r--r--"));
    assertThat(load("include secret.conf\n").warnings())
        .containsExactly("others can read the password in " + included + ": chmod 600 it");
  }

  @Test
  void refusesOptionsThatDoNotGoTogether() {
    assertThatThrownBy(() -> load("port 0\n"))
        .hasMessage("port, bind: there is no address to serve clients on");
    assertThatThrownBy(() -> load("bind\n"))
        .hasMessage("port, bind: there is no address to serve clients on");
    assertThatThrownBy(() -> load("port 7001\nmetrics-port 7001\n"))
        .hasMessage("port, metrics-port: both are 7001: they must differ");
  }

  @Test
  void refusesWhatCannotWorkWithoutPersistence() {
    assertThatThrownBy(() -> load("persistence none\narchive-log yes\nbackup-to /backups\n"))
        .hasMessageContaining("there is no WAL to archive");
    assertThatThrownBy(() -> load("persistence none\nmax-peer-version 2\n"))
        .hasMessageContaining("needs peer version 3");
  }

  @Test
  void appendonlyYesIsNeitherShownNorAcceptedWithoutPersistence() throws Exception {
    assertThatThrownBy(() -> load("persistence none\nappendonly yes\n"))
        .hasMessageContaining("persistence is none");
    Config config = load("persistence none\n");
    List<Setting> enable = List.of(new Setting("appendonly", "yes"));
    assertThatThrownBy(() -> config.set(enable, ConfigAccess.LOCAL))
        .hasMessageContaining("persistence is none");
    assertThat(config.show(List.of("appendonly"), ConfigAccess.LOCAL))
        .containsEntry("appendonly", "no");
    assertThat(load("persistence none\nappendonly no\n").warnings()).allMatch(Options::isHarmless);
  }

  @Test
  void appendonlyNoKeepsPersistenceAndItsWarningNamesTheDirective() throws Exception {
    Config config = load("appendonly no\n");
    assertThat(DurabilityOptions.isVolatile(config)).isFalse();
    assertThat(config.warnings()).singleElement().asString().contains("persistence none");
  }

  @Test
  void warnsOfAnOpenServerWithoutAPassword() throws Exception {
    assertThat(load("bind *\n").warnings()).isEmpty();
    assertThat(load("bind 127.0.0.1\nprotected-mode no\n").warnings()).isEmpty();
    assertThat(load("bind *\nprotected-mode no\n").warnings())
        .containsExactly(
            "clients from other machines need no password: set requirepass or protected-mode yes");
  }

  @Test
  void servesMetricsBesideThePortUnlessToldOtherwise() throws Exception {
    assertThat(ObservabilityOptions.metricsPort(load(""))).isEqualTo(9379);
    assertThat(ObservabilityOptions.metricsPort(load("port 65000\n"))).isEqualTo(62_000);
    assertThat(ObservabilityOptions.metricsPort(load("metrics-port 0\n"))).isZero();
    assertThat(ObservabilityOptions.metricsPort(load("metrics-port 9999\n"))).isEqualTo(9999);
    assertThat(ObservabilityOptions.metricsPort(load("metrics-port AUTO\n"))).isEqualTo(9379);
  }

  @Test
  void takesTheNearestSensibleValue() throws Exception {
    Config config = load("log-ring-size 65mb\nhz 9999\nproto-max-bulk-len 4gb\n");
    assertThat(config.get(DurabilityOptions.LOG_RING_SIZE)).isEqualTo(128L << 20);
    assertThat(config.get(MemoryOptions.HZ)).isEqualTo(500);
    assertThat(config.get(NetworkOptions.PROTO_MAX_BULK_LEN)).isEqualTo(512L << 20);
    assertThat(load("log-ring-size 64mb\n").get(DurabilityOptions.LOG_RING_SIZE))
        .isEqualTo(64L << 20);
  }

  @Test
  void readsADirectiveThatRedisReadsWithoutUse() throws Exception {
    assertThat(warning("lua-replicate-commands yes"))
        .contains("at no loss, lua-replicate-commands");
  }

  @ParameterizedTest
  @CsvSource({
    "UTF-8, false, LF",
    "UTF-8, true, LF",
    "UTF-16LE, true, CR LF",
    "UTF-16BE, true, CR",
    "UTF-8, false, CR"
  })
  void takesFilesAsEditorsSaveThem(String charset, boolean isMarked, String end) throws Exception {
    String mark = isMarked ? "\ufeff" : "";
    String lineEnd = end.replace("CR", "\r").replace("LF", "\n").replace(" ", "");
    Path secret = folder.resolve("secret");
    Files.write(secret, (mark + "pä ss" + lineEnd + "not this" + lineEnd).getBytes(charset));
    Files.setPosixFilePermissions(secret, PosixFilePermissions.fromString("rw-------"));
    Path file = folder.resolve("kv.conf");
    String text = mark + "port 7001" + lineEnd + "dir \"/x/dätä\"" + lineEnd;
    Files.write(file, (text + "requirepass-file " + secret).getBytes(charset));
    Config config = ConfigLoader.load(file, List.of());
    assertThat(config.get(NetworkOptions.PORT)).isEqualTo(7001);
    assertThat(config.get(DurabilityOptions.DIR)).isEqualTo(Path.of("/x/dätä"));
    assertThat(config.get(SecurityOptions.REQUIREPASS)).isEqualTo(DirectiveText.ofUnicode("pä ss"));
    config.rewrite();
    assertThat(Files.readString(file)).startsWith("port 7001").contains("\ndir \"/x/dätä\"");
  }

  @Test
  void refusesWhatIsNoTextInsteadOfPassingItOver() throws IOException {
    Path file = folder.resolve("kv.conf");
    Files.write(file, "port 7001\n".getBytes(StandardCharsets.UTF_16LE));
    String reason = ": NUL bytes in line 1; save it as UTF-8, or as UTF-16 with a byte-order mark";
    assertThatThrownBy(() -> ConfigLoader.load(file, List.of()))
        .hasMessage(file + ": cannot read " + file + reason);
    Path secret = folder.resolve("secret");
    Files.write(secret, "s3cret\n".getBytes(StandardCharsets.UTF_16BE));
    assertThatThrownBy(() -> load("requirepass-file " + secret))
        .hasMessage("requirepass-file: cannot read " + secret + reason);
  }

  @Test
  void takesTheFormsOfRedisForOneDirective() throws Exception {
    Config config =
        load(
            "client-output-buffer-limit \"pubsub 64mb 16mb 60\"\nbind \"127.0.0.1 ::1\"\n",
            "--maxmemory 128mb",
            "--dir \"/x/my data\"",
            "--save",
            "",
            "--logfile=/x/a b=c");
    assertThat(config.get(NetworkOptions.CLIENT_OUTPUT_BUFFER_LIMIT).pubsub())
        .isEqualTo(new OutputBufferLimits.Limit(64 << 20, 16 << 20, 60));
    assertThat(config.get(NetworkOptions.BIND)).containsExactly("127.0.0.1", "::1");
    assertThat(config.get(MemoryOptions.MAXMEMORY)).isEqualTo(128 << 20);
    assertThat(config.get(DurabilityOptions.DIR)).isEqualTo(Path.of("/x/my data"));
    assertThat(config.get(ObservabilityOptions.LOGFILE)).isEqualTo("/x/a b=c");
  }

  @Test
  void readsTheFileThenTheStandardInputThenTheDirectives() throws Exception {
    String file = write("kv.conf", "port 1\nhz 11\ntimeout 1\n").toString();
    for (List<String> words :
        List.of(
            List.of(file, "--timeout", "3", "-"),
            List.of("--config", file, "--timeout", "3", "-"),
            List.of("-", "--timeout", "3", "--config=" + file))) {
      Config config = ConfigLoader.load(ConfigSource.of(words, input("port 2\ntimeout 2\n")));
      assertThat(config.get(MemoryOptions.HZ)).isEqualTo(11);
      assertThat(config.get(NetworkOptions.PORT)).isEqualTo(2);
      assertThat(config.get(NetworkOptions.TIMEOUT)).isEqualTo(3);
      assertThat(config.fileName()).isEqualTo(file);
    }
    assertThatThrownBy(() -> ConfigLoader.load(ConfigSource.of(List.of("-"), input("\nprt 2"))))
        .hasMessage("standard input:2: unknown directive prt, did you mean port?");
    assertThatThrownBy(() -> ConfigSource.of(List.of(file, "--config", file), input("")))
        .hasMessageStartingWith("two configuration files");
    assertThatThrownBy(() -> ConfigSource.of(List.of("--config"), input("")))
        .hasMessage("--config needs a file");
  }

  @Test
  void aRefusedValueMayBeOverriddenAndWhatHasNoEffectIsTold() throws Exception {
    String text =
        "enable-module-command yes\n"
            + "daemonize yes\n"
            + "appendonly no\n"
            + "disable-thp yes\n"
            + "oom-score-adj yes\n";
    assertThat(load(text, "--enable-module-command", "no").warnings())
        .singleElement()
        .asString()
        .startsWith("without effect: appendonly (The WAL is always")
        .contains("; daemonize, oom-score-adj (The server runs in the", "disable-thp")
        .endsWith("; see docs/reference/config.md");
    assertThatThrownBy(() -> load(text))
        .hasMessageEndingWith(
            "kv.conf:1: enable-module-command: modules cannot be loaded: leave it at no");
  }

  /// A member does not start on data that has more databases than it is told of.
  @Test
  void aClustersMembersHaveAsManyDatabasesAsTheirData() throws Exception {
    String cluster = "node-id n1\ncluster-enabled yes\n";
    assertThat(load(cluster).get(KeyspaceOptions.DATABASES)).isEqualTo(16);
    assertThat(load(cluster + "databases 20\n").ofMember().get(KeyspaceOptions.DATABASES))
        .isEqualTo(20);
  }

  @Test
  void aNodeGoesByItsHostnameWhereThatIsPreferred() throws Exception {
    String ip = "cluster-announce-ip 10.0.0.1\n";
    String name = "cluster-announce-hostname kv1.example\n";
    String preferred = "cluster-preferred-endpoint-type hostname\n";
    assertThat(ClusterOptions.announcedHost(load(ip + name + preferred))).isEqualTo("kv1.example");
    assertThat(ClusterOptions.announcedHost(load(ip + name))).isEqualTo("10.0.0.1");
    assertThat(ClusterOptions.announcedHost(load(ip + preferred))).isEqualTo("10.0.0.1");
    assertThat(load(name + preferred).warnings()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"cluster-announce-ip", "cluster-announce-hostname"})
  void aNodeOfAClusterAnnouncesOnlyWhatIsAHost(String name) throws Exception {
    String cluster = "node-id n1\ncluster-enabled yes\n";
    Config config = load(cluster);
    for (String bad : List.of("10.0.0.1:6379", "0.0.0.0", "::", "a b", "$POD_IP", "*")) {
      String line = name + " '" + bad + "'\n";
      assertThatThrownBy(() -> load(cluster + line))
          .hasMessageContaining("kv.conf:3: " + name + ": ");
      assertThatThrownBy(() -> config.set(List.of(new Setting(name, bad)), ConfigAccess.LOCAL))
          .hasMessageContaining("without a port");
      assertThat(load(line).warnings()).as("a single node announces nothing").isEmpty();
    }
    for (String good : List.of("10.0.0.1", "kv-1.example", "kv_1", "fd00::1", "[fd00::1]", "")) {
      load(cluster + name + " '" + good + "'\n");
      config.set(List.of(new Setting(name, good)), ConfigAccess.LOCAL);
    }
  }

  @Test
  void ofRedisClustersDirectivesThoseAreWarnedOfThatWouldBeMissed() throws Exception {
    String granted = "cluster-require-full-coverage no\ncluster-allow-replica-migration no\n";
    assertThat(warning(granted)).matches(Options::isHarmless);
    assertThat(warning("cluster-require-full-coverage yes"))
        .contains("stops no other")
        .matches(line -> !Options.isHarmless(line));
    assertThat(warning("cluster-node-timeout 15000")).contains("group-promise-ms");
    assertThat(warning("cluster-announce-human-nodename a")).contains("node-id");
    assertThat(warning("cluster-preferred-endpoint-type unknown-endpoint")).contains("as ip");
  }

  @Test
  void onlyInAClusterAStandbyIsKeptFromFailingOver() throws Exception {
    String cluster = "node-id n1\ncluster-enabled yes\n";
    String kept = "cluster-slave-no-failover yes\n";
    assertThat(ClusterOptions.failsOver(load(cluster + kept))).isFalse();
    assertThat(ClusterOptions.failsOver(load(cluster))).isTrue();
    assertThat(ClusterOptions.failsOver(load(kept))).isTrue();
  }

  /// Else CLUSTER FAILOVER answers OK, and the primary does not let the standby ask.
  @Test
  void aClustersNodeAsksOthersWithItsOwnPasswordUnlessTheirNetworkIsDistrusted() throws Exception {
    String node = "node-id n1\ncluster-enabled yes\nrequirepass own\n";
    assertThat(GroupSettings.credentials(load(node))).containsExactly("own");
    assertThat(GroupSettings.credentials(load(node + "masterauth x\n"))).containsExactly("x");
    assertThat(GroupSettings.credentials(load(node + "tls-replication yes\n"))).isEmpty();
    assertThat(GroupSettings.credentials(load("requirepass own\n"))).isEmpty();
    Config enforced = load(node + "tls-cluster yes\n");
    enforced.setTlsClusterEnforced(true);
    assertThat(GroupSettings.credentials(enforced)).isEmpty();
    String renamed = "masteruser ops\nmasterauth x\nrename-command FAILOVER turn\n";
    assertThat(GroupSettings.failoverRequests(load(renamed)))
        .containsExactly(List.of("AUTH", "ops", "x"), List.of("turn"));
  }

  @Test
  void aMemberAsksOthersOverTlsIfClientsAreToldItsOwnPortForThat() throws Exception {
    String tls = "node-id n1\nmasterauth x\ntls-port 7501\ntls-cert-file c\ntls-key-file k\n";
    String cluster = tls + "cluster-enabled yes\n";
    String group =
        tls
            + """
            port 7001
            group-member n2 data 127.0.0.1:7502 127.0.0.1:17002
            group-member n3 voter 127.0.0.1:7503 127.0.0.1:17003
            group-member n1 data 127.0.0.1:%d 127.0.0.1:17001
            """;
    for (String overTls : List.of(cluster + "port 0\n", group.formatted(7501))) {
      assertThat(GroupSettings.isKnownByTlsPort(load(overTls))).isTrue();
    }
    for (String plain : List.of(cluster, group.formatted(7001))) {
      assertThat(GroupSettings.isKnownByTlsPort(load(plain))).isFalse();
    }
  }

  /// Else a forwarded transaction is executed piecemeal, and messages stay on their node.
  @Test
  void whatNodesSayToEachOtherKeepsItsNameInACluster() throws Exception {
    String cluster = "node-id n1\ncluster-enabled yes\n";
    for (String name : List.of("MULTI", "EXEC", "UNWATCH", "PUBLISH", "SPUBLISH")) {
      String line = "rename-command " + name + " other\n";
      assertThatThrownBy(() -> load(cluster + line)).hasMessageContaining("send " + name);
      assertThat(load(line).warnings()).isEmpty();
    }
    assertThat(load(cluster + "rename-command FLUSHALL other\n").warnings()).isEmpty();
  }

  @Test
  void aSeedWithoutAPortStopsTheStart() {
    assertThatThrownBy(() -> load("cluster-seeds a:1 b\n")).hasMessageContaining("HOST:PORT");
  }

  private String warning(String line) throws Exception {
    List<String> warnings = load(line + "\n").warnings();
    assertThat(warnings).hasSize(1);
    return warnings.getFirst();
  }

  private static InputStream input(String text) {
    return new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8));
  }

  private Config load(String text, String... arguments) throws ConfigException, IOException {
    return ConfigLoader.load(write("kv.conf", text), List.of(arguments));
  }

  private Path write(String name, String text) throws IOException {
    return Files.writeString(folder.resolve(name), text, StandardCharsets.UTF_8);
  }
}
