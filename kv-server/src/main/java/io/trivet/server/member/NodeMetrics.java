package io.trivet.server.member;

import io.trivet.server.config.Config;
import io.trivet.server.config.NetworkOptions;
import io.trivet.server.metrics.MetricSpecs;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.session.ClientRegistry;
import io.trivet.server.session.Traffic;
import io.trivet.storage.memory.Native;
import io.trivet.storage.memory.ProcessMemory;
import java.util.function.DoubleSupplier;

/// What `/metrics` shows of a member's clients and of the process: each number is read when it is
/// asked for.
public final class NodeMetrics {

  private NodeMetrics() {}

  static void bind(Metrics metrics, Services services, Config config) {
    metrics.bindCommands(services.recorder().metrics());
    metrics.bindErrors(services.errors());
    bindClients(metrics, services.clients(), services.traffic());
    metrics.bind(
        MetricSpecs.MEMORY_CLIENTS, once(services.clients(), services.clients()::bufferBytes));
    metrics.bind(MetricSpecs.CONNECTIONS_LIMIT, () -> config.get(NetworkOptions.MAX_CLIENTS));
  }

  /// Binds what the members of a node have in common.
  public static void bindProcess(Metrics metrics) {
    metrics.bind(MetricSpecs.MEMORY_RESIDENT, ProcessMemory::residentBytes);
    metrics.bind(MetricSpecs.MEMORY_NATIVE, Native::allocatedBytes);
  }

  private static void bindClients(Metrics metrics, ClientRegistry clients, Traffic traffic) {
    metrics.bind(MetricSpecs.CONNECTIONS, once(clients, clients::count));
    metrics.bind(MetricSpecs.CONNECTIONS_BLOCKED, once(clients, clients::blockedCount));
    metrics.bind(MetricSpecs.CONNECTIONS_ACCEPTED, traffic::connectionsSinceStart);
    metrics.bind(MetricSpecs.CONNECTIONS_REFUSED, traffic::refusedSinceStart);
    metrics.bind(MetricSpecs.NETWORK_RECEIVED, traffic::receivedSinceStart);
    metrics.bind(MetricSpecs.NETWORK_SENT, traffic::sentSinceStart);
  }

  /// The node port reports its clients only while no home member does, so that sums are right.
  private static DoubleSupplier once(ClientRegistry clients, DoubleSupplier number) {
    return () -> clients.isShownByHome() ? 0 : number.getAsDouble();
  }
}
