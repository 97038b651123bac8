package io.trivet.server.command.server;

import io.trivet.server.config.ConfigAccess;
import io.trivet.server.config.DurabilityOptions;
import io.trivet.server.crossshard.host.RunningShards;
import io.trivet.server.link.LinkReport;
import io.trivet.server.mirror.LinkFigures;
import io.trivet.server.script.Catalog;
import io.trivet.server.script.Scripts;
import io.trivet.server.view.BackupControl;
import io.trivet.server.view.Checkpoints;
import io.trivet.server.view.ClusterAccess;
import io.trivet.server.view.InfoCounter;
import io.trivet.server.view.NodeMembers;
import io.trivet.server.view.ServerAccess;
import io.trivet.server.view.SessionAccess;
import io.trivet.server.view.StorageFacts;
import io.trivet.storage.tier.Tier;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/// The sections of INFO about memory and about what is on disk.
final class InfoMemory {

  private InfoMemory() {}

  static void memory(InfoText text, SessionAccess session) {
    ServerAccess server = session.server();
    NodeMembers members = session.members();
    long used = members.sum(member -> member.storage().keyspaceBytes());
    long peak = Math.max(used, members.sum(member -> member.storage().peakKeyspaceBytes()));
    long unwritten = members.sum(member -> unwritten(member.storage()));
    long resident = server.facts().residentBytes();
    text.section("Memory");
    text.bytes("used_memory", used);
    text.bytes("used_memory_rss", resident);
    text.bytes("used_memory_peak", peak);
    text.field("used_memory_peak_perc", percent(used, peak));
    long clients = session.clientCounts().bufferBytes();
    text.field("used_memory_overhead", clients + unwritten);
    text.zeros("used_memory_startup");
    text.field("used_memory_dataset", used);
    text.field("used_memory_dataset_perc", percent(used, used));
    text.field("allocator_allocated", used);
    text.field("allocator_active", resident);
    text.field("allocator_resident", resident);
    text.zeros("allocator_muzzy");
    text.bytes("total_system_memory", server.facts().machineBytes());
    scripts(text, server.scripts());
    text.bytes(
        "maxmemory",
        session.spansNode()
            ? members.max(member -> member.storage().nodeLimitBytes())
            : server.storage().keyspaceLimitBytes());
    text.field("maxmemory_policy", shown(server, "maxmemory-policy"));
    text.flag("trivet_memory_full", members.any(member -> member.storage().isMemoryFull()));
    double ratio = used == 0 ? 0 : (double) resident / used;
    text.field("allocator_frag_ratio", ratio, 2);
    text.field("allocator_frag_bytes", resident - used);
    text.field("allocator_rss_ratio", 1, 2);
    text.zeros("allocator_rss_bytes");
    text.field("rss_overhead_ratio", 1, 2);
    text.zeros("rss_overhead_bytes");
    text.field("mem_fragmentation_ratio", ratio, 2);
    text.field("mem_fragmentation_bytes", resident - used);
    text.zeros("mem_overhead_db_hashtable_rehashing");
    text.zeros("mem_not_counted_for_evict", "mem_replication_backlog");
    text.zeros("mem_total_replication_buffers", "mem_clients_slaves");
    text.field("mem_clients_normal", clients);
    text.zeros("mem_cluster_links");
    text.field("mem_aof_buffer", unwritten);
    text.field("mem_allocator", "libc");
    text.zeros("active_defrag_running", "lazyfree_pending_objects", "lazyfreed_objects");
  }

  /// Scripts and functions share their interpreters, which count as those of EVAL.
  private static void scripts(InfoText text, Scripts scripts) {
    long interpreterBytes = scripts.interpreters().memoryBytes();
    Catalog catalog = scripts.functions().lastSeen();
    text.bytes("used_memory_lua", interpreterBytes);
    text.field("used_memory_vm_eval", interpreterBytes);
    text.field("used_memory_scripts_eval", scripts.cache().bytes());
    text.field("number_of_cached_scripts", scripts.cache().count());
    text.field("number_of_functions", catalog.functionCount());
    text.field("number_of_libraries", catalog.libraries().size());
    text.zeros("used_memory_vm_functions");
    text.bytes("used_memory_vm_total", interpreterBytes);
    text.field("used_memory_functions", catalog.bytes());
    text.bytes("used_memory_scripts", scripts.cache().bytes() + catalog.bytes());
  }

