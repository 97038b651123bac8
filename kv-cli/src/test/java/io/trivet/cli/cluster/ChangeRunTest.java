package io.trivet.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/// The commands that change a cluster, against scripted replies. ADDRESS is n1, and NEW is n4.
@Timeout(30)
final class ChangeRunTest {
  private static final String MOVES =
      "|moves:2|bytes:3145728|move0:kind=copy,shard=1,from=n2,to=n4,bytes=3145728"
          + "|move1:kind=primary,shard=1,to=n4,bytes=0";
  private static final String PLANNED = "result:planned|after:5|map_version:7" + MOVES;
  private static final String APPLIED = "result:applied|operation:8|map_version:8" + MOVES;
  private static final String PROGRESS =
      "map_version:9|operation:8|command:rebalance|requested_by:ops|total_moves:2"
          + "|total_bytes:3145728";
  private static final String RUNNING =
      PROGRESS + "|settled:0|status:running|done_bytes:1048576|seconds_left:180";
  private static final String DONE =
      PROGRESS + "|settled:1|status:done|done_moves:2|done_bytes:3145728";
  private static final String CANCELLED = PROGRESS + "|status:cancelled";

  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();
  private FakeLeader cluster;

  @BeforeEach
  void start() throws IOException {
    cluster = new FakeLeader().on("PLAN", PLANNED).on("APPLY", APPLIED).on("PROGRESS", DONE);
  }

  @AfterEach
  void stop() throws IOException {
    cluster.close();
  }

  @Test
  void printsThePlanThenTheProgressAndReturnsWhenDone() {
    String stalled = RUNNING + "|obstacle0:shard=1,reason=n3 is down, so it waits";
    cluster.on("PROGRESS", stalled, stalled, DONE);

    assertThat(run("rebalance ADDRESS --yes")).isZero();

    assertThat(out)
        .hasToString(
            """
            Plan: rebalance
              shard 1: move the copy from n2 to n4 (3.0 MiB)
              shard 1: make n4 the primary
            2 moves, 3.0 MiB to transfer.
            Done: rebalance: 2 of 2 moves, 3.0 MiB of 3.0 MiB.
            """);
    assertThat(err.toString())
        .endsWith(
            """
            rebalance: 0 of 2 moves, 1.0 MiB of 3.0 MiB, about 3 min left
            waiting: shard 1: n3 is down, so it waits
            """);
  }

