package io.trivet.cli.group;

import io.trivet.cli.node.ClientPort;
import io.trivet.cli.node.NodeInfo;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// What a member says of itself in INFO.
///
/// @param fields of INFO; none if it does not answer
/// @param problem why it does not answer, empty if it does
public record MemberView(GroupMember member, Map<String, String> fields, String problem) {
  /// How a cluster names the group of a shard.
  private static final Pattern SHARD_GROUP = Pattern.compile("shard-(\\d+)-[0-9a-f]{12}");

  public MemberView {
    fields = Map.copyOf(fields);
  }

  /// Asks a member; waits for a second at most.
  static MemberView ask(GroupMember member) {
    NodeInfo info = NodeInfo.ask(new ClientPort(member.client(), member.login()));
    return new MemberView(member, info.fields(), info.problem());
  }

  /// Whether it says that it is the primary and serves.
  public boolean isServing() {
    return field("member_role").equals("primary") && field("primary_serves").equals("1");
  }

  /// Why it refuses writes though it is the primary; empty if it takes them.
  public String writeRefusal() {
    if (field("min_in_sync").equals("2") && inSync().size() == 1) {
      return "too few copies are in sync for min-in-sync 2";
    }
    if (field("aof_last_write_status").equals("err")) {
      return "its disk is full or has failed";
    }
    return field("trivet_memory_full").equals("1") ? "its memory is full" : writeStall();
  }

  /// Why its writes make no progress; empty if they do.
  String writeStall() {
    return field("trivet_writes_stuck_reason");
  }

  /// The same as what a node says.
  public NodeInfo info() {
    return new NodeInfo(fields, problem);
  }

  /// The members whose copies count, as this member knows them.
  public List<String> inSync() {
    return field("in_sync").isEmpty() ? List.of() : List.of(field("in_sync").split(",", -1));
  }

  /// What begins a line about its group, so that one shard is not taken for the whole cluster:
  /// `shard 2: `; empty without a cluster.
  String heading() {
    return shardNumber().isEmpty() ? "" : "shard " + shardNumber() + ": ";
  }

  /// The number of its shard; empty without a cluster.
  String shardNumber() {
    Matcher shard = SHARD_GROUP.matcher(field("group_id"));
    return shard.matches() ? shard.group(1) : "";
  }

  /// A field; empty if it is not there.
  public String field(String name) {
    return fields.getOrDefault(name, "");
  }

  /// Whether it does.
  public boolean answers() {
    return problem.isEmpty();
  }
}