  static void persistence(InfoText text, SessionAccess session) {
    ServerAccess server = session.server();
    StorageFacts storage = server.storage();
    NodeMembers members = session.members();
    Checkpoints saves = session.checkpoints();
    long savingMs = saves.savingMs();
    long currentSeconds = savingMs < 0 ? -1 : TimeUnit.MILLISECONDS.toSeconds(savingMs);
    long lastSeconds =
        storage.lastCheckpointMs() < 0
            ? -1
            : TimeUnit.MILLISECONDS.toSeconds(storage.lastCheckpointMs());
    text.section("Persistence");
    text.flag("loading", session.awaitsConversion());
    text.zeros("async_loading", "current_cow_peak", "current_cow_size");
    text.zeros("current_cow_size_age");
    text.field("current_fork_perc", 0, 2);
    text.zeros("current_save_keys_processed", "current_save_keys_total");
    text.field("rdb_changes_since_last_save", saves.changedKeys());
    text.flag("rdb_bgsave_in_progress", savingMs >= 0);
    text.field("rdb_last_save_time", TimeUnit.MILLISECONDS.toSeconds(saves.lastSaveMs()));
    text.field("rdb_last_bgsave_status", status(saves.failuresInARow() == 0));
    text.field("rdb_last_bgsave_time_sec", lastSeconds);
    text.field("rdb_current_bgsave_time_sec", currentSeconds);
    text.field("rdb_saves", saves.completed());
    text.zeros("rdb_last_cow_size", "rdb_last_load_keys_expired");
    text.field(
        "rdb_last_load_keys_loaded", members.sum(member -> member.storage().recoveredKeys()));
    text.flag("aof_enabled", !DurabilityOptions.isVolatile(server.config()));
    text.flag("aof_rewrite_in_progress", savingMs >= 0);
    text.zeros("aof_rewrite_scheduled");
    text.field("aof_last_rewrite_time_sec", lastSeconds);
    text.field("aof_current_rewrite_time_sec", currentSeconds);
    text.field("aof_last_bgrewrite_status", status(saves.failuresInARow() == 0));
    text.field("aof_rewrites", saves.completed());
    text.field("aof_rewrites_consecutive_failures", saves.failuresInARow());
    text.field(
        "aof_last_write_status", status(!members.any(member -> !member.storage().isLogWorking())));
    text.zeros("aof_last_cow_size", "module_fork_in_progress", "module_fork_last_cow_size");
    text.field(
        "aof_current_size",
        members.sum(
            member -> member.storage().appendedSequence() - member.storage().redoSequence()));
    text.zeros("aof_base_size", "aof_pending_rewrite");
    text.field("aof_buffer_length", members.sum(member -> unwritten(member.storage())));
    text.flag("aof_pending_bio_fsync", storage.durableSequence() < storage.writtenSequence());
    text.zeros("aof_delayed_fsync");
    text.field("trivet_log_appended_sequence", storage.appendedSequence());
    text.field("trivet_log_written_sequence", storage.writtenSequence());
    text.field("trivet_log_durable_sequence", storage.durableSequence());
    text.field("trivet_log_committed_sequence", storage.committedSequence());
    text.field("trivet_checkpoint_redo_sequence", storage.redoSequence());
    text.field(
        "trivet_checkpoint_dirty_entries", members.sum(member -> member.storage().dirtyEntries()));
    text.field("trivet_cold_reads", members.total(InfoCounter.COLD_READS));
    text.field("trivet_cold_page_reads", members.total(InfoCounter.COLD_PAGE_READS));
    text.field("trivet_disk_free_bytes", storage.diskFreeBytes());
    text.field("trivet_disk_size_bytes", storage.diskSizeBytes());
    corruption(text, session);
    writeStall(text, session);
    backups(text, server.backups());
    links(text, server.runningShards());
    Tier tier = server.tier();
    if (tier != null) {
      TierCommand.describe(text, tier);
    }
  }

  /// The links of all primaries on this node, if there are any.
  private static void links(InfoText text, RunningShards shards) {
    List<LinkReport.Status> links =
        shards.all().stream()
            .flatMap(each -> new LinkFigures(shards, each.shard()).statuses().stream())
            .toList();
    if (!links.isEmpty()) {
      text.field(
          "trivet_mirror_lag_ms",
          links.stream().mapToLong(LinkReport.Status::lagMs).max().orElseThrow());
      text.field(
          "trivet_mirror_broken_links",
          links.stream()
              .filter(link -> !link.problem().isEmpty())
              .map(LinkReport.Status::name)
              .distinct()
              .count());
    }
  }

  /// The node port of a cluster answers for all copies on the node.
  private static void corruption(InfoText text, SessionAccess session) {
    ClusterAccess cluster = session.server().cluster();
    String reason = session.server().facts().corruption();
    if (cluster != null && session.isOnOwnPort()) {
      reason = String.join("; ", cluster.maps().corruptCopies().values());
    }
    text.flag("trivet_copy_corrupt", !reason.isEmpty());
    if (!reason.isEmpty()) {
      text.field("trivet_copy_corrupt_reason", reason.replaceAll("\\p{Cntrl}", " "));
    }
  }

  /// It concerns one member, so the node port of a cluster does not have it.
  private static void writeStall(InfoText text, SessionAccess session) {
    String reason = session.server().storage().writeStall();
    if (!reason.isEmpty() && (session.server().cluster() == null || !session.isOnOwnPort())) {
      text.field("trivet_writes_stuck_reason", reason);
    }
  }

  private static void backups(InfoText text, BackupControl backups) {
    BackupControl.Archive archive = backups.archive();
    text.field("trivet_backup_last_time", TimeUnit.MILLISECONDS.toSeconds(backups.lastBackupMs()));
    text.flag("trivet_backup_in_progress", backups.copies() > 0);
    text.field("trivet_backup_last_error", backups.scheduleError());
    text.field("trivet_archive_status", archive.status().name().toLowerCase(Locale.ROOT));
    text.field("trivet_archive_sequence", archive.sequence());
    text.field("trivet_archive_lag_seconds", TimeUnit.MILLISECONDS.toSeconds(archive.lagMs()));
    text.field("trivet_archive_lag_bytes", archive.lagBytes());
    text.field("trivet_archive_failures", archive.failures());
    text.field("trivet_archive_breaks", archive.breaks());
    text.field("trivet_archive_last_error", archive.error());
  }

  private static String status(boolean isWell) {
    return isWell ? "ok" : "err";
  }

  /// Bytes of the log that the operating system does not have.
  private static long unwritten(StorageFacts storage) {
    return storage.appendedSequence() - storage.writtenSequence();
  }

  private static String shown(ServerAccess server, String option) {
    return server.config().show(List.of(option), ConfigAccess.LOCAL).getOrDefault(option, "");
  }

  private static String percent(long part, long whole) {
    double percent = whole == 0 ? 0 : part * 100.0 / whole;
    return InfoText.decimal(percent, 2) + "%";
  }
}
