package io.trivet.server.command.server;

import io.trivet.server.acl.Denial;
import io.trivet.server.acl.DenialLog;
import io.trivet.server.config.ObservabilityOptions;
import io.trivet.server.metrics.CommandTotals;
import io.trivet.server.metrics.LatencySnapshot;
import io.trivet.server.pubsub.ChannelKind;
import io.trivet.server.view.InfoCounter;
import io.trivet.server.view.NodeMembers;
import io.trivet.server.view.ServerAccess;
import io.trivet.server.view.SessionAccess;
import io.trivet.server.view.TrafficFacts;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;

/// The sections of INFO that count: traffic, commands, their times, errors.
final class InfoStats {
  private static final double BYTES_PER_KILOBYTE = 1024;
  private static final double NS_PER_US = 1000;

  private InfoStats() {}

  static void traffic(InfoText text, SessionAccess session) {
    ServerAccess server = session.server();
    NodeMembers members = session.members();
    text.section("Stats");
    text.field("total_connections_received", members.total(InfoCounter.CONNECTIONS_ACCEPTED));
    text.field("total_commands_processed", members.total(InfoCounter.COMMANDS));
    text.field(
        "instantaneous_ops_per_sec", members.sum(member -> member.traffic().commandsPerSecond()));
    text.field("total_net_input_bytes", members.total(InfoCounter.RECEIVED_BYTES));
    text.field("total_net_output_bytes", members.total(InfoCounter.SENT_BYTES));
    text.zeros("total_net_repl_input_bytes", "total_net_repl_output_bytes");
    text.field(
        "instantaneous_input_kbps", kilobytes(members, TrafficFacts::receivedBytesPerSecond), 2);
    text.field(
        "instantaneous_output_kbps", kilobytes(members, TrafficFacts::sentBytesPerSecond), 2);
    text.field("instantaneous_input_repl_kbps", 0, 2);
    text.field("instantaneous_output_repl_kbps", 0, 2);
    text.field("rejected_connections", members.total(InfoCounter.CONNECTIONS_REFUSED));
    text.field("sync_full", members.total(InfoCounter.FULL_RESYNCS));
    text.field("sync_partial_ok", members.total(InfoCounter.PARTIAL_RESYNCS));
    text.zeros("sync_partial_err");
    text.field("expired_subkeys", members.total(InfoCounter.EXPIRED_FIELDS));
    text.field("expired_keys", members.total(InfoCounter.EXPIRED_KEYS));
    text.field("expired_stale_perc", 0, 2);
    text.zeros("expired_time_cap_reached_count", "expire_cycle_cpu_milliseconds");
    text.field("evicted_keys", members.total(InfoCounter.EVICTED_KEYS));
    text.field("evicted_clients", members.total(InfoCounter.EVICTED_CLIENTS));
    text.field("evicted_scripts", members.total(InfoCounter.EVICTED_SCRIPTS));
    text.field(
        "client_query_buffer_limit_disconnections", members.total(InfoCounter.CLOSED_FOR_INPUT));
    text.field(
        "client_output_buffer_limit_disconnections", members.total(InfoCounter.CLOSED_FOR_OUTPUT));
    text.zeros("total_eviction_exceeded_time", "current_eviction_exceeded_time");
    text.field("keyspace_hits", members.total(InfoCounter.HITS));
    text.field("keyspace_misses", members.total(InfoCounter.MISSES));
    text.field("pubsub_channels", server.channels().count(ChannelKind.CHANNEL));
    text.field("pubsub_patterns", server.channels().count(ChannelKind.PATTERN));
    text.field("pubsubshard_channels", server.channels().count(ChannelKind.SHARD));
    text.zeros("latest_fork_usec", "total_forks", "migrate_cached_sockets");
    text.zeros("slave_expires_tracked_keys", "active_defrag_hits", "active_defrag_misses");
    text.zeros("active_defrag_key_hits", "active_defrag_key_misses");
    text.zeros("total_active_defrag_time", "current_active_defrag_time");
    text.field("tracking_total_keys", server.clients().tracking().keyCount());
    text.field("tracking_total_items", server.clients().tracking().itemCount());
    text.field("tracking_total_prefixes", server.clients().tracking().prefixCount());
    text.zeros("unexpected_error_replies");
    text.field(
        "total_error_replies", members.errors().values().stream().mapToLong(Long::longValue).sum());
    text.zeros("dump_payload_sanitizations");
    text.field("total_reads_processed", members.total(InfoCounter.SOCKET_READS));
    text.field("total_writes_processed", members.total(InfoCounter.SOCKET_WRITES));
    text.zeros("io_threaded_reads_processed", "io_threaded_writes_processed");
    text.zeros("reply_buffer_shrinks", "reply_buffer_expands");
    eventLoops(text, members);
    DenialLog denials = server.access().denials();
    text.field("acl_access_denied_auth", denials.count(Denial.Reason.AUTH));
    text.field("acl_access_denied_cmd", denials.count(Denial.Reason.COMMAND));
    text.field("acl_access_denied_key", denials.count(Denial.Reason.KEY));
    text.field("acl_access_denied_channel", denials.count(Denial.Reason.CHANNEL));
    text.field("acl_access_denied_db", denials.count(Denial.Reason.DATABASE));
    if (server.cluster() != null) {
      text.field("trivet_multi_slot_requests", members.total(InfoCounter.MULTI_SLOT_REQUESTS));
    }
  }

