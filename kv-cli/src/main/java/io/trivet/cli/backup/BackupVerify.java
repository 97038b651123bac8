package io.trivet.cli.backup;

import io.trivet.cli.node.JsonObject;
import io.trivet.cli.node.JsonOption;
import io.trivet.storage.key.Slot;
import io.trivet.storage.pack.PackInfo;
import io.trivet.storage.repository.ArchiveGap;
import io.trivet.storage.repository.BackupManifest;
import io.trivet.storage.repository.RestorePlan;
import io.trivet.storage.repository.ShardCopy;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `kv backup verify`: restores where it does no harm, and compares with what the primaries had.
@Command(
    name = "verify",
    mixinStandardHelpOptions = true,
    description = {
      "Restores into a scratch directory, and compares every slot with its primary's" + " digest.",
      "Exit code 0: the backup is complete and matches. 1: it is not, or a later part of its timelines is missing."
    })
final class BackupVerify implements Callable<Integer> {
  @Mixin private JsonOption json = new JsonOption();

  @Parameters(paramLabel = "PLACE", description = Backup.PLACE)
  private String place = "";

  @Mixin private MomentOptions moment = new MomentOptions();
  @Mixin private ScratchOptions scratch = new ScratchOptions();

  @Override
  public Integer call() throws IOException {
    RestorePlan plan = moment.choose(place);
    PrintWriter out = json.text();
    List<JsonObject> shards = new ArrayList<>();
    out.println(Words.plan(plan));
    for (ShardCopy shard : plan.shards()) {
      try (Scratch folder = scratch.make()) {
        Unpacking unpacked = Unpacking.unpack(shard, folder.path());
        for (PackInfo pack : shard.packs()) {
          var _ = shard.read(pack);
        }
        out.println(
            Words.heading(shard) + unpacked.describe() + ", " + finding(plan.backup(), unpacked));
        shards.add(
            new JsonObject()
                .with("shard", shard.number() == 0 ? null : Integer.valueOf(shard.number()))
                .with("keys", unpacked.keys())
                .with("sequence", unpacked.sequence())
                .with("compared_slots", unpacked.comparedSlots()));
      }
    }
    checkArchive(plan, out);
    json.print(
        new JsonObject().with("backup", BackupList.json(plan.backup())).with("shards", shards));
    return ExitCode.OK;
  }

  /// A plan that replays the archive has already read all the WAL that it needs.
  private void checkArchive(RestorePlan plan, PrintWriter out) throws IOException {
    for (ArchiveGap gap : moment.open(place).archive().gaps()) {
      if (plan.histories().isEmpty() && gap.follows(plan.backup())) {
        throw new IOException(
            gap.describe()
                + ". The backup is intact, but writes after the gap need a newer backup: run kv backup");
      }
      out.println("warning: " + gap.describe());
    }
  }

  private static String finding(BackupManifest backup, Unpacking unpacked) throws IOException {
    if (!backup.hasDigests()) {
      return "checksums valid; the backup has no digests to compare with";
    }
    if (unpacked.comparedSlots() < Slot.COUNT) {
      throw new IOException(
          "the backup has digests of %d slots only".formatted(unpacked.comparedSlots()));
    }
    return "all " + Slot.COUNT + " slots equal to the primary's digests";
  }
}
