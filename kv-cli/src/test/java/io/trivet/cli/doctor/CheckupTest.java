package io.trivet.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.cli.cluster.Activity;
import io.trivet.cli.doctor.Patient.ClockOffset;
import io.trivet.cli.group.FakeOverview;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Each check on a cluster of three that is well: with a value at which it must still be silent,
/// and with one at which it alone must speak.
final class CheckupTest {
  private static final long NOW = 1_800_000_000;

  private static final String WELL =
      """
      # TYPE trivet_disk_free_bytes gauge
      trivet_disk_free_bytes{shard="1"} 1.0E10
      trivet_rocksdb_files_bytes{shard="1"} 10.0
      trivet_rocksdb_write_stopped{shard="1"} 0.0
      trivet_checkpoint_failures_total{shard="1"} 0.0
      trivet_checkpoint_age_seconds{shard="1"} 60.0
      trivet_checkpoint_sequence{shard="1"} 7.0
      trivet_log_committed_sequence{shard="1"} 8.0
      trivet_copy_corrupt{shard="1"} 0.0
      trivet_writes_stuck{shard="1"} 0.0
      trivet_corruptions_total{shard="1"} 0.0
      trivet_memory_used_bytes{shard="1"} 100.0
      trivet_memory_limit_bytes{shard="1"} 1000.0
      trivet_memory_used_bytes{shard="2"} 4000.0
      trivet_memory_limit_bytes{shard="2"} 9000.0
      trivet_keyspace_keys{db="0",shard="1"} 5.0
      trivet_keyspace_expiring_keys{db="0",shard="1"} 0.0
      trivet_connections{shard="1"} 1.0
      trivet_cluster_set_aside_copies 0.0
      process_files_open_files 50.0
      process_files_max_files 1000.0
      trivet_tls_valid_seconds NaN
      trivet_group_tls_valid_seconds NaN
      trivet_log_sync_duration_seconds_bucket{shard="1",le="5.0E-4"} 900
      trivet_log_sync_duration_seconds_bucket{shard="1",le="0.1"} 1000
      trivet_log_sync_duration_seconds_bucket{shard="1",le="0.25"} 1000
      trivet_log_sync_duration_seconds_bucket{shard="1",le="+Inf"} 1000
      trivet_log_sync_duration_seconds_count{shard="1"} 1000
      trivet_archive_lag_seconds{shard="1"} 0.0
      trivet_archive_last_break_timestamp_seconds{shard="1"} 0.0
      """;

  private static final String BACKUP = "trivet_backup_last_success_timestamp_seconds{shard=\"1\"}";

  private final FakeOverview cluster = new FakeOverview(3, 3);

  /// These are of n1; the other nodes stay well, and have taken no backup.
  private final Map<String, String> info = wellInfo();

  private final Map<String, String> settings = wellSettings();
  private String metrics = WELL + BACKUP + " " + (NOW - 7_200);
  private ClockOffset clock = new ClockOffset(0, 0.001);
  private ClockOffset otherClocks = clock;

  @Test
  void corruptCopyIsNamedWithItsShardAndFile() {
    Map<String, String> fields =
        Map.of("trivet_copy_corrupt_reason", "7.sst", "cluster_corrupt_shards", "2");
    Patient node = new Patient("n1", "", fields, Map.of(), Samples.NONE, clock, List.of());
    assertThat(NodeChecks.of(node))
        .filteredOn(Finding::isProblem)
        .extracting(Finding::what)
        .containsExactly("n1 has a corrupt copy of shard 2, so some keys may return errors: 7.sst");
  }

  @Test
  void pageOfAClusterThatIsWellHasFiguresAndNoFinding() {
    assertThat(checkup().page())
        .isEqualTo(
            """
            three

            node  at    primary of  keys in memory      disk free  sync p99  clock
            n1    here  1           4.0 KiB of 8.9 KiB  9.3 GiB    100 ms    0 ms
            n2    here  2           4.0 KiB of 8.9 KiB  9.3 GiB    100 ms    0 ms
            n3    here  3           4.0 KiB of 8.9 KiB  9.3 GiB    100 ms    0 ms
            last backup: 2 h ago

            no problems, no warnings
            """);
  }

