package io.trivet.cli.group;

import io.trivet.cli.group.RecoverySurvey.Copy;
import io.trivet.cli.group.RecoverySurvey.Quorum;
import io.trivet.cli.node.JsonObject;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.Roster;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// What a recovery will do, and what that loses. A function of one survey.
///
/// A quorum counts as lost only when at least half of its voters run and have lost their state.
/// Nodes that are merely down may still serve somewhere else, so the plan asks for them to be
/// started.
final class RecoveryPlan {
  /// Begins the name of the map's quorum, which can be rebuilt before its first decision too.
  private static final String MAP = "map-";

  private static final String START_THEM = ", with an empty dir if the disk is lost";

  private static final String PARTIAL_TRANSACTIONS =
      "a cross-shard transaction among the lost writes may stay applied on only some shards, and"
          + " this cannot always be detected. The recovery aborts prepared transactions whose"
          + " decision is lost; to keep one, first run kv cluster transactions";

  /// A node is to rebuild a quorum from its own state.
  record Rebuild(String name, String node, String groupId) {}

  /// The most complete copy of a shard is to be made primary, unless the shard serves without that.
  ///
  /// @param awaited the nodes whose copies must take part in that choice
  record Promotion(int shard, List<String> awaited) {}

  private final RecoverySurvey survey;
  private final List<Rebuild> rebuilds = new ArrayList<>();
  private final List<Promotion> promotions = new ArrayList<>();
  private final List<String> lines = new ArrayList<>();
  private final List<JsonObject> steps = new ArrayList<>();
  private final List<String> obstacles = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();
  private final List<String> unsettled = new ArrayList<>();

  RecoveryPlan(RecoverySurvey survey) {
    this.survey = survey;
    if (!survey.overview().keepers().isEmpty()) {
      planMap();
    }
    survey.overview().parts().forEach(this::plan);
    survey.quorums().stream()
        .filter(Quorum::isUnfinishedSplit)
        .map(Quorum::shard)
        .distinct()
        .filter(shard -> survey.overview().parts().stream().noneMatch(it -> it.number() == shard))
        .sorted()
        .forEach(this::planSplit);
    if (hasWork()) {
      nodesWithoutMap().forEach(node -> lines.addFirst(node + ": is empty; give it the map"));
    }
    if (!promotions.isEmpty() && hasCrossShardTransactions()) {
      warnings.add(PARTIAL_TRANSACTIONS);
      lines.add("warning: " + PARTIAL_TRANSACTIONS);
    }
  }

  List<String> nodesWithoutMap() {
    return survey.withoutMap();
  }

  List<Rebuild> rebuilds() {
    return rebuilds;
  }

  List<Promotion> promotions() {
    return promotions;
  }

  /// Whether there is anything that a recovery can do.
  boolean hasWork() {
    return !steps.isEmpty();
  }

  /// Whether something does not work that a recovery cannot repair.
  boolean hasObstacle() {
    return !obstacles.isEmpty();
  }

  /// False while something may be about to change without an operator, as just after a start.
  boolean isSettled() {
    return unsettled.isEmpty();
  }

  /// What may still change if the plan is not settled, to complete "waiting for".
  String awaited() {
    List<String> down = down(survey.overview().nodes().stream().map(NodeView::id).toList());
    return String.join(", ", unsettled)
        + " to resume automatically"
        + (down.isEmpty() ? "" : "; no answer from " + String.join(" and ", down));
  }

  /// The plan for `--json`.
  JsonObject json() {
    return new JsonObject()
        .with("steps", steps)
        .with("obstacles", obstacles)
        .with("warnings", warnings);
  }

  /// The plan for the operator; the same as long as the plan is.
  String text() {
    return String.join("\n", lines);
  }

  private boolean hasCrossShardTransactions() {
    Overview overview = survey.overview();
    return overview.parts().size() > 1
        && overview.mapPeerVersion() >= PeerVersions.WITH_TRANSACTIONS;
  }

  private void planMap() {
    List<Quorum> views = quorums(view -> view.groupId().startsWith(MAP));
    if (!lacksMajority(views)) {
      return;
    }
    List<String> voters = survey.overview().keepers();
    // Five voters can have two survivors. The one that is down may have rebuilt the quorum already.
    if (!down(voters).isEmpty()) {
      noMajority("the map", voters, views);
      return;
    }
    // A majority of each shard's members has seen its moves and splits, and passes that map on.
    for (Overview.Part part : survey.overview().parts()) {
      if (2 * down(part.members()).size() >= part.members().size()) {
        noMajority("the map", part.members(), views);
        return;
      }
    }
    Quorum survivor = survivor("the map", voters, views);
    if (survivor != null) {
      work(
          "the map: rebuild its lost quorum from " + survivor.node(),
          "changes of users that never reached " + survivor.node() + " may be lost");
    }
  }

