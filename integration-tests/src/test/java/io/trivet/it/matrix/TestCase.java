package io.trivet.it.matrix;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.it.difference.Payloads;
import io.trivet.it.group.Patience;
import io.trivet.it.matrix.Fingerprint.Summary;
import io.trivet.it.matrix.Scenario.Client;
import io.trivet.it.matrix.Scenario.Data;
import io.trivet.it.matrix.Scenario.Event;
import io.trivet.it.matrix.Scenario.Placement;
import io.trivet.it.matrix.Scenario.Server;
import io.trivet.it.wire.Wire;
import io.trivet.it.wire.WireReply;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// Compares one command in one scenario with the reference.
///
/// Trivet runs first. The reference then runs the calls that Trivet has not refused, so a refusal
/// must have had no effect, and a call in doubt must have been applied whole or not at all.
///
/// Threads: one at a time, except that [#release] runs during [#send].
final class TestCase implements AutoCloseable {
  private static final int FILL_BATCH_ARGUMENTS = 400;
  private static final int IDLE_S = 5_000;

  private final Deployment deployment;
  private final Scenario scenario;
  private final DataCommand command;
  private final Sample sample;
  private final Wire reference;
  private final CasePlan plan;
  private final List<WireReply> replies = new ArrayList<>();
  private @Nullable ClientConnection client;
  private boolean isFilled = true;
  private Duration elapsed = Duration.ZERO;

  TestCase(Deployment deployment, Sample sample) throws IOException {
    this.deployment = deployment;
    this.scenario = sample.scenario();
    this.command = sample.command();
    this.sample = sample;
    this.reference = deployment.connect(command.reference());
    this.plan =
        CasePlan.of(scenario, command, sample.seed(), Long.toHexString(sample.seed()), reference);
    select(reference, scenario.database());
  }

  /// Creates the data on both servers, or as much of it as a cache accepts.
  void fill() throws IOException {
    try (Wire trivet = connect()) {
      Iterator<List<String>> requests = plan.fill().iterator();
      while (requests.hasNext() && isFilled) {
        List<List<String>> batch = new ArrayList<>();
        for (int n = 0; n < FILL_BATCH_ARGUMENTS && requests.hasNext(); ) {
          batch.add(requests.next());
          trivet.send(batch.getLast());
          n += batch.getLast().getFirst().equals("SETRANGE") ? 50 : batch.getLast().size();
        }
        Replies.requireAll(reference, accepted(trivet, batch));
      }
    }
    if (scenario.data() == Data.MOSTLY_EXPIRED) {
      awaitExpiry();
    }
  }

  private List<List<String>> accepted(Wire trivet, List<List<String>> batch) throws IOException {
    List<List<String>> accepted = new ArrayList<>();
    for (List<String> request : batch) {
      WireReply reply = trivet.read();
      if (!reply.isError()) {
        accepted.add(request);
      } else if (!isFilled || (scenario.server().isCache() && isExcused(reply))) {
        isFilled = false;
      } else {
        throw new AssertionError(
            "cannot create the data with " + request.getFirst() + ": " + reply);
      }
    }
    return accepted;
  }

  /// Valkey counts expired fields until its background job has removed them.
  private void awaitExpiry() {
    long dueMs = System.currentTimeMillis() + 2;
    Patience.until(() -> "the keys expire", () -> System.currentTimeMillis() > dueMs);
    for (List<String> request : plan.fill()) {
      if (request.getFirst().equals("HPEXPIRE")) {
        Patience.until(
            () -> "the reference removes expired fields",
            () -> reference.call("HLEN", request.get(1)).text().equals("3"));
      }
    }
  }

  /// Opens the client's connection.
  void open() throws IOException {
    client = new ClientConnection(deployment.connect(scenario.placement()), scenario);
    if (scenario.client() == Client.TRACKING) {
      for (String key : Call.keysOf(calls())) {
        client.call(List.of("TYPE", key));
      }
    }
  }