  @Test
  void adviceChangesNeitherExitCodeNorHealth() {
    info.put("cluster_transaction_prefix0", "prefix=job:*:,requests=5000");
    info.put("cluster_transaction_prefix1", "prefix=*:cart:,requests=2000");
    assertThat(checkup().exitCode()).isZero();
    assertThat(checkup().page())
        .containsPattern("kv cluster colocate \\S+ 'job:\\*:'")
        .contains("as in *:{cart}:")
        .endsWith("no problems, no warnings\n");
    assertThat(checkup().json().text())
        .containsIgnoringWhitespaces("\"healthy\":true", "\"severity\":\"advice\"");

    settings.put("cluster-replica-no-failover", "yes");
    assertThat(checkup().exitCode()).isEqualTo(3);
    assertThat(checkup().page()).containsSubsequence("warning  ", "advice  ", "1 warning\n");
  }

  @Test
  void backupsThatAdmitNewNodesGetAdviceUnlessEncrypted() {
    info.put("trivet_peer_protection", "password");
    info.put("trivet_peer_secret", "0");
    List<Patient> nodes =
        List.of(new Patient("n1", "", info, settings, Samples.NONE, clock, List.of()));
    assertThat(PeerPortChecks.of(nodes, null))
        .extracting(Finding::what)
        .containsExactly("n1 admits new nodes by the password hashes that backups contain");
    settings.put("backup-key-file", "key");
    assertThat(PeerPortChecks.of(nodes, null)).isEmpty();
  }