  @ParameterizedTest
  @CsvSource({
    "remove-node ADDRESS n2, REMOVE-NODE n2",
    "remove-node -u redis://ADDRESS n2, REMOVE-NODE n2",
    "replace-node ADDRESS n2 NEW, REPLACE-NODE n2 n4 offer",
    "reshard ADDRESS --shards 6, RESHARD 6",
    "reshard ADDRESS --shard 1, SPLIT 1",
    "set-copies ADDRESS 3, SET-COPIES 3",
    "cancel ADDRESS, CANCEL"
  })
  void eachCommandPlansAndAppliesItsRequest(String line, String request) {
    assertThat(run(line + " --yes")).as("%s", err).isZero();

    assertThat(cluster.requests())
        .filteredOn(each -> !each.contains("JOIN"))
        .containsExactly("n1 PLAN " + request, "n1 APPLY " + request + " AFTER 5");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "add-node NEW",
        "remove-node ADDRESS",
        "remove-node n2 ADDRESS",
        "replace-node ADDRESS NEW n2",
        "reshard ADDRESS",
        "reshard ADDRESS --shards 4 --shard 1",
        "set-copies ADDRESS 4",
        "set-copies 2 ADDRESS"
      })
  void wrongArgumentsSendNothing(String line) {
    assertThat(run(line + " --yes")).isEqualTo(2);
    assertThat(cluster.requests()).isEmpty();
  }

  @Test
  void swappedAddressesAndTooFewShardsGetTheNextCommand() {
    assertThat(run("add-node ADDRESS NEW --yes")).isOne();
    assertThat(err.toString())
        .contains(
            "add-node %s %s".formatted(cluster.address(FakeLeader.EMPTY_NODE), cluster.address(1)));
    assertThat(cluster.requests()).isEmpty();

    assertThat(run("rebalance ADDRESS --dry-run")).isZero();
    assertThat(err.toString()).contains("kv cluster reshard " + cluster.address(1) + " --shards 3");
  }

  @Test
  void newNodeIsToldToJoinBeforeTheClusterAddsIt() {
    cluster.on("APPLY", "result:applied|operation:0|map_version:8");

    assertThat(run("add-node NEW ADDRESS --yes")).as("%s", err).isZero();

    assertThat(cluster.requests())
        .containsExactly(
            "n4 JOIN 127.0.0.1 DRYRUN",
            "n1 PLAN ADD-NODE n4 offer",
            "n4 JOIN 127.0.0.1",
            "n1 APPLY ADD-NODE n4 offer AFTER 5");
    assertThat(out.toString()).endsWith("Done: n4 has joined the cluster.\n");
  }

  @Test
  void addNodeSucceedsOnlyOnceTheLeaderHasAReportOfIt() {
    cluster.on("APPLY", "result:applied|operation:0|map_version:8");
    cluster.on("PROGRESS", DONE + "|unreported0:n4");
    assertThat(run("add-node NEW ADDRESS --yes --timeout 0")).isOne();
    assertThat(err.toString()).contains("accepted n4, but is not connected to it yet");

    cluster.on("PROGRESS", DONE + "|unreported0:n4", DONE + "|unreported0:n2");
    assertThat(run("add-node NEW ADDRESS --yes")).as("%s", err).isZero();
  }

  @Test
  void dryRunChangesNothingAndJsonIsAloneOnStdout() {
    assertThat(run("replace-node ADDRESS n2 NEW --dry-run --json")).isZero();

    assertThat(cluster.requests())
        .containsExactly("n4 JOIN 127.0.0.1 DRYRUN", "n1 PLAN REPLACE-NODE n2 n4 offer");
    assertThat(out.toString())
        .startsWith("{")
        .contains("\"result\": \"planned\"", "\"bytes\": 3145728", "\"from\": \"n2\"");
    assertThat(err.toString()).startsWith("Plan: replace n2 with n4");
  }

  @ParameterizedTest
  @CsvSource({"yes, 0, 2", "no, 1, 1", "'', 1, 1"})
  void splitIsConfirmedAfterItsWarning(String answer, int code, int requests) {
    cluster.on("PLAN", PLANNED + "|warning0:They may span shards.");
    ClusterReshard reshard =
        new ClusterReshard(new ByteArrayInputStream(answer.getBytes(StandardCharsets.UTF_8)));

    assertThat(run(reshard, "ADDRESS --shards 2")).isEqualTo(code);

    assertThat(out.toString()).contains("They may span shards.\nGo on? (yes/no) ");
    assertThat(cluster.requests()).hasSize(requests);
  }

  @Test
  void refusalIsFinal() {
    cluster.on("PLAN", "-ERR cannot change the cluster: add a node first");

    assertThat(run("remove-node ADDRESS n2 --yes")).isOne();

    assertThat(err.toString()).contains("cannot change the cluster: add a node first");
    assertThat(cluster.requests()).hasSize(1);
  }

  @Test
  void repeatedCommandFollowsTheRunningOperationWithoutAsking() {
    cluster.on("PLAN", "result:running|operation:8|after:8").on("PROGRESS", RUNNING, DONE);

    assertThat(run("rebalance ADDRESS")).isZero();

    assertThat(cluster.requests()).containsExactly("n1 PLAN REBALANCE");
    assertThat(out.toString()).contains("already running", "Done: rebalance");
  }

  @Test
  void requestInDoubtIsRepeatedUnchangedButNeverToAnotherCluster() {
    cluster.on("APPLY", FakeLeader.DIES, "-INDOUBT no reply", "result:running|operation:8");
    cluster.reassign(2);

    assertThat(run("rebalance ADDRESS --yes")).as("%s", err).isZero();

    assertThat(cluster.requests())
        .containsExactly(
            "n1 PLAN REBALANCE",
            "n1 APPLY REBALANCE AFTER 5",
            "n3 APPLY REBALANCE AFTER 5",
            "n3 APPLY REBALANCE AFTER 5");
  }

  @Test
  void watchOutlivesTheNamedNodeAndTheLeader() {
    String election = "-TRYAGAIN no leader";
    cluster.on("PROGRESS", RUNNING, FakeLeader.DIES, election, election, DONE);

    assertThat(run("remove-node ADDRESS n1 --yes")).as("%s", err).isZero();

    assertThat(err.toString()).contains("need the leader of the cluster map: no leader");
  }

  @ParameterizedTest
  @CsvSource({
    CANCELLED + ", '', cancelled",
    "map_version:12|operation:11|status:done, '', unknown",
    "map_version:1000000007|operation:5|status:done, '', unknown",
    RUNNING + ", --timeout 0, running"
  })
  void onlyACompletedOperationIsASuccess(String progress, String option, String result) {
    cluster.on("PROGRESS", progress);

    assertThat(run("rebalance ADDRESS --yes --json " + option)).isOne();

    assertThat(out.toString()).contains("\"result\": \"" + result + "\"");
  }

  @Test
  void interruptSaysThatTheClusterContinues() {
    cluster.on("PROGRESS", RUNNING);
    Thread.currentThread().interrupt();
    int code;
    try {
      code = run("wait ADDRESS");
    } finally {
      Thread.interrupted();
    }

    assertThat(code).isOne();
    assertThat(out.toString())
        .contains("The cluster continues", "kv cluster wait " + cluster.address(1));
  }

  @Test
  void cancelWaitsUntilTheMovesAreUndone() {
    cluster.on("PROGRESS", CANCELLED + "|settled:0");
    assertThat(run("cancel ADDRESS --yes --timeout 0")).isOne();

    cluster.on("PROGRESS", CANCELLED + "|settled:0", CANCELLED + "|settled:1");
    assertThat(run("cancel ADDRESS --yes")).isZero();
    assertThat(run("wait ADDRESS")).isOne();
  }

  private int run(String line) {
    return run(new Cluster(), line);
  }

  private int run(Object command, String line) {
    String addressed =
        line.replace("ADDRESS", cluster.address(1))
            .replace("NEW", cluster.address(FakeLeader.EMPTY_NODE));
    return new CommandLine(command)
        .setOut(new PrintWriter(out, true))
        .setErr(new PrintWriter(err, true))
        .execute(addressed.strip().split(" "));
  }
}