  /// Sends the calls and waits for their replies.
  void send() throws IOException {
    long beganNs = System.nanoTime();
    try {
      scenario.context().run(requireNonNull(client), calls(), replies);
    } catch (EOFException | SocketException | SSLException e) {
      if (!scenario.event().stopsNode()) {
        throw e;
      }
    }
    elapsed = Duration.ofNanos(System.nanoTime() - beganNs);
  }

  /// Creates the key for which a blocked client waits.
  void release() throws IOException {
    if (!plan.release().isEmpty() && (isFilled || !command.waitsForKey())) {
      try (Wire trivet = connect()) {
        Replies.requireAll(trivet, List.of(plan.release()));
        Replies.requireAll(reference, List.of(plan.release()));
      }
    }
  }

  /// Compares replies and data, and checks the client's setting.
  ///
  /// @return how many calls had a reply to compare
  int verify() throws IOException {
    boolean checksClient = scenario.event() == Event.NONE;
    boolean checksTracking = checksClient && scenario.client() == Client.TRACKING;
    Map<String, Summary> before = checksTracking ? summaries(reference, plan.keys()) : Map.of();
    try (Wire trivet = connect();
        ClientConnection mirror =
            new ClientConnection(deployment.connect(command.reference()), scenario)) {
      int compared = compareReplies(mirror);
      applyCallsInDoubt(trivet, mirror);
      assertThat(differences(trivet, plan.keys())).as("different data").isEmpty();
      if (checksTracking) {
        checkInvalidations(before);
      } else if (checksClient && scenario.client() == Client.RESTRICTED_ACL) {
        checkDeniedWrite(trivet);
      } else if (checksClient && scenario.client() == Client.NO_TOUCH) {
        checkIdleTime(trivet);
      }
      return compared;
    }
  }

  private int compareReplies(ClientConnection mirror) throws IOException {
    List<Call> answered = new ArrayList<>();
    List<WireReply> actual = new ArrayList<>();
    for (int i = 0; i < replies.size(); i++) {
      if (!isInDoubt(i) && !isExcused(replies.get(i))) {
        answered.add(calls().get(i));
        actual.add(replies.get(i));
      }
    }
    List<WireReply> expected = new ArrayList<>();
    if (!answered.isEmpty()) {
      scenario.context().run(mirror, answered, expected);
    }
    for (int i = 0; i < answered.size(); i++) {
      if (!Replies.agree(command.reference(), answered.get(i), expected.get(i), actual.get(i))) {
        throw new AssertionError(
            "%s answered %s instead of %s"
                .formatted(
                    answered.get(i), Replies.shown(actual.get(i)), Replies.shown(expected.get(i))));
      }
    }
    return answered.size();
  }

  /// No two calls share a key, so the data tells which of them were applied.
  private void applyCallsInDoubt(Wire trivet, ClientConnection mirror) throws IOException {
    List<Call> doubtful =
        IntStream.range(0, calls().size()).filter(this::isInDoubt).mapToObj(calls()::get).toList();
    List<List<Call>> units =
        scenario.context().isAtomic()
            ? List.of(doubtful)
            : doubtful.stream().map(List::of).toList();
    for (List<Call> unit : units) {
      if (!differences(trivet, Call.keysOf(unit)).isEmpty()) {
        scenario.context().run(mirror, unit, new ArrayList<>());
      }
    }
  }

  private boolean isInDoubt(int call) {
    return scenario.event().stopsNode()
        && (call >= replies.size() || Replies.isInDoubt(replies.get(call)));
  }

  private List<String> differences(Wire trivet, List<String> keys) throws IOException {
    List<String> differences = new ArrayList<>();
    for (int database : List.of(CallGenerator.TARGET_DATABASE, scenario.database())) {
      select(trivet, database);
      select(reference, database);
      Map<String, Summary> actual = summaries(trivet, keys);
      summaries(reference, keys)
          .forEach((key, expected) -> {
            boolean isEvicted =
                scenario.server() == Server.EVICTING
                    && expected.expiry() >= 0
                    && Summary.MISSING.equals(actual.get(key));
            if (!expected.equals(actual.get(key)) && !isEvicted && differences.size() < 3) {
              differences.add(key + " is " + actual.get(key) + " instead of " + expected);
            }
          });
    }
    return differences;
  }