  @Test
  void problemsStandFirstEachWithWhatToDo() {
    settings.put("cluster-replica-no-failover", "yes");
    cluster.member(2, "n2", "in_sync", "n2");
    change("metric", "trivet_archive_lag_seconds{shard=\"1\"}", "900");
    assertThat(checkup().page())
        .containsSubsequence(
            "PROBLEM  placement: shard 2 has one copy: the copy on n3 is not in sync\n         Do not stop n2. Start n3,",
            "PROBLEM  backup",
            "warning  settings",
            "2 problems, 1 warning\n");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          metric  | trivet_disk_free_bytes{shard="1"}           | 2000    | 1999    | warning  disk: n1 has only 2.0 KiB free
          metric  | trivet_disk_free_bytes{shard="1"}           | 2000    | 999     | PROBLEM  disk: n1 has 999 B free
          metric  | trivet_rocksdb_files_bytes{shard="1"}       | 9.0E9   | 1.0E10  | warning  disk: n1 has only 9.3 GiB free
          info    | aof_last_write_status                       | ok      | err     | PROBLEM  disk: n1 refuses writes
          metric  | trivet_checkpoint_failures_total{shard="1"} | 0       | 1       | PROBLEM  disk: n1 has had checkpoints fail
          metric  | trivet_copy_corrupt{shard="1"}              | 0       | 1       | PROBLEM  disk: n1 has a corrupt copy
          metric  | trivet_writes_stuck{shard="1"}              | 0       | 1       | PROBLEM  writes: n1 has stuck writes
          metric  | trivet_corruptions_total{shard="1"}         | 0       | 1       | warning  disk: n1 has found corruption
          metric  | trivet_cluster_set_aside_copies             | 0       | 1       | warning  files: n1 has set aside a copy
          metric  | trivet_rocksdb_write_stopped{shard="1"}     | 0       | 1       | PROBLEM  slow disk: n1 has checkpoints waiting
          metric  | trivet_log_sync_duration_seconds_bucket{shard="1",le="0.1"} | 990 | 989 | warning  slow disk: n1 takes up to 250 ms
          info    | used_memory_rss                             | 900000  | 900001  | PROBLEM  memory: n1 uses 879 KiB of the 977 KiB
          metric  | trivet_memory_used_bytes{shard="1"}         | 900     | 950     | warning  memory: n1 uses 95% of its memory limit
          setting | maxmemory                                   | 1000000 | 1000001 | warning  memory: n1 has a maxmemory above
          metric  | trivet_connections{shard="1"}               | 90      | 91      | warning  limits: n1 has 91 clients
          metric  | process_files_open_files                    | 900     | 901     | warning  limits: n1 has nearly all of its 1000
          metric  | trivet_tls_valid_seconds                    | 2592000 | 2591999 | warning  certificate: n1 has one that expires in 29 days
          metric  | trivet_group_tls_valid_seconds              | 2592000 | -600.0  | PROBLEM  certificate: n1 has one that expired 10 min ago
          info    | cluster_transaction_prepared_age_ms         | 9999    | 10000   | PROBLEM  transactions: n1 has a prepared transaction that has waited for 10 s
          info    | cluster_transactions_overdue                | 0       | 2       | PROBLEM  transactions: n1 has a prepared transaction
          info    | cluster_transaction_prefix0 | prefix=job:*:,requests=999 | prefix=job:*:,requests=1000 | advice   hash tags: 1000 transactions in the last two minutes used keys of several shards that start with job:*:
          setting | tls-port                                    | 0       | 6380    | warning  settings: n1 has tls-port without
          setting | tls-cluster                                 | no      | yes     | warning  settings: n1 has tls-cluster, but still allows plain text
          setting | cluster-replica-no-failover                 | no      | yes     | warning  settings: n1 has cluster-replica-no-failover
          setting | replica-priority                            | 1       | 0       | warning  settings: n1 has replica-priority 0
          setting | group-election-timeout-ms                   | 500     | 501     | warning  settings: n1 has group-election-timeout-ms above
          setting | group-promise-ms                            | 500     | 600     | warning  settings: group-promise-ms differs: n1 600, n2 500, n3 500
          info    | trivet_peer_protection                      | local   | none    | warning  peer port: n1 has an open peer port, where anyone can read and write all keys: it has no password
          info    | trivet_peer_protection                      | tls     | held_back | warning  peer port: n1 has an open peer port, where anyone can read and write all keys: max-peer-version
          info    | trivet_peer_protection                      | tls     | password | warning  peer port: n1 has an open peer port, where anyone can read and write all keys: it accepts older nodes
          info    | trivet_version                              | ''      | 0.1.0   | warning  peer port: n1 has an open peer port, where anyone can read and write all keys: its release
          primary | min_in_sync                                 | 1       | 2       | warning  settings: shard 1 has min-in-sync 2 with write-policy primary
          primary | standby0              | id=n2,lag_ms=1000 | id=n2,lag_ms=3000   | warning  lag: n2 is 3 s behind in shard 1
          primary | in_sync                                     | n1,n2   | n1      | PROBLEM  placement: shard 1 has one copy
          primary | primary_serves                              | 1       | 0       | PROBLEM  placement: shard 1 has no primary
          primary | peer_version                                | 2       | 1       | warning  versions: all nodes support peer version 2, but 1 is in force
          node    | trivet_version                              | 1.9.0   | 2.0.0   | warning  versions: they differ: n1 2.0.0 (1-2), n2 1.9.0 (1-2)
          node    | trivet_peer_versions                        | 1-2     | 1-1     | warning  versions: they differ: n1 1.9.0 (1-1)
          node    | cluster_hears                               | n2,n3   | n2      | PROBLEM  placement: n1 cannot reach n3
          node    | cluster_votes                           | map,1,2,3   | 1,3     | PROBLEM  placement: n1 has no vote in shard 2, the map
          metric  | trivet_archive_lag_seconds{shard="1"}       | 300     | 301     | PROBLEM  backup: n1 has not archived its WAL for 5 min
          metric  | trivet_archive_last_break_timestamp_seconds{shard="1"} | 1.7999927E9 | 1.7999929E9 | PROBLEM  backup: n1 has started a new timeline
          primary | trivet_backup_last_error                    | ''      | full    | warning  backup: the schedule fails on n1: full
          setting | backup-every                                | 3600    | 3599    | warning  backup: the last one is 2 h old
          primary | trivet_archive_status                       | ok      | err     | warning  backup: n1 fails to archive shard 1
          metric  | trivet_backup_last_success_timestamp_seconds{shard="1"} | 1.7999064E9 | 1.7999063E9 | warning  backup: the last one is 26 h old
          metric  | trivet_backup_last_success_timestamp_seconds{shard="1"} | 1.8E9       | 0.0         | warning  backup: there are keys, but no backup is known
          """)
  void checkIsSilentAtOneValueAndSpeaksAtTheOther(
      String where, String name, String well, String ill, String finding) {
    cluster.member(1, "n1", "write_policy", "primary");
    change(where, name, well);
    expectSilence();
    change(where, name, ill);
    expectOnly(finding);
  }

  @ParameterizedTest
  @CsvSource({"trivet_checkpoint_age_seconds, 59", "trivet_checkpoint_sequence, 8"})
  void failedCheckpointIsOnlyAWarningOnceOneIsRecentOrCoversAllWrites(String name, String value) {
    change("metric", "trivet_checkpoint_failures_total{shard=\"1\"}", "1");
    change("metric", name + "{shard=\"1\"}", value);
    expectOnly("warning  disk: n1 has had checkpoints fail since its start, but");
  }

  @Test
  void fullMemoryIsWhatAPolicyThatEvictsIsForUnlessItFindsNoKey() {
    change("metric", "trivet_memory_used_bytes{shard=\"1\"}", "1000");
    settings.put("cluster-enabled", "no");
    settings.put("maxmemory-policy", "allkeys-lru");
    expectSilence();
    settings.put("maxmemory-policy", "volatile-lru");
    expectOnly("warning  settings: n1 is nearly full under maxmemory-policy volatile-lru");
    change("metric", "trivet_keyspace_expiring_keys{db=\"0\",shard=\"1\"}", "1");
    expectSilence();
  }

  @Test
  void reserveIsAtMostAnEighthOfTheVolumeAsOnTheServer() {
    metrics += "\ntrivet_disk_size_bytes{shard=\"1\"} 2400";
    change("metric", "trivet_disk_free_bytes{shard=\"1\"}", "600");
    expectSilence();
    change("metric", "trivet_disk_free_bytes{shard=\"1\"}", "299");
    expectOnly("PROBLEM  disk: n1 has 299 B free");
  }

  @Test
  void votersOfTheMapInOneZoneAreAWarning() {
    cluster.keeperZone("a");
    expectOnly("warning  placement: zone a has a majority of the map's voters (n1, n2, n3)");
  }

  @Test
  void fewSlowSyncsAfterAStartSayNothing() {
    metrics =
        """
        trivet_log_sync_duration_seconds_bucket{le="+Inf"} 99
        trivet_log_sync_duration_seconds_count 99
        """
            + BACKUP
            + " "
            + NOW;
    expectSilence();
  }

  @Test
  void clocksDifferOnlyBeyondWhatASlowAnswerExplains() {
    clock = new ClockOffset(-3, 2.5);
    expectSilence();
    clock = new ClockOffset(-3, 0.01);
    expectOnly("warning  clock: n3 is 3 s ahead of n1");
    otherClocks = clock;
    expectOnly("warning  clock: n3 and this machine are 3 s apart");
  }

  @Test
  void membersShareAMachineOnlyOnTheLoopbackUnremarked() {
    cluster.host("n1", "127.0.0.1").host("n2", "127.0.0.1");
    expectSilence();
    cluster.host("n1", "one.invalid").host("n2", "one.invalid");
    assertThat(checkup().findings())
        .hasSize(3)
        .allMatch(finding -> finding.what().endsWith("has 2 members on one.invalid"));
  }

  @Test
  void nodeWithTooManyPrimariesIsToldWhichToHandOver() {
    cluster.serve(1, "n2", "n1");
    expectOnly(
        "warning  placement: n2 has 2 primaries, and n1 has 0\n         To rebalance: kv cluster failover host2.invalid:7000 --shard 1");
  }

  @Test
  void copiesAreCountedAsConfigured() {
    cluster.copies(3);
    expectSilence();
    cluster.member(1, "n1", "in_sync", "n1,n2");
    expectOnly("PROBLEM  placement: shard 1 has 2 copies: the copy on n3 is not in sync");
    cluster.copies(1);
    expectOnly("warning  placement: no standby is configured for shard 1, shard 2, shard 3");
  }

  @Test
  void weeklyScheduleIsLateOnlyAfterAWeek() {
    settings.put("backup-every", "604800");
    change("metric", BACKUP, Long.toString(NOW - 604_800));
    expectSilence();
    change("metric", BACKUP, Long.toString(NOW - 700_000));
    assertThat(checkup().page()).contains("due every 604800 s").doesNotContain("schedule it");
  }

  @Test
  void driftNamesItsRemedy() {
    settings.put("maxmemory-policy", "allkeys-lru");
    settings.put("group-promise-ms", "600");
    assertThat(checkup().page())
        .contains(
            "CONFIG SET maxmemory-policy VALUE on any node port", "restart the changed nodes");
  }

  @Test
  void nodeThatRefusesPromotionIsOfferedNoPrimary() {
    cluster.serve(1, "n2", "n1");
    settings.put("replica-priority", "0");
    expectOnly("warning  settings: n1 has replica-priority 0");
  }

  @Test
  void primaryZoneMayHaveMorePrimaries() {
    cluster.serve(3, "n1", "n3");
    expectOnly("warning  placement: n1 has 2 primaries");
    settings.putAll(Map.of("zone", "a", "primary-zone", "a"));
    expectSilence();
  }

  @Test
  void pausedRepairIsAProblem() {
    Activity paused = new Activity(7, true, null, List.of(), List.of(), List.of("no room on n2"));
    assertThat(checkup().with(paused).page())
        .contains("PROBLEM  operation: paused: no room on n2", "1 problem, no warnings");
  }

  private void change(String where, String name, String value) {
    switch (where) {
      case "metric" -> {
        assertThat(metrics).contains(name + " ");
        metrics = metrics.replaceAll(Pattern.quote(name) + " \\S+", name + " " + value);
      }
      case "info" -> info.put(name, value);
      case "setting" -> settings.put(name, value);
      case "node" -> cluster.node("n1", name, value);
      case "primary" -> cluster.member(1, "n1", name, value);
      default -> throw new IllegalArgumentException(where);
    }
  }

  @Test
  void roundTripMustFitItsSetting() {
    settings.put("round-trip-ms", "80");
    info.put(SiteChecks.MEASURED_MS, "95");
    expectSilence();

    info.put(SiteChecks.MEASURED_MS, "133");
    expectOnly("warning  sites: the longest round trip takes 133 ms, from n1");
    assertThat(checkup().findings().getFirst().cure()).contains("round-trip-ms 140");

    info.put(SiteChecks.MEASURED_MS, "1");
    expectSilence(); // the distant site may be down
  }

  @Test
  void nearestReadsNeedLeases() {
    settings.put("read-from", "nearest");
    expectSilence();

    settings.put("confirmed-reads", "yes");
    expectOnly("warning  sites: read-from nearest only slows transactions");
  }

  private void expectSilence() {
    assertThat(checkup().findings()).isEmpty();
  }

  private void expectOnly(String beginning) {
    assertThat(checkup().findings())
        .extracting(Finding::text)
        .singleElement()
        .asString()
        .startsWith(beginning);
  }

  private Checkup checkup() {
    List<Patient> nodes = new ArrayList<>();
    nodes.add(new Patient("n1", "here", info, settings, Samples.parse(metrics), clock, List.of()));
    for (String id : List.of("n2", "n3")) {
      nodes.add(
          new Patient(
              id,
              "here",
              wellInfo(),
              wellSettings(),
              Samples.parse(WELL + BACKUP + " 0.0"),
              otherClocks,
              List.of()));
    }
    return new Checkup("three", nodes, cluster.view(), "", NOW);
  }

  private static Map<String, String> wellInfo() {
    return new HashMap<>(
        Map.of("total_system_memory", "1000000", "used_memory_rss", "1000", "maxclients", "100"));
  }

  private static Map<String, String> wellSettings() {
    return new HashMap<>(
        Map.of(
            "cluster-enabled",
            "yes",
            "disk-reserve-size",
            "1000",
            "maxmemory-policy",
            "noeviction",
            "tls-replication",
            "no",
            "group-promise-ms",
            "500"));
  }
}
