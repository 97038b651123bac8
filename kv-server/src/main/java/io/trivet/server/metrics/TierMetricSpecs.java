package io.trivet.server.metrics;

import static io.trivet.server.metrics.MetricSpec.counter;
import static io.trivet.server.metrics.MetricSpec.gauge;

import java.util.List;

/// The metrics of tiering.
public final class TierMetricSpecs {
  public static final MetricSpec LOCAL =
      gauge("trivet_tier_local_bytes", "Size of the node's checkpoints.");
  public static final MetricSpec LOCAL_LIMIT =
      gauge("trivet_tier_local_limit_bytes", "`tier-local-size` in bytes.");
  public static final MetricSpec REMOTE =
      gauge(
          "trivet_tier_remote_bytes",
          "Size of the packs that the node's copies use. Copies share packs.");
  public static final MetricSpec GARBAGE =
      gauge("trivet_tier_garbage_bytes", "The unused part of those packs, as of the last scan.");
  public static final MetricSpec MISSING_PACKS =
      gauge("trivet_tier_missing_packs", "Used packs that the last listing of the store lacked.");
  public static final MetricSpec DEFERRED_KEYS =
      gauge(
          "trivet_tier_deferred_keys",
          "Keys whose logged changes wait for the store. The WAL grows meanwhile.");
  public static final MetricSpec FAILING =
      gauge(
          "trivet_tier_failing",
          "1 while the store is unavailable, or moving or deleting values fails.");
  public static final MetricSpec REQUESTS =
      new MetricSpec(
          "trivet_tier_requests_total",
          MetricSpec.Type.COUNTER,
          "kind",
          "Requests to the store, without retries and further pages of listings.");
  public static final MetricSpec ERRORS =
      counter("trivet_tier_errors_total", "Requests that failed or timed out.");
  public static final MetricSpec READS =
      counter("trivet_tier_reads_total", "Answered reads of values.");
  public static final MetricSpec READ_SECONDS =
      counter("trivet_tier_read_seconds_total", "Time of those reads.");

  private TierMetricSpecs() {}

  static MetricSpecs.Section section() {
    return new MetricSpecs.Section(
        "Tiering",
        MetricSpecs.Scope.TIERED,
        List.of(
            LOCAL,
            LOCAL_LIMIT,
            REMOTE,
            GARBAGE,
            MISSING_PACKS,
            DEFERRED_KEYS,
            FAILING,
            REQUESTS,
            ERRORS,
            READS,
            READ_SECONDS));
  }
}