  private Map<String, Summary> summaries(Wire wire, List<String> keys) throws IOException {
    Map<String, Summary> summaries = new TreeMap<>();
    for (String key : keys) {
      Summary summary = Fingerprint.of(wire, key);
      summaries.put(key, command.name().equals("spop") ? summary.withoutContent() : summary);
    }
    return summaries;
  }

  private void checkInvalidations(Map<String, Summary> before) throws IOException {
    ClientConnection tracking = requireNonNull(client);
    Map<String, Summary> changed = summaries(reference, Call.keysOf(calls()));
    changed.entrySet().removeIf(key -> key.getValue().equals(before.get(key.getKey())));
    Patience.until(
        () -> "the invalidation of " + changed.keySet(),
        () -> tracking.hasDropped(changed.keySet()));
    assertThat(tracking.isFlushed() && !command.isKeyless()).as("the cache was emptied").isFalse();
  }

  private void checkDeniedWrite(Wire trivet) throws IOException {
    String key = "denied:" + plan.names().named("");
    assertThat(runBeside(Call.of("set", key, "1")).text())
        .containsPattern("NOPERM|ACL failure|OOM");
    assertThat(trivet.call("EXISTS", key).text()).as("a denied key exists").isEqualTo("0");
  }

  /// Only without persistence: elsewhere an idle key can leave memory, and lose its idle time.
  private void checkIdleTime(Wire trivet) throws IOException {
    if (scenario.server() == Server.NO_PERSISTENCE && !scenario.exceedsMemory()) {
      String key = plan.names().named("idle");
      Replies.require(
          trivet, "RESTORE", key, "0", Payloads.ofList("1", "2"), "IDLETIME", "" + IDLE_S);
      assertThat(runBeside(Call.of("llen", key)).text()).isEqualTo("2");
      String idleS = Replies.require(trivet, "OBJECT", "IDLETIME", key).text();
      Replies.require(trivet, "DEL", key);
      assertThat(Long.parseLong(idleS)).as("the idle time").isGreaterThan(IDLE_S / 2);
    }
  }

  /// Runs a call in the scenario's context, together with a read of the case's first shard.
  private WireReply runBeside(Call call) throws IOException {
    List<WireReply> own = new ArrayList<>();
    Call read = Call.of("type", plan.keys().getFirst());
    scenario.context().run(requireNonNull(client), List.of(call, read), own);
    return own.getFirst();
  }

  /// Deletes the case's keys, which also shows that none is still reserved.
  @Override
  public void close() throws IOException {
    try (reference;
        ClientConnection _ = client;
        Wire trivet = connect()) {
      plan.delete(reference, scenario.database());
      plan.delete(trivet, scenario.database());
    }
  }

  @Override
  public String toString() {
    return sample + " (" + plan.type() + ")";
  }

  /// A blocking command would wait forever for data that a cache has refused.
  private List<Call> calls() {
    return isFilled || !command.waitsForKey() ? plan.calls() : List.of(plan.calls().getLast());
  }

  private boolean isExcused(WireReply reply) {
    return Replies.isExcused(scenario, command, reply, elapsed)
        || (addsTooMuch() && Replies.isOverLimit(reply));
  }

  /// One transaction may add half of `maxmemory`. Copies of many keys exceed that.
  private boolean addsTooMuch() {
    return scenario.data() == Data.MANY_KEYS
        && scenario.context().isAtomic()
        && calls().stream().filter(call -> !call.destinations().isEmpty()).count() > 1;
  }

  private Wire connect() throws IOException {
    Wire wire = deployment.connect(Placement.LOCAL);
    select(wire, scenario.database());
    return wire;
  }

  private static void select(Wire wire, int database) throws IOException {
    Replies.require(wire, "SELECT", "" + database);
  }
}
