package io.trivet.cli.console;

import io.trivet.cli.cluster.Activity;
import io.trivet.cli.cluster.MoveStatus;
import io.trivet.cli.cluster.OperationStatus;
import io.trivet.cli.group.MemberView;
import io.trivet.cli.node.NodeInfo;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A [Picture] as the page gets it. Only what is named here leaves the node, for a guest sees it
/// too: no key, no value, no path.
final class PictureJson {
  private PictureJson() {}

  /// @param times for each shard, from [CommandTimes]
  static Map<String, Object> of(Picture picture, List<Map<String, Object>> times) {
    return Map.of(
        "kind", picture.kind(),
        "activity", activity(picture.activity()),
        "nodes", picture.nodes().stream().map(PictureJson::node).toList(),
        "shards",
            IntStream.range(0, times.size())
                .mapToObj(i -> shard(picture.shards().get(i), times.get(i)))
                .toList());
  }

  /// Without the name and address of the user who requested the operation.
  private static Map<String, Object> activity(@Nullable Activity activity) {
    Map<String, Object> json = new LinkedHashMap<>();
    if (activity == null) {
      return json;
    }
    OperationStatus open = activity.openOperation();
    if (open != null) {
      json.put("operation", open.summary());
      json.put("moves", open.running().stream().map(MoveStatus::text).toList());
    }
    json.put("repairs", activity.repairs().stream().map(MoveStatus::text).toList());
    json.put("repairsDue", activity.repairsDue());
    json.put("obstacles", activity.obstacles());
    return json;
  }

  private static Map<String, Object> node(Picture.Node node) {
    Map<String, Object> json = new LinkedHashMap<>();
    NodeInfo info = node.info();
    json.put("id", node.id());
    json.put("address", node.address());
    json.put("zone", node.zone());
    json.put("isUp", info.isAnswer());
    json.put("refusesUser", info.refusesUser());
    json.put("problem", Viewer.plain(info.problem()));
    json.put("version", info.field("trivet_version"));
    put(json, "uptimeSeconds", info.field("uptime_in_seconds"));
    put(json, "nowUs", info.field("server_time_usec"));
    put(json, "userSeconds", info.field("used_cpu_user"));
    put(json, "systemSeconds", info.field("used_cpu_sys"));
    put(json, "residentBytes", info.field("used_memory_rss"));
    return json;
  }

  private static Map<String, Object> shard(Picture.Part part, Map<String, Object> times) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("number", part.number());
    json.put(
        "slots", part.slots().stream().map(range -> List.of(range.first(), range.last())).toList());
    json.put("copies", part.copies().stream().map(view -> copy(part, view, times)).toList());
    json.put("requiredCopies", part.requiredCopies());
    json.put("voter", part.voters().isEmpty() ? "" : part.voters().getFirst());
    json.put("voters", part.voters());
    json.put("advice", part.advice());
    return json;
  }

  private static Map<String, Object> copy(
      Picture.Part part, MemberView view, Map<String, Object> times) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("node", view.member().id());
    json.put("role", role(part, view));
    json.put("isInSync", part.group().inSync(view).equals("yes"));
    json.put("writeRefusal", writeRefusal(part, view));
    json.put(
        "keys", Census.keysByDatabase(view).values().stream().mapToLong(Long::longValue).sum());
    put(json, "epoch", view.field("epoch"));
    put(json, "lagBytes", part.group().ofStandby(view, "lag_bytes"));
    put(json, "lagMs", part.group().ofStandby(view, "lag_ms"));
    put(json, "commandsPerSecond", view.field("instantaneous_ops_per_sec"));
    put(json, "clients", view.field("connected_clients"));
    put(json, "usedBytes", view.field("used_memory"));
    put(json, "limitBytes", view.field("maxmemory"));
    put(json, "blockedClients", view.field("blocked_clients"));
    put(json, "hits", view.field("keyspace_hits"));
    put(json, "misses", view.field("keyspace_misses"));
    put(json, "diskFreeBytes", view.field("trivet_disk_free_bytes"));
    put(json, "diskBytes", view.field("trivet_disk_size_bytes"));
    put(json, "lastBackupSeconds", view.field("trivet_backup_last_time"));
    put(json, "linkLagMs", view.field("trivet_mirror_lag_ms"));
    put(json, "brokenLinks", view.field("trivet_mirror_broken_links"));
    put(json, "tierLocalBytes", view.field("trivet_tier_local_bytes"));
    put(json, "tierRemoteBytes", view.field("trivet_tier_remote_bytes"));
    put(json, "tierReads", view.field("trivet_tier_get_requests"));
    put(json, "tierReadUs", view.field("trivet_tier_mean_read_usec"));
    put(json, "tierMissingPacks", view.field("trivet_tier_missing_packs"));
    if (!view.field("trivet_tier_problem").isEmpty()) {
      json.put("isTierFailing", true);
    }
    json.put("isPersistent", !view.field("aof_enabled").equals("0"));
    json.put("isArchiveFailing", view.field("trivet_archive_status").equals("err"));
    if (view.equals(part.primary())) {
      json.putAll(times);
    }
    return json;
  }

  /// A copy is `waiting` while it has no primary to follow, whatever it takes itself for. It is
  /// `unknown` if it refuses the user, or the one that may be its primary does.
  private static String role(Picture.Part part, MemberView view) {
    if (!view.answers()) {
      return view.info().refusesUser() ? "unknown" : "down";
    }
    if (part.group().hidesPrimary()) {
      return "unknown";
    }
    if (part.primary() == null) {
      return "waiting";
    }
    return view.equals(part.primary()) ? "primary" : "standby";
  }

  /// One that waits for a second copy is asked too: it may not count as serving.
  private static String writeRefusal(Picture.Part part, MemberView view) {
    boolean leads =
        part.primary() == null
            ? view.field("member_role").equals("primary")
            : view.equals(part.primary());
    return leads ? view.writeRefusal() : "";
  }

  /// Leaves out a number that the node did not tell.
  private static void put(Map<String, Object> json, String name, String number) {
    if (number.matches("\\d{1,18}")) {
      json.put(name, Long.parseLong(number));
    } else if (number.matches("\\d+\\.\\d+")) {
      json.put(name, Double.parseDouble(number));
    }
  }
}
