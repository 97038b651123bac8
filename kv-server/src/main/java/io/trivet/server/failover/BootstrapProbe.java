package io.trivet.server.failover;

import io.trivet.raft.GroupConfig;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.Roster;
import io.trivet.raft.RosterEntry;
import io.trivet.server.config.GroupMember;
import io.trivet.server.config.GroupSettings;
import io.trivet.server.replication.LinkListener;
import io.trivet.server.replication.LinkListener.Loss;
import io.trivet.server.replication.PrimaryLink;
import io.trivet.server.replication.PrimaryMark;
import io.trivet.server.replication.PrimaryTarget;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks the other copies of a group that has never had a primary whether they have data, and
/// decides whether this copy may bootstrap the group.
///
/// Of several copies with data, the first in the list of members bootstraps. An empty copy does so
/// only if all are empty. With `persistence none` the same question comes before a group resumes
/// empty (ADR 0080).
///
/// Threads: the group's; answers come on the event loop of the links.
final class BootstrapProbe {
  private static final Logger LOG = LoggerFactory.getLogger(BootstrapProbe.class);

  private final Supplier<GroupSettings> settings;
  private final BooleanSupplier awaitsData;
  private final Function<LinkListener, PrimaryLink> links;
  private final Map<NodeId, PrimaryLink> asking = new LinkedHashMap<>();
  private final Map<NodeId, Loss> answers = new ConcurrentHashMap<>();
  private volatile boolean isResuming;

  /// @param awaitsData whether another copy is to bring restored data
  /// @param links makes a link that follows nobody yet
  BootstrapProbe(
      Supplier<GroupSettings> settings,
      BooleanSupplier awaitsData,
      Function<LinkListener, PrimaryLink> links) {
    this.settings = settings;
    this.awaitsData = awaitsData;
    this.links = links;
  }

  /// Asks every other copy again and again, until [#stop]. The child of a split asks nobody: its
  /// parent's record decides.
  void ask() {
    if (settings.get().bootstrap() == GroupSettings.Bootstrap.QUORUM) {
      return;
    }
    for (GroupMember other : settings.get().others()) {
      if (!other.isVoter()) {
        ask(other.id(), other.peer());
      }
    }
  }

  private void ask(NodeId other, NodeAddress peer) {
    asking
        .computeIfAbsent(other, node -> links.apply(new Answers(node)))
        .follow(PrimaryTarget.of(other, peer, 0));
  }

  /// Asks the copies outside the in-sync set, until [#stop]; returns those that have not said that
  /// they are empty.
  List<NodeId> staleCopies(GroupConfig config) {
    Map<NodeId, NodeAddress> copies = new TreeMap<>();
    Roster roster = config.roster();
    if (roster == null) {
      settings.get().dataMembers().forEach(member -> copies.put(member.id(), member.peer()));
    } else {
      roster.entries().stream()
          .filter(RosterEntry::hasCopy)
          .forEach(entry -> copies.put(entry.node(), entry.peer()));
    }
    copies.keySet().removeIf(config.inSync()::contains);
    isResuming = true;
    copies.forEach(this::ask);
    return copies.keySet().stream().filter(node -> answers.get(node) != Loss.WITHOUT_DATA).toList();
  }

  /// Asks no more.
  void stop() {
    asking.forEach((node, link) -> link.stop(() -> answers.remove(node)));
    asking.clear();
    answers.clear();
  }

  /// Whether no other copy may have data that would be passed over.
  boolean mayBootstrap(boolean hasData) {
    NodeId self = settings.get().self().id();
    Stream<NodeId> copies = settings.get().dataMembers().stream().map(GroupMember::id);
    Predicate<NodeId> isOther = node -> !node.equals(self);
    Stream<NodeId> rivals = hasData ? copies.takeWhile(isOther) : copies.filter(isOther);
    return (hasData || !awaitsData.getAsBoolean())
        && rivals.allMatch(node -> answers.get(node) == Loss.WITHOUT_DATA);
  }

  /// Takes what another copy says, or that it says nothing.
  void answered(NodeId node, Loss answer) {
    if (answers.put(node, answer) == answer || isResuming) {
      return;
    }
    LOG.info(
        "the group is not bootstrapped yet: {} node={}",
        switch (answer) {
          case WITHOUT_DATA -> "the other copy has no data";
          case TURNED_AWAY, OTHER_PERSISTENCE ->
              "the other copy has data, or a newer configuration";
          case REFUSED, RESET, SILENT, CLOSED -> "waiting to learn whether the other copy has data";
        },
        node);
    if (awaitsData.getAsBoolean() && areAllOthersEmpty()) {
      LOG.error(
          "the other copy was left out of the restore, and the group waits for its data. Stop"
              + " that node, empty its dir, and restore there too. After kv cluster create"
              + " --from, start the converted node with its original dir instead");
    }
  }

  private boolean areAllOthersEmpty() {
    return settings.get().others().stream()
        .allMatch(other -> other.isVoter() || answers.get(other.id()) == Loss.WITHOUT_DATA);
  }

  /// A link that asks in epoch 0 is always refused; the refusal is the answer.
  private final class Answers implements LinkListener {
    private final NodeId node;

    Answers(NodeId node) {
      this.node = node;
    }

    @Override
    public void heard(int epoch, PrimaryMark mark) {}

    @Override
    public void lost(int epoch, Loss loss) {
      answered(node, loss);
    }
  }
}
