package io.trivet.cli.console;

import io.trivet.cli.backup.BackupRun;
import io.trivet.cli.cluster.Activity;
import io.trivet.cli.drill.HandOverDrill;
import io.trivet.cli.group.HandOver;
import io.trivet.cli.group.MemberView;
import io.trivet.cli.group.Shard;
import io.trivet.cli.node.ClientPort;
import io.trivet.server.web.OwnNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// What the buttons do. Each looks first whether it can, so that a click on an old picture does no
/// harm, and then begins a job.
final class Actions {
  private final OwnNode node;
  private final Jobs jobs;

  Actions(OwnNode node, Jobs jobs) {
    this.node = node;
    this.jobs = jobs;
  }

  /// Hands a shard over to its standby.
  ///
  /// @param from the node that the operator saw as its primary
  void handOver(Viewer viewer, String shard, String from) throws IOException, Refusal {
    Picture picture = viewer.look();
    Picture.Part part =
        picture.shards().stream()
            .filter(each -> Integer.toString(each.number()).equals(shard))
            .findFirst()
            .orElseThrow(() -> new Refusal(Refusal.NOT_FOUND, "No such shard."));
    requireWhole(picture, part);
    MemberView primary = part.primary();
    if (primary == null || !primary.member().id().equals(from)) {
      throw new Refusal(
          Refusal.CONFLICT, "The primary has changed. Check the shard and try again.");
    }
    jobs.begin(
        ("Failover " + picture.name(part)).strip(),
        viewer.user(),
        out -> out.accept(HandOver.make(part.group(), null, HandOver.TIMEOUT_SECONDS).line()));
  }

  /// Hands each shard over and back, under writes.
  void drill(Viewer viewer) throws IOException, Refusal {
    Picture picture = viewer.look();
    Activity activity = picture.activity();
    if (activity != null && (activity.openOperation() != null || !activity.repairs().isEmpty())) {
      throw new Refusal(
          Refusal.CONFLICT, "Shards are being moved, split or repaired. Try again afterwards.");
    }
    List<Shard> shards = new ArrayList<>();
    for (Picture.Part part : picture.shards()) {
      requireWhole(picture, part);
      shards.add(
          new Shard(
              picture.name(part),
              part.slots(),
              part.copies().stream().map(MemberView::member).toList()));
    }
    jobs.begin("Drill", viewer.user(), out -> new HandOverDrill(shards, out).run());
  }

  /// Backs everything up, to where the configuration of this node says.
  void backUp(Viewer viewer) throws IOException, Refusal {
    if (node.backupPlace().isEmpty()) {
      throw new Refusal(
          Refusal.CONFLICT,
          "No backup repository is configured. Set backup-to to a directory or s3://BUCKET/PREFIX and restart the node.");
    }
    ClientPort own = viewer.ownPort();
    jobs.begin(
        "Backup",
        viewer.user(),
        out -> out.accept(BackupRun.take(own, node.backupStore(), out).summary()));
  }

  private static void requireWhole(Picture picture, Picture.Part part) throws Refusal {
    if (part.copies().size() < 2 || !part.group().isWhole()) {
      String name = picture.name(part);
      String what =
          part.group().copiesInSync() > 1
              ? "Not every standby is in sync"
              : "No standby is in sync";
      throw new Refusal(Refusal.CONFLICT, what + (name.isEmpty() ? "." : " for " + name + "."));
    }
  }
}
