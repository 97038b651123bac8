package io.trivet.it.nemesis;

import io.trivet.it.wire.Wire;
import io.trivet.it.wire.WireReply;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;

/// What the members say of themselves, asked from the clients' place.
///
/// Threads: the test thread.
final class Health {
  private static final List<String> TOLD =
      List.of("member_role", "epoch", "primary_id", "primary_serves", "in_sync", "lease_ms");

  /// What `/ready` says of a member that cannot take part in its group yet.
  private static final List<String> STARTING =
      List.of("is starting", "being recovered", "waiting for the other members");

  private static final int PATIENCE_MS = 30_000;

  private final Ground ground;
  private final Target target;

  Health(Ground ground, Target target) {
    this.ground = ground;
    this.target = target;
  }

  /// Whether all members have opened their data and have their votes. They need not be ready, which
  /// they are only once the service is back.
  boolean areAllThere() throws InterruptedException {
    for (int number : target.hosts(0)) {
      Page page = readiness(number);
      if (!page.isAnswer() || STARTING.stream().anyMatch(page.body()::contains)) {
        return false;
      }
    }
    return true;
  }

  /// A member's answer to `/ready`.
  Page readiness(int number) throws InterruptedException {
    return Question.page(ground, number, "/ready");
  }

  /// As [Page#sum], over all members.
  double sum(String metric, String label) throws InterruptedException {
    double sum = 0;
    for (int number : target.hosts(0)) {
      sum += Question.page(ground, number, "/metrics").sum(metric, label);
    }
    return sum;
  }

  /// Whether any one member could be lost now without a pause for its start: all are ready, and the
  /// primary of every shard counts its copies as in sync.
  boolean isWhole() throws InterruptedException {
    if (!target.isGroup()) {
      return false;
    }
    for (int number : target.hosts(0)) {
      if (!readiness(number).isOk()) {
        return false;
      }
    }
    for (int shard : target.shards()) {
      if (copiesInSync(shard).size() < target.copies(shard)) {
        return false;
      }
    }
    return true;
  }

  /// Whether some member of every shard knows of two copies in sync. A standby may learn that
  /// before its primary does.
  boolean isInSyncForAnyMember() throws InterruptedException {
    for (int shard : target.shards()) {
      boolean isInSync = false;
      for (int number : target.hosts(shard)) {
        isInSync |= replication(number, shard).getOrDefault("in_sync", "").contains(",");
      }
      if (!isInSync) {
        return false;
      }
    }
    return true;
  }

  /// Whether the others know of a copy in sync beside that of a member which was hit just now. It
  /// may have become the last one after the group was seen to be whole.
  boolean isCopiedWithout(int victim) throws InterruptedException {
    for (int shard : target.shards()) {
      for (int number : target.hosts(shard)) {
        String copies = number == victim ? "" : replication(number, shard).get("in_sync");
        if (("n" + victim).equals(copies)) {
          return false;
        }
      }
    }
    return true;
  }

  /// Whether all copies of every shard hold the same data.
  boolean areCopiesEqual() throws InterruptedException {
    for (int shard : target.shards()) {
      List<String> digests = new ArrayList<>();
      for (int number : target.hosts(shard)) {
        digests.add(digest(number, shard));
      }
      digests.removeIf(String::isEmpty);
      if (digests.size() != target.copies(shard) || Set.copyOf(digests).size() != 1) {
        return false;
      }
    }
    return true;
  }

  /// Whether all nodes of a cluster have the same map, and name the same primaries.
  boolean areMapsEqual() throws InterruptedException {
    for (String subcommand : List.of("MAP", "SLOTS")) {
      Set<String> told = new HashSet<>();
      for (int number : target.hosts(0)) {
        told.add(Question.ask(ground, target, ground.client(number), "CLUSTER", subcommand));
      }
      if (told.size() != 1 || told.contains("") || told.contains(WireReply.NONE)) {
        return false;
      }
    }
    return true;
  }

  /// Some lines, to understand a target that does not serve.
  String text() throws InterruptedException {
    StringBuilder text = new StringBuilder();
    for (int shard : target.shards()) {
      for (int number : target.hosts(shard)) {
        Map<String, String> replication = replication(number, shard);
        String told =
            TOLD.stream()
                .filter(replication::containsKey)
                .map(field -> field + ":" + replication.get(field))
                .collect(Collectors.joining(" "));
        text.append(shard == 0 ? "\n" : "\nshard " + shard + " ").append('n').append(number);
        text.append(told.isEmpty() ? " does not answer" : " " + told);
      }
    }
    return text.toString();
  }

  /// Empty if the member tells none, as one without data.
  private String digest(int number, int shard) throws InterruptedException {
    AtomicReference<String> digest = new AtomicReference<>("");
    try {
      ground.asClient(() -> {
        try (Wire wire = Wire.connect(address(number, shard), PATIENCE_MS, PATIENCE_MS)) {
          wire.login(target.password()).call("READONLY");
          WireReply reply = wire.call("DEBUG", "DIGEST");
          digest.set(reply.isError() ? "" : reply.text());
        }
      });
    } catch (IOException e) {
      return "";
    }
    return digest.get();
  }

  private InetSocketAddress address(int number, int shard) {
    return ground.client(number, target.portOffset(number, shard));
  }

  /// As the primary of the newest epoch tells.
  private Set<String> copiesInSync(int shard) throws InterruptedException {
    Set<String> copies = Set.of();
    long newest = 0;
    for (int number : target.hosts(shard)) {
      Map<String, String> told = replication(number, shard);
      long epoch = Long.parseLong(told.getOrDefault("epoch", "0"));
      if (epoch > newest && "primary".equals(told.get("member_role"))) {
        newest = epoch;
        copies = Set.of(told.getOrDefault("in_sync", "").split(","));
      }
    }
    return copies;
  }

  /// The fields of INFO replication; none if the member has no port for the shard's clients.
  private Map<String, String> replication(int number, int shard) throws InterruptedException {
    return Question.ask(ground, target, address(number, shard), "INFO", "replication")
        .lines()
        .map(line -> line.strip().split(":", 2))
        .filter(field -> field.length == 2)
        .collect(Collectors.toMap(field -> field[0], field -> field[1]));
  }
}
