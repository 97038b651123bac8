package io.trivet.cli.group;

import io.trivet.cli.node.ClientPort;
import io.trivet.raft.PeerVersions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A cluster, or a group by itself, as what both are: nodes, and groups on them.
///
/// @param keepers of the map; none without a cluster
/// @param mapPeerVersion that the map has; without a cluster that of the group
/// @param keeperZone the zone that has a majority of the keepers; empty if none has
public record Overview(
    List<NodeView> nodes,
    List<Part> parts,
    List<String> keepers,
    int mapPeerVersion,
    String keeperZone) {

  public Overview {
    nodes = List.copyOf(nodes);
    parts = List.copyOf(parts);
    keepers = List.copyOf(keepers);
  }

  /// A group, and what its members say of it.
  ///
  /// @param number of its shard; 0 without a cluster
  /// @param voters the names of the nodes that only vote
  /// @param requiredCopies how many copies are in sync when nothing has failed
  /// @param inTransit the members that are joining or leaving, and so need not have a vote
  /// @param isChanging whether it is being moved, split or repaired
  public record Part(
      int number,
      GroupSurvey survey,
      List<String> voters,
      int requiredCopies,
      List<String> inTransit,
      boolean isChanging) {

    /// One whose members are not changing.
    public Part(int number, GroupSurvey survey, List<String> voters) {
      this(
          number,
          survey,
          voters,
          (int) survey.members().stream().filter(view -> !view.member().isVoter()).count(),
          List.of(),
          false);
    }

    /// Whether a primary serves, and as many copies are in sync as it needs.
    public boolean isWhole() {
      return survey.primary() != null && survey.copiesInSync() >= requiredCopies;
    }

    /// For people.
    public String name() {
      return number == 0 ? "the group" : "shard " + number;
    }

    /// The members with data.
    public List<MemberView> copies() {
      return survey.members().stream().filter(view -> !view.member().isVoter()).toList();
    }

    /// The names of all members.
    public List<String> members() {
      return Stream.concat(copies().stream().map(view -> view.member().id()), voters.stream())
          .toList();
    }

    /// Whether that node's copy serves.
    public boolean isPrimary(String node) {
      MemberView primary = survey.primary();
      return primary != null && primary.member().id().equals(node);
    }

    /// The one that it has agreed on.
    public int peerVersion() {
      return survey.members().stream()
          .map(view -> view.field("peer_version"))
          .filter(text -> text.matches("\\d{1,3}"))
          .mapToInt(Integer::parseInt)
          .max()
          .orElse(PeerVersions.FIRST);
    }
  }

  /// That of a group by itself.
  public static Overview of(GroupSurvey survey) {
    String voter =
        survey.members().stream()
            .map(MemberView::member)
            .filter(GroupMember::isVoter)
            .map(GroupMember::id)
            .findFirst()
            .orElse("");
    Part only = new Part(0, survey, List.of(voter));
    return new Overview(
        survey.members().stream().map(Overview::node).toList(),
        List.of(only),
        List.of(),
        only.peerVersion(),
        "");
  }

  private static NodeView node(MemberView view) {
    GroupMember member = view.member();
    return new NodeView(member.id(), new ClientPort(member.client(), member.login()), view.info());
  }

  /// The node of that name, which is one of these.
  public NodeView node(String id) {
    return nodes.stream().filter(node -> node.id().equals(id)).findFirst().orElseThrow();
  }

  /// The groups whose primary is on a node.
  public List<Part> ledBy(String node) {
    return parts.stream().filter(part -> part.isPrimary(node)).toList();
  }

  /// The quorums in which a node should vote and does not, for people; empty if there are none.
  public String missingVotes(NodeView node) {
    Stream<String> shards =
        parts.stream()
            .filter(part -> part.members().contains(node.id()))
            .filter(part -> !part.inTransit().contains(node.id()))
            .filter(part -> !node.votesIn(Integer.toString(part.number())))
            .map(Part::name);
    boolean lacksMap = keepers.contains(node.id()) && !node.votesIn("map");
    return Stream.concat(shards, lacksMap ? Stream.of("the map") : Stream.empty())
        .collect(Collectors.joining(", "));
  }

  /// What a status reports below its tables: stuck writes, full disks, corrupt copies and missing
  /// votes.
  public List<String> memberProblems() {
    return Stream.of(writeProblems(), overdueTransactions(), corruptCopies(), nodesWithoutVote())
        .flatMap(List::stream)
        .toList();
  }

  private List<String> writeProblems() {
    List<String> found = new ArrayList<>();
    for (Part part : parts) {
      for (MemberView copy : part.copies()) {
        if (!copy.writeStall().isEmpty()) {
          found.add("%s on %s: %s".formatted(part.name(), copy.member().id(), copy.writeStall()));
        }
        if (copy.field("aof_last_write_status").equals("err")) {
          found.add(
              "%s on %s: the disk is full or has failed. Run kv doctor"
                  .formatted(part.name(), copy.member().id()));
        }
      }
    }
    return found;
  }

  private List<String> overdueTransactions() {
    return nodes.stream()
        .filter(node -> node.info().field("cluster_transactions_overdue").matches("[1-9]\\d*"))
        .map(node ->
            node.id()
                + " has an overdue transaction, whose keys are unavailable. Run kv cluster transactions")
        .toList();
  }

  /// A sentence for each node that lacks a vote, as every member does that is down.
  private List<String> nodesWithoutVote() {
    return nodes.stream()
        .filter(node -> !missingVotes(node).isEmpty())
        .map(node ->
            "%s %s no vote in %s"
                .formatted(
                    node.id(), node.info().refusesUser() ? "may have" : "has", missingVotes(node)))
        .toList();
  }

  /// A sentence for each copy that reports corruption.
  List<String> corruptCopies() {
    List<String> found = new ArrayList<>();
    for (Part part : parts) {
      for (MemberView copy : part.copies()) {
        if (copy.field("trivet_copy_corrupt").equals("1")) {
          found.add(
              "%s has a corrupt copy on %s: %s"
                  .formatted(
                      part.name(), copy.member().id(), copy.field("trivet_copy_corrupt_reason")));
        }
      }
    }
    return found;
  }

  /// The peer version that the map and every group have reached. A group of which no copy answers
  /// does not count, because its version is unknown.
  public int peerVersion() {
    return parts.stream()
        .filter(part -> part.copies().stream().anyMatch(copy -> copy.info().isAnswer()))
        .mapToInt(Part::peerVersion)
        .reduce(mapPeerVersion, Math::min);
  }
}
