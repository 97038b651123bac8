package io.trivet.server.member;

import io.trivet.server.config.AppendFsync;
import io.trivet.server.config.Config;
import io.trivet.server.config.DurabilityOptions;
import io.trivet.server.config.GroupSettings;
import io.trivet.storage.log.RecoveryReport;
import io.trivet.storage.replay.StartReport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What a start tells of the data: where it is, what was there, and what an acknowledgement means.
final class StartLog {

  private static final Logger LOG = LoggerFactory.getLogger(StartLog.class);

  private StartLog() {}

  static void tell(Config config, StartReport report) {
    if (DurabilityOptions.isVolatile(config)) {
      LOG.info("persistence=none: keys are only in memory, and a restart of all copies loses them");
      return;
    }
    LOG.info(
        "recovered keys={} redoSequence={} replayedBytes={} storeMs={} replayMs={} dir={}",
        report.keys(),
        report.redoSequence(),
        report.replayedBytes(),
        report.storeMs(),
        report.replayMs(),
        config.get(DurabilityOptions.DIR));
    RecoveryReport log = report.log();
    if (log.isDamaged() || !log.lostFiles().isEmpty()) {
      LOG.warn(
          "WAL truncated forced={} sequence={} cutBytes={} keptIn={}",
          log.isDamaged(),
          log.endSequence(),
          log.cutBytes(),
          log.lostFiles());
    }
    AppendFsync policy = config.get(DurabilityOptions.APPENDFSYNC);
    String proviso =
        GroupSettings.of(config) == null
            ? ""
            : " (unless the group has another policy, which is logged later)";
    LOG.info("durable appendfsync={}: {}{}", policy.word(), promise(policy), proviso);
  }

  private static String promise(AppendFsync policy) {
    return switch (policy) {
      case ALWAYS -> "acknowledged writes survive a kill and a power loss";
      case EVERYSEC ->
          "acknowledged writes survive a kill; a power loss loses about the last second";
      case NO -> "acknowledged writes survive a kill; a power loss loses those not yet on disk";
    };
  }
}
