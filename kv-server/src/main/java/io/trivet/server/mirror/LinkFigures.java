package io.trivet.server.mirror;

import io.trivet.server.crossshard.host.LinkService;
import io.trivet.server.crossshard.host.RunningShards;
import io.trivet.server.link.LinkReport;
import io.trivet.server.metrics.MetricSpecs;
import io.trivet.server.metrics.Metrics;
import java.util.List;
import java.util.function.ToLongFunction;

/// What a member knows about its shard's links. It knows of none unless it is the primary.
///
/// Threads: any.
public record LinkFigures(RunningShards shards, int shard) {

  /// Registers the gauges.
  public void bind(Metrics metrics) {
    metrics.bind(MetricSpecs.MIRROR_LINKS, () -> statuses().size());
    metrics.bind(
        MetricSpecs.MIRROR_BROKEN_LINKS,
        () -> statuses().stream().filter(link -> !link.problem().isEmpty()).count());
    metrics.bind(MetricSpecs.MIRROR_LAG, () -> highest(LinkReport.Status::lagMs) / 1e3);
    metrics.bind(MetricSpecs.MIRROR_RETAINED, () -> highest(LinkReport.Status::retainedBytes));
  }

  private long highest(ToLongFunction<LinkReport.Status> figure) {
    return statuses().stream().mapToLong(figure).max().orElse(0);
  }

  /// The status of each link.
  public List<LinkReport.Status> statuses() {
    LinkService links = shards.links(shard);
    return links == null ? List.of() : links.report().statuses();
  }

  /// From where on any link needs the WAL; `Long.MAX_VALUE` if none does.
  public long neededSequence() {
    LinkService links = shards.links(shard);
    if (links == null) {
      return Long.MAX_VALUE;
    }
    LinkReport report = links.report();
    return report.links().stream().mapToLong(report::neededSequence).min().orElse(Long.MAX_VALUE);
  }
}
