package io.trivet.cli.doctor;

import static io.trivet.cli.node.Amounts.bytes;
import static io.trivet.cli.node.Amounts.time;

import io.trivet.cli.cluster.Activity;
import io.trivet.cli.doctor.Finding.Severity;
import io.trivet.cli.group.Overview;
import io.trivet.cli.node.Columns;
import io.trivet.cli.node.ExitStatus;
import io.trivet.cli.node.JsonObject;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ExitCode;

/// All that was learnt, what is wrong with it, and the page that says so.
///
/// @param title what was examined
/// @param view of the groups; null for a single node, and for files
/// @param unseen what could not be examined, for the page; empty if all could
/// @param activity null unless a running cluster was examined
record Checkup(
    String title,
    List<Patient> nodes,
    @Nullable Overview view,
    String unseen,
    long nowSeconds,
    @Nullable Activity activity) {

  /// Of anything but a running cluster.
  Checkup(
      String title, List<Patient> nodes, @Nullable Overview view, String unseen, long nowSeconds) {
    this(title, nodes, view, unseen, nowSeconds, null);
  }

  /// The same with what a cluster is changing.
  Checkup with(Activity ofCluster) {
    return new Checkup(title, nodes, view, unseen, nowSeconds, ofCluster);
  }

  /// Problems first.
  List<Finding> findings() {
    return Stream.of(
            nodes.stream().flatMap(node -> node.found().stream()).toList(),
            view == null ? List.<Finding>of() : GroupChecks.of(view, nodes),
            activity == null ? List.<Finding>of() : ActivityChecks.of(activity),
            nodes.stream().flatMap(node -> NodeChecks.of(node).stream()).toList(),
            TransactionChecks.of(nodes),
            ClockChecks.of(nodes),
            SiteChecks.of(nodes),
            SettingChecks.of(nodes),
            PeerPortChecks.of(nodes, view),
            BackupChecks.of(nodes, nowSeconds),
            MirrorChecks.of(nodes),
            TierChecks.of(nodes),
            BackupChecks.ofFailures(nodes, view))
        .flatMap(List::stream)
        .distinct()
        .sorted(Comparator.comparing(Finding::severity))
        .toList();
  }

  int exitCode() {
    List<Finding> findings = findings();
    return switch (findings.isEmpty() ? Severity.ADVICE : findings.getFirst().severity()) {
      case PROBLEM -> ExitCode.SOFTWARE;
      case WARNING -> ExitStatus.ATTENTION.code();
      case ADVICE -> ExitCode.OK;
    };
  }

  String page() {
    List<List<String>> lines = new ArrayList<>();
    lines.add(
        List.of(
            "node",
            "at",
            "version",
            "primary of",
            "keys in memory",
            "disk free",
            "sync p99",
            "clock",
            "certificate"));
    nodes.forEach(node -> lines.add(line(node)));
    StringBuilder text =
        new StringBuilder(title).append("\n\n").append(Columns.render(withoutEmptyColumns(lines)));
    double backup = BackupChecks.lastSeconds(nodes);
    if (backup > 0) {
      text.append("last backup: ").append(time(Math.max(0, nowSeconds - backup))).append(" ago\n");
    }
    List<Finding> findings = findings();
    text.append(findings.isEmpty() ? "" : "\n");
    findings.forEach(finding -> text.append(finding.text()));
    long problems = findings.stream().filter(Finding::isProblem).count();
    long warnings = findings.stream().filter(each -> each.severity() == Severity.WARNING).count();
    text.append('\n')
        .append(count(problems, "problem"))
        .append(", ")
        .append(count(warnings, "warning"));
    return text.append(unseen.isEmpty() ? "\n" : ". Not examined: " + unseen + "\n").toString();
  }

  /// The same for `--json`. A number that is not known is null.
  JsonObject json() {
    List<Finding> findings = findings();
    double backup = BackupChecks.lastSeconds(nodes);
    return new JsonObject()
        .with("healthy", exitCode() == ExitCode.OK)
        .with("examined", title)
        .withText("not_examined", unseen)
        .with("last_backup", backup > 0 ? Instant.ofEpochSecond((long) backup).toString() : null)
        .with("nodes", nodes.stream().map(Checkup::json).toList())
        .with("findings", findings.stream().map(Finding::json).toList());
  }

  private static JsonObject json(Patient node) {
    return new JsonObject()
        .with("id", node.id())
        .with("location", node.place())
        .withText("version", node.field("trivet_version"))
        .with("memory_used_bytes", whole(node.metrics().sum("trivet_memory_used_bytes")))
        .with("disk_free_bytes", whole(node.metrics().least("trivet_disk_free_bytes")))
        .with("fsync_p99_seconds", node.syncSeconds())
        .with("clock_offset_seconds", node.clock().seconds())
        .with("certificate_valid_seconds", whole(node.certificateSeconds()));
  }

  private static @Nullable Long whole(double number) {
    return Double.isFinite(number) ? Long.valueOf(Math.round(number)) : null;
  }

  private List<String> line(Patient node) {
    double used = node.metrics().sum("trivet_memory_used_bytes");
    // The shards of a node share one budget: each one's limit has all the room that is left.
    double room = node.metrics().mostRoom("trivet_memory_used_bytes", "trivet_memory_limit_bytes");
    return List.of(
        node.id(),
        node.place(),
        node.field("trivet_version").isEmpty() ? "-" : node.field("trivet_version"),
        primaries(node),
        Double.isNaN(used) ? "-" : bytes(used) + " of " + bytes(used + room),
        bytes(node.metrics().least("trivet_disk_free_bytes")),
        time(node.syncSeconds()),
        time(node.clock().seconds()),
        time(node.certificateSeconds()));
  }

  private String primaries(Patient node) {
    List<Overview.Part> led = view == null ? List.of() : view.ledBy(node.id());
    return led.isEmpty()
        ? "-"
        : led.stream()
            .map(part -> part.number() == 0 ? "all" : Integer.toString(part.number()))
            .collect(Collectors.joining(","));
  }

  private static List<List<String>> withoutEmptyColumns(List<List<String>> lines) {
    List<Integer> kept =
        IntStream.range(0, lines.getFirst().size())
            .filter(
                column -> lines.stream().skip(1).anyMatch(line -> !line.get(column).equals("-")))
            .boxed()
            .toList();
    return lines.stream().map(line -> kept.stream().map(line::get).toList()).toList();
  }

  private static String count(long count, String noun) {
    return (count == 0 ? "no" : Long.toString(count)) + " " + noun + (count == 1 ? "" : "s");
  }
}
