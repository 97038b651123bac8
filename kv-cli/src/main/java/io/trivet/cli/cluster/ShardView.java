package io.trivet.cli.cluster;

import io.trivet.cli.group.GroupMember;
import io.trivet.cli.group.GroupSurvey;
import io.trivet.cli.group.MemberView;
import io.trivet.cli.group.Overview;
import io.trivet.cli.node.JsonObject;
import io.trivet.cli.node.Login;
import io.trivet.cli.resp.ServerAddress;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapMember;
import io.trivet.raft.map.MapNode;
import io.trivet.raft.map.MapShard;
import io.trivet.raft.map.MemberRole;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// What the copies of a shard say of it.
///
/// @param group its members with data: the voter has no port for clients
public record ShardView(MapShard shard, GroupSurvey group) {

  /// The members with data, as the map has them.
  static List<GroupMember> copies(ClusterMap map, MapShard shard, Function<NodeId, Login> login) {
    return shard.copies().stream()
        .map(id -> Objects.requireNonNull(map.node(id)))
        .map(node ->
            new GroupMember(
                node.id().text(),
                false,
                address(node.client(shard)),
                address(node.peer()),
                login.apply(node.id())))
        .toList();
  }

  /// The names of the members without data.
  public List<String> voters() {
    return shard.voters().stream().map(NodeId::text).toList();
  }

  /// See [MapShard#requiredCopies].
  public int requiredCopies() {
    return shard.requiredCopies();
  }

  /// Whether a member is joining, leaving, or gaining or losing its copy.
  boolean isChanging() {
    return shard.placement().stream()
        .anyMatch(member -> member.wanted() != member.reported() || isInTransit(member));
  }

  /// The same, as what a shard has in common with a group.
  ///
  /// @param isSplitting whether it is the parent or the child of an open split
  Overview.Part part(boolean isSplitting) {
    List<String> inTransit =
        shard.placement().stream()
            .filter(ShardView::isInTransit)
            .map(member -> member.node().text())
            .toList();
    return new Overview.Part(
        shard.number(), group, voters(), requiredCopies(), inTransit, isSplitting || isChanging());
  }

  private static boolean isInTransit(MapMember member) {
    return member.wanted() == MemberRole.NONE || member.reported() == MemberRole.NONE;
  }

  /// How many of the standbys that it needs are in sync.
  int standbysInSync() {
    return Math.max(0, Math.min(requiredCopies(), group.copiesInSync()) - 1);
  }

  /// Whether a primary serves, and as many copies are in sync as it needs.
  boolean isWhole() {
    return part(false).isWhole();
  }

  /// Whether that node's copy serves.
  boolean isPrimary(MapNode node) {
    MemberView primary = group.primary();
    return primary != null && primary.member().id().equals(node.id().text());
  }

  /// Whether that node's copy follows.
  boolean isStandby(MapNode node) {
    return standbys().stream()
        .anyMatch(standby -> standby.answers() && standby.member().id().equals(node.id().text()));
  }

  /// The copies that do not serve; none while none does.
  List<MemberView> standbys() {
    MemberView primary = group.primary();
    return primary == null
        ? List.of()
        : group.members().stream().filter(each -> !each.equals(primary)).toList();
  }

  /// The copy in the role of primary, even if it does not serve yet; null if there is none.
  @Nullable MemberView leader() {
    MemberView primary = group.primary();
    return primary != null
        ? primary
        : group.members().stream()
            .filter(copy -> copy.field("member_role").equals("primary"))
            .findFirst()
            .orElse(null);
  }

  /// Says that all standbys refuse promotion, and what to do; else empty.
  String failoverWarning() {
    List<MemberView> standbys = standbys();
    if (standbys.isEmpty()
        || !standbys.stream().allMatch(copy -> copy.field("auto_failover").equals("0"))) {
      return "";
    }
    List<String> ids = standbys.stream().map(copy -> copy.member().id()).toList();
    return "shard %d has no automatic failover: replica-priority 0 or cluster-replica-no-failover yes is set on %s. Change that, or run kv cluster rebalance"
        .formatted(shard.number(), String.join(", ", ids));
  }

  /// For `kv cluster status --json`.
  JsonObject json() {
    return new JsonObject()
        .with("shard", shard.number())
        .with(
            "slots",
            shard.slots().stream().map(range -> List.of(range.first(), range.last())).toList())
        .withText("primary", group.primaryId())
        .with("preferred_primary", shard.preferred().text())
        .with("voter", voters().isEmpty() ? null : voters().getFirst())
        .with("voters", voters())
        .with("in_sync", isWhole())
        .with("members", group.membersJson());
  }

  /// Why no copy serves, and what to do; empty if one serves, or if the members do not say why and
  /// one of them is down.
  public String wayOut() {
    return wayOut("HOST:PORT");
  }

  /// @param node the address of any node, for the suggested command
  String wayOut(String node) {
    if (group.primary() != null) {
      return "";
    }
    for (MemberView copy : group.members()) {
      if (waitsForSecondCopy(copy)) {
        return "shard %d: %s waits for a second copy in sync. To continue with one: kv cluster call %s --shard %d config set min-in-sync 1"
            .formatted(shard.number(), copy.member().id(), node, shard.number());
      }
    }
    String reason = group.waitReason();
    if (reason.isEmpty() && !group.members().stream().allMatch(MemberView::answers)) {
      return "";
    }
    return "shard %d: no copy serves%s. If that stays so, run kv cluster recover"
        .formatted(shard.number(), reason.isEmpty() ? "" : ": " + reason);
  }

  private static boolean waitsForSecondCopy(MemberView copy) {
    return copy.field("member_role").equals("primary")
        && copy.field("min_in_sync").equals("2")
        && copy.inSync().size() == 1;
  }

  private static ServerAddress address(NodeAddress address) {
    return new ServerAddress(address.host(), address.port());
  }
}
