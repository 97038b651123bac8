package io.trivet.cli.group;

import io.trivet.cli.node.ClientPort;
import io.trivet.cli.node.Columns;
import io.trivet.cli.node.JsonObject;
import io.trivet.cli.node.Login;
import io.trivet.cli.node.NodeInfo;
import io.trivet.cli.node.SideBySide;
import io.trivet.cli.resp.RespValue;
import io.trivet.cli.resp.ServerAddress;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What all members of a group say of it, asked at the same time.
///
/// @param members in the order of their directives
public record GroupSurvey(List<MemberView> members) {
  private static final int TIMEOUT_MS = 2_000;

  /// Asks the members.
  public static GroupSurvey of(List<GroupMember> members) {
    return new GroupSurvey(SideBySide.ask(members, MemberView::ask));
  }

  /// Asks one member who the members are, and then all of them.
  ///
  /// @throws IOException if it does not answer or is a single node
  public static GroupSurvey around(ServerAddress address, Login login) throws IOException {
    ClientPort port = new ClientPort(address, login);
    List<GroupMember> members = listedBy(port);
    Login named = login.forAddressesOf(() -> NodeInfo.ask(port));
    return of(members.stream().map(each -> each.withLogin(named)).toList());
  }

  /// The members in one member's configuration.
  static List<GroupMember> listedBy(ClientPort port) throws IOException {
    ServerAddress address = port.address();
    RespValue reply = port.call(TIMEOUT_MS, "CONFIG", "GET", GroupMember.DIRECTIVE);
    if (reply instanceof RespValue.Failure(String message)) {
      throw new IOException(address + " answers: " + message);
    }
    List<String> words = new ArrayList<>();
    if (reply instanceof RespValue.Array(List<RespValue> items) && items.size() == 2) {
      words.addAll(List.of(items.get(1).text().strip().split("\\s+")));
    }
    words.removeIf(String::isEmpty);
    if (words.isEmpty()) {
      throw new IOException(
          address + " is a single node, or a cluster node without a shard: it has no group-member");
    }
    return GroupMember.parse(words);
  }

  /// The member that says it is the primary and serves, of the newest epoch; null if none does.
  public @Nullable MemberView primary() {
    MemberView newest = null;
    for (MemberView member : members) {
      if (member.isServing() && (newest == null || epoch(member) > epoch(newest))) {
        newest = member;
      }
    }
    return newest;
  }

  /// Whether no primary is seen, and a member that refuses the user may be it.
  public boolean hidesPrimary() {
    return primary() == null
        && members.stream().anyMatch(view -> !view.member().isVoter() && view.info().refusesUser());
  }

  /// Why the group does not resume, as its members say; empty if none says so. A member that misses
  /// another one knows less than one that gives a reason of its own.
  public String waitReason() {
    return members.stream()
        .filter(view -> !view.field("resume_wait_message").isEmpty())
        .min(Comparator.comparing(view -> view.field("resume_wait_reason").equals("missing-copy")))
        .map(view -> view.field("resume_wait_message"))
        .orElse("");
  }

  /// Whether a primary serves and every member with data is in sync.
  public boolean isWhole() {
    MemberView primary = primary();
    return primary != null
        && members.stream()
            .filter(member -> !member.member().isVoter())
            .allMatch(member -> primary.inSync().contains(member.member().id()));
  }

  /// How many members are in sync, the primary included; 0 if no primary serves.
  public int copiesInSync() {
    return (int) members.stream().filter(member -> inSync(member).equals("yes")).count();
  }

  /// Whether the copy of a member counts: `yes`, `no`, or `?` while no primary tells.
  public String inSync(MemberView view) {
    MemberView primary = primary();
    if (primary == null) {
      return "?";
    }
    return primary.inSync().contains(view.member().id()) ? "yes" : "no";
  }

  /// How far a standby is behind, in bytes and time, as the primary says.
  public String lag(MemberView view) {
    String bytes = ofStandby(view, "lag_bytes");
    return bytes.isEmpty() ? "-" : bytes + " B, " + ofStandby(view, "lag_ms") + " ms";
  }

  /// A value of the primary's line about a standby; empty if it has none.
  public String ofStandby(MemberView view, String name) {
    MemberView primary = primary();
    for (int i = 0; primary != null && !primary.field("standby" + i).isEmpty(); i++) {
      String line = primary.field("standby" + i);
      if (value(line, "id").equals(view.member().id())) {
        return value(line, name);
      }
    }
    return "";
  }

  /// What the same members say now.
  public GroupSurvey again() {
    return of(members.stream().map(MemberView::member).toList());
  }

  /// The members, for `--json`.
  public List<JsonObject> membersJson() {
    return members.stream().map(this::json).toList();
  }

  private JsonObject json(MemberView view) {
    boolean isSyncKnown = !view.member().isVoter() && primary() != null;
    return new JsonObject()
        .with("id", view.member().id())
        .with("kind", view.member().kind())
        .with("address", view.member().client().toString())
        .with("state", view.answers() ? "up" : view.info().absence())
        .withText("role", view.field("member_role"))
        .withNumber("epoch", view.field("epoch"))
        .with("in_sync", isSyncKnown ? inSync(view).equals("yes") : null)
        .withNumber("lag_bytes", ofStandby(view, "lag_bytes"))
        .withNumber("lag_ms", ofStandby(view, "lag_ms"))
        .withNumber("process_id", view.field("process_id"))
        .withText("problem", view.problem());
  }

  /// The ID of the primary that serves; empty if none does.
  public String primaryId() {
    MemberView primary = primary();
    return primary == null ? "" : primary.member().id();
  }

  /// The table of `kv group status`.
  String table() {
    List<List<String>> lines = new ArrayList<>();
    lines.add(List.of("member", "kind", "role", "epoch", "in sync", "lag", "process", "clients"));
    for (MemberView view : members) {
      lines.add(
          List.of(
              view.member().id(),
              view.member().kind(),
              view.answers() ? orDash(view.field("member_role")) : view.info().absence(),
              orDash(view.field("epoch")),
              view.member().isVoter() ? "-" : inSync(view),
              lag(view),
              orDash(view.field("process_id")),
              view.member().client().toString()));
    }
    return Columns.render(lines);
  }

  private static long epoch(MemberView view) {
    String text = view.field("epoch");
    return text.matches("\\d{1,18}") ? Long.parseLong(text) : -1;
  }

  /// The value of a name in `name=value,name=value`.
  private static String value(String line, String name) {
    for (String pair : line.split(",", -1)) {
      if (pair.startsWith(name + "=")) {
        return pair.substring(name.length() + 1);
      }
    }
    return "";
  }

  private static String orDash(String text) {
    return text.isEmpty() ? "-" : text;
  }
}