  private void plan(Overview.Part part) {
    String prefix = part.number() == 0 ? "" : "shard-" + part.number() + "-";
    List<Quorum> views =
        quorums(view ->
            view.shard() == 0 ? view.groupId().startsWith(prefix) : view.shard() == part.number());
    if (part.survey().primary() != null) {
      lines.add(part.name() + ": serves; no change");
    } else if (part.survey().hidesPrimary()) {
      obstacle(part.name(), "a member refuses this user; name another with --user");
    } else if (survey.withoutMap().containsAll(part.members()) || hasNoState(part, views)) {
      planEmpty(part, views);
    } else if (lacksMajority(views)) {
      Quorum survivor = survivor(part.name(), part.members(), views);
      if (survivor != null) {
        planRebuilt(part, survivor);
      }
    } else {
      planPromotion(part);
    }
  }

  /// Whether every member of a shard runs, and none has any Raft state.
  private boolean hasNoState(Overview.Part part, List<Quorum> views) {
    return hasRosters(part)
        && views.stream().allMatch(view -> !view.hasMajority() && view.version() == 0)
        && part.members().stream()
            .allMatch(id ->
                survey.withoutMap().contains(id)
                    || views.stream().anyMatch(view -> view.node().equals(id)));
  }

  private boolean hasRosters(Overview.Part part) {
    return part.number() > 0 && survey.overview().mapPeerVersion() >= PeerVersions.WITH_ROSTER;
  }

  /// Without a roster, empty members bootstrap the shard as soon as they have the map.
  private void planEmpty(Overview.Part part, List<Quorum> views) {
    if (hasRosters(part)) {
      List<String> staying =
          part.members().stream().filter(id -> !part.inTransit().contains(id)).toList();
      String node = (staying.isEmpty() ? part.members() : staying).getFirst();
      rebuilds.add(new Rebuild(part.name(), node, "shard:" + part.number()));
      promotions.add(
          new Promotion(
              part.number(), staying.stream().filter(id -> !part.voters().contains(id)).toList()));
    }
    if (!views.isEmpty()) {
      unsettled.add(part.name());
    }
    work(part.name() + ": all its members are empty; bootstrap it again", "ALL ITS KEYS ARE LOST");
  }

  /// A child that owns its slots is activated as soon as it has a primary. One that stays pending
  /// has lost its copies or its quorum.
  private void planSplit(int shard) {
    String name = "shard " + shard;
    Quorum newest =
        quorums(view -> view.shard() == shard && view.isUnfinishedSplit()).stream()
            .max(Comparator.comparingLong(Quorum::version))
            .orElseThrow();
    unsettled.add(name);
    List<String> down = down(newest.copies());
    if (!down.isEmpty()) {
      obstacle(name, "its split is unfinished; start " + String.join(" and ", down) + START_THEM);
      return;
    }
    rebuilds.add(new Rebuild(name, newest.node(), newest.groupId()));
    promotions.add(new Promotion(shard, newest.copies()));
    work(
        name + ": finish the split that created it, and continue with its most complete copy",
        "ALL ITS KEYS ARE LOST unless %s still has its data"
            .formatted(String.join(" or ", newest.copies())));
  }

  private List<Quorum> quorums(Predicate<Quorum> isOfGroup) {
    return survey.quorums().stream().filter(isOfGroup).toList();
  }

  private static boolean lacksMajority(List<Quorum> views) {
    return !views.isEmpty() && views.stream().noneMatch(Quorum::hasMajority);
  }

  /// Plans the rebuild of a quorum without a majority; returns who does it, or null.
  private @Nullable Quorum survivor(String name, List<String> members, List<Quorum> views) {
    long empty = members.stream().filter(survey.withoutMap()::contains).count();
    Quorum newest =
        views.stream()
            .filter(view -> 2 * (view.rejoining() + empty) >= voters(view, members))
            .filter(view -> view.version() > 0 || view.groupId().startsWith(MAP))
            .max(Comparator.comparingLong(Quorum::version))
            .orElse(null);
    // Of four voters two may survive, and the one that is down may have the newer state.
    if (newest != null && (voters(newest, members) <= Roster.VOTES || down(members).isEmpty())) {
      rebuilds.add(new Rebuild(name, newest.node(), newest.groupId()));
      return newest;
    }
    noMajority(name, members, views);
    return null;
  }

  private static long voters(Quorum view, List<String> members) {
    return view.voters() == 0 ? members.size() : view.voters();
  }

  private List<String> down(List<String> nodes) {
    List<NodeView> known = survey.overview().nodes();
    return nodes.stream()
        .filter(id -> known.stream().noneMatch(it -> it.id().equals(id) && it.info().isAnswer()))
        .toList();
  }

  private void noMajority(String name, List<String> members, List<Quorum> views) {
    unsettled.add(name);
    List<String> down = down(members);
    if (!down.isEmpty()) {
      obstacle(name, "no majority; start " + String.join(" and ", down) + START_THEM);
    } else if (views.stream().filter(view -> view.version() == 0 && view.rejoining() > 0).count()
        == members.size()) {
      obstacle(
          name,
          "all its members have lost their Raft state, so none can rebuild the quorum; put back"
              + " the disk of one of them, or restore a backup");
    } else {
      obstacle(name, "no majority, although its nodes run; check their logs and their peer ports");
    }
  }