  private static double kilobytes(NodeMembers members, ToDoubleFunction<TrafficFacts> bytes) {
    return members.sum(member -> Math.round(bytes.applyAsDouble(member.traffic())))
        / BYTES_PER_KILOBYTE;
  }

  private static void eventLoops(InfoText text, NodeMembers members) {
    long commandsNs = members.total(InfoCounter.COMMANDS_NS);
    text.field("eventloop_cycles", members.total(InfoCounter.LOOP_TURNS));
    text.field(
        "eventloop_duration_sum",
        TimeUnit.NANOSECONDS.toMicros(members.total(InfoCounter.LOOP_NS)));
    text.field("eventloop_duration_cmd_sum", TimeUnit.NANOSECONDS.toMicros(commandsNs));
    text.field(
        "instantaneous_eventloop_cycles_per_sec",
        members.sum(member -> member.traffic().loops().turnsPerSecond()));
    text.field(
        "instantaneous_eventloop_duration_usec",
        TimeUnit.NANOSECONDS.toMicros(
            members.max(member -> member.traffic().loops().recentTurnNs())));
  }

  static void commands(InfoText text, SessionAccess session) {
    text.section("Commandstats");
    session
        .members()
        .commands()
        .forEach((name, totals) -> text.field("cmdstat_" + name, counts(totals)));
  }

  private static String counts(CommandTotals totals) {
    double us = totals.durations().sumNs() / NS_PER_US;
    return String.format(
        Locale.ROOT,
        "calls=%d,usec=%d,usec_per_call=%.2f,rejected_calls=%d,failed_calls=%d",
        totals.calls(),
        (long) us,
        totals.calls() == 0 ? 0 : us / totals.calls(),
        totals.rejectedCalls(),
        totals.failedCalls());
  }

  static void errors(InfoText text, SessionAccess session) {
    text.section("Errorstats");
    session
        .members()
        .errors()
        .forEach((word, count) -> text.field("errorstat_" + word, "count=" + count));
  }

  static void latencies(InfoText text, SessionAccess session) {
    ServerAccess server = session.server();
    text.section("Latencystats");
    if (!server.config().get(ObservabilityOptions.LATENCY_TRACKING)) {
      return;
    }
    List<Double> percentiles =
        server.config().get(ObservabilityOptions.LATENCY_TRACKING_INFO_PERCENTILES);
    session
        .members()
        .commands()
        .forEach((name, totals) -> {
          if (totals.calls() > 0) {
            text.field(
                "latency_percentiles_usec_" + name, percentiles(totals.durations(), percentiles));
          }
        });
  }

  private static String percentiles(LatencySnapshot durations, List<Double> percentiles) {
    StringJoiner line = new StringJoiner(",");
    for (double percent : percentiles) {
      line.add(
          String.format(
              Locale.ROOT,
              "p%s=%.3f",
              plain(percent),
              durations.percentileNs(percent) / NS_PER_US));
    }
    return line.toString();
  }

  /// Without a point and zeros that say nothing.
  private static String plain(double percent) {
    return percent == Math.rint(percent) ? Long.toString((long) percent) : Double.toString(percent);
  }
}
