package io.trivet.server.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.jvm.ClassLoaderMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.DoubleSupplier;

/// The registry of the node's metrics: declared in [MetricSpecs], bound here to whoever has the
/// number, and written in Prometheus's text formats.
///
/// Each member of a node has a registry of its own ([#ofMember]), whose metrics go when it is
/// closed. Where there are several they have their shard as one more label.
///
/// Suppliers are called when the metrics are read, at most a few times a second; they must be
/// quick, must not block, and must tolerate any thread. One that does not know its number answers
/// NaN.
///
/// Threads: any.
public final class Metrics implements AutoCloseable {
  private static final String COUNTER_SUFFIX = "_total";
  private static final String SHARD = "shard";

  private final PrometheusMeterRegistry registry;
  private final SharedFamilies families;

  /// The value of the label; empty if there is none.
  private final String shard;

  /// Held by those who read, so that nobody reads what has been closed.
  private final ReadWriteLock reads;

  private final Deque<Runnable> parts = new ConcurrentLinkedDeque<>();

  /// Micrometer refers to the objects of its meters weakly.
  private final Queue<DoubleSupplier> suppliers = new ConcurrentLinkedQueue<>();

  private final Set<MetricSpec> bound;

  private final boolean isRead;

  /// A registry with the metrics of the JVM and of the process, and no others yet.
  public Metrics() {
    registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    families = new SharedFamilies();
    shard = "";
    isRead = true;
    reads = new ReentrantReadWriteLock();
    bound = ConcurrentHashMap.newKeySet();
    JvmGcMetrics collections = new JvmGcMetrics();
    parts.add(registry::close);
    parts.add(collections::close);
    registry.throwExceptionOnRegistrationFailure();
    registry.getPrometheusRegistry().register(families);
    new ClassLoaderMetrics().bindTo(registry);
    new JvmMemoryMetrics().bindTo(registry);
    new JvmThreadMetrics().bindTo(registry);
    new FileDescriptorMetrics().bindTo(registry);
    new ProcessorMetrics().bindTo(registry);
    new UptimeMetrics().bindTo(registry);
    collections.bindTo(registry);
  }

  private Metrics(Metrics node, String shard, boolean isRead) {
    this.isRead = isRead;
    this.registry = node.registry;
    this.families = node.families;
    this.shard = shard;
    this.reads = node.reads;
    this.bound = node.bound;
  }

  /// The metrics of a member, to be closed before what they look at.
  ///
  /// @param shardNumber as the label shows it; empty if the node can have but one member
  public Metrics ofMember(String shardNumber) {
    return new Metrics(this, shardNumber, isRead);
  }

  /// More metrics with the same labels, to be closed on their own and before these.
  public Metrics part() {
    return new Metrics(this, shard, isRead);
  }

  /// Metrics that nobody will read: binding them has no effect.
  public Metrics unread() {
    return new Metrics(this, shard, false);
  }

  /// Binds a gauge or a counter without a label.
  public void bind(MetricSpec spec, DoubleSupplier number) {
    register(spec, Tags.empty(), number);
  }

  /// Binds a gauge or a counter for one value of its label.
  public void bind(MetricSpec spec, String labelValue, DoubleSupplier number) {
    register(spec, Tags.of(spec.label(), labelValue), number);
  }

  /// A new histogram that is shown as the metric. It has one writer at a time.
  public LatencyHistogram histogram(MetricSpec spec) {
    LatencyHistogram histogram = new LatencyHistogram();
    show(
        () -> MetricSnapshots.of(Exposition.histogram(spec, labels(), histogram.snapshot())), spec);
    return histogram;
  }

  /// Shows the counters of the commands.
  public void bindCommands(CommandMetrics commands) {
    show(
        new CommandExposition(commands, labels()),
        MetricSpecs.COMMAND_DURATION,
        MetricSpecs.COMMAND_FAILURES,
        MetricSpecs.COMMAND_REJECTIONS);
  }

  /// Shows the counters of the errors.
  public void bindErrors(ErrorMetrics errors) {
    show(
        () ->
            MetricSnapshots.of(
                Exposition.counters(MetricSpecs.ERRORS, labels(), errors.sinceStart())),
        MetricSpecs.ERRORS);
  }

  /// Those of some declared metrics that nothing is bound to, so that the server's start can be
  /// checked.
  public List<MetricSpec> unbound(List<MetricSpec> declared) {
    List<MetricSpec> unbound = new ArrayList<>(declared);
    unbound.removeAll(bound);
    return List.copyOf(unbound);
  }

  /// Writes all metrics.
  ///
  /// @param contentType `text/plain` or `application/openmetrics-text`, with parameters
  public void write(OutputStream out, String contentType) throws IOException {
    reads.readLock().lock();
    try {
      registry.scrape(out, contentType);
    } finally {
      reads.readLock().unlock();
    }
  }

  /// All metrics, in the plain text format.
  public String text() {
    reads.readLock().lock();
    try {
      return registry.scrape();
    } finally {
      reads.readLock().unlock();
    }
  }

  /// Returns when nobody reads these metrics any more.
  @Override
  public void close() {
    reads.writeLock().lock();
    try {
      parts.reversed().forEach(Runnable::run);
      parts.clear();
    } finally {
      reads.writeLock().unlock();
    }
  }

  private void register(MetricSpec spec, Tags own, DoubleSupplier number) {
    if (!isRead) {
      return;
    }
    suppliers.add(number);
    bound.add(spec);
    Tags tags = shard.isEmpty() ? own : own.and(SHARD, shard);
    Meter meter =
        switch (spec.type()) {
          case GAUGE ->
              Gauge.builder(spec.name(), number, DoubleSupplier::getAsDouble)
                  .description(spec.meaning())
                  .tags(tags)
                  .register(registry);
          case COUNTER ->
              FunctionCounter.builder(familyName(spec), number, DoubleSupplier::getAsDouble)
                  .description(spec.meaning())
                  .tags(tags)
                  .register(registry);
          case HISTOGRAM -> throw new IllegalArgumentException(spec.name() + " is a histogram");
        };
    parts.add(() -> registry.remove(meter));
  }

  private void show(MultiCollector collector, MetricSpec... specs) {
    if (!isRead) {
      return;
    }
    families.add(collector);
    parts.add(() -> families.remove(collector));
    bound.addAll(List.of(specs));
  }

  private Labels labels() {
    return shard.isEmpty() ? Labels.EMPTY : Labels.of(SHARD, shard);
  }

  /// The name of a counter without the suffix that the text format adds.
  static String familyName(MetricSpec spec) {
    String name = spec.name();
    return name.endsWith(COUNTER_SUFFIX)
        ? name.substring(0, name.length() - COUNTER_SUFFIX.length())
        : name;
  }
}