  private void planRebuilt(Overview.Part part, Quorum survivor) {
    String node = survivor.node();
    String rebuild = "%s: rebuild its lost quorum from %s".formatted(part.name(), node);
    // A member that has lost only its Raft files shows its data once it is admitted.
    // One that the map is only adding may not be in the roster, and would never show it.
    List<String> all =
        part.copies().stream()
            .map(copy -> copy.member().id())
            .filter(id -> survivor.copies().isEmpty() || survivor.copies().contains(id))
            .toList();
    List<String> others = all.stream().filter(id -> !id.equals(node)).toList();
    promotions.add(new Promotion(part.number(), all));
    if (!all.contains(node) && !survivor.copies().contains(node)) {
      work(rebuild + ", which only voted in it", lossWithout(others));
    } else if (copies(part).stream()
        .anyMatch(copy -> copy.node().equals(node) && (!copy.isWhole() || copy.sequence() == 0))) {
      work(rebuild + ", whose copy is empty or in an unfinished resync", lossWithout(others));
    } else {
      work(
          rebuild + " and continue with its copy",
          survivor.inSync().contains(node)
              ? ("none, unless %s lost power, or was down or disconnected while the others still served,"
                      + " or write-policy is primary")
                  .formatted(node)
              : "that copy was NOT in sync: all writes since it fell behind are lost");
    }
  }

  private static String lossWithout(List<String> copies) {
    return switch (copies.size()) {
      case 0 -> "ALL ITS KEYS ARE LOST";
      case 1 -> "ALL ITS KEYS ARE LOST if %s has an empty disk".formatted(copies.getFirst());
      default ->
          "ALL ITS KEYS ARE LOST if %s have empty disks".formatted(String.join(" and ", copies));
    };
  }

  private void planPromotion(Overview.Part part) {
    String reason = part.survey().waitReason();
    List<String> absent =
        part.copies().stream()
            .filter(copy -> !copy.answers() && !survey.withoutMap().contains(copy.member().id()))
            .map(copy -> copy.member().id())
            .toList();
    List<Copy> reports = copies(part);
    List<String> silent =
        part.copies().stream()
            .filter(MemberView::answers)
            .map(copy -> copy.member().id())
            .filter(id -> reports.stream().noneMatch(copy -> copy.node().equals(id)))
            .toList();
    Copy best = Copy.mostComplete(reports);
    if (!needsOperator(part)) {
      unsettled.add(part.name());
    }
    if (best == null || (!absent.isEmpty() && best.sequence() == 0)) {
      obstacle(
          part.name(),
          absent.isEmpty()
              ? "no member has a copy that can be promoted; check their logs"
              : "no running member has its data; start "
                  + String.join(" and ", absent)
                  + START_THEM);
    } else if (reason.isEmpty() && tellsReasons(part)) {
      obstacle(part.name(), "no primary serves, but no copy needs to be forced; check the status");
    } else if (!silent.isEmpty() && best.sequence() == 0) {
      obstacle(
          part.name(),
          "the copy on %s is empty, and %s did not report its own; run the command again"
              .formatted(best.node(), String.join(" and ", silent)));
    } else {
      promotions.add(new Promotion(part.number(), List.of(best.node())));
      work(
          "%s: %s; promote the copy on %s"
              .formatted(part.name(), reason.isEmpty() ? "no primary serves" : reason, best.node()),
          loss(best));
    }
  }

  private List<Copy> copies(Overview.Part part) {
    return survey.copies().stream().filter(copy -> copy.shard() == part.number()).toList();
  }

  /// Two copies that both run, and miss only each other, are about to resume.
  private static boolean needsOperator(Overview.Part part) {
    boolean isOneAbsent = !part.copies().stream().allMatch(MemberView::answers);
    return part.copies().stream()
        .map(copy -> copy.field("resume_wait_reason"))
        .anyMatch(reason -> !reason.isEmpty() && (isOneAbsent || !reason.equals("missing-copy")));
  }

  private boolean tellsReasons(Overview.Part part) {
    return part.copies().stream()
        .filter(MemberView::answers)
        .map(copy -> survey.overview().node(copy.member().id()))
        .allMatch(node -> node.peerVersions().newest() >= PeerVersions.WITH_RECOVERY);
  }

  private static String loss(Copy copy) {
    if (copy.sequence() == 0) {
      return "ALL ITS KEYS ARE LOST";
    }
    return copy.acknowledgedSequence() > copy.keptSequence()
        ? "writes after log sequence %d may be lost; they were acknowledged up to at least %d"
            .formatted(copy.keptSequence(), copy.acknowledgedSequence())
        : "writes acknowledged after log sequence %d may be lost".formatted(copy.keptSequence());
  }

  private void work(String action, String loss) {
    steps.add(new JsonObject().with("action", action).with("loss", loss));
    lines.add(action + "\n    loss: " + loss);
  }

  private void obstacle(String name, String why) {
    obstacles.add(name + ": " + why);
    lines.add(name + ": cannot be recovered now: " + why);
  }
}
