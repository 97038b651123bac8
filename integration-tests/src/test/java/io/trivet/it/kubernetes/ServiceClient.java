package io.trivet.it.kubernetes;

import static io.trivet.it.kubernetes.ApiServer.objects;
import static io.trivet.it.kubernetes.ApiServer.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.it.group.Patience;
import io.trivet.it.wire.Wire;
import io.trivet.it.wire.WireReply;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MalformedMapException;
import io.trivet.raft.map.MapText;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import javax.net.SocketFactory;
import org.json.JSONObject;

/// Appends rising numbers to lists in all shards, through the ready endpoints of the Service.
///
/// Threads: its own writes; the test's checks.
final class ServiceClient implements AutoCloseable {
  private static final int LISTS = 16;

  private final ApiServer api;
  private final SocketFactory sockets;
  private final String password;
  private final Set<Long> acknowledged = ConcurrentHashMap.newKeySet();
  private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();

  private long next;

  /// Starts to write.
  ServiceClient(ApiServer api, SocketFactory sockets) throws IOException {
    this.api = api;
    this.sockets = sockets;
    this.password = PodVolumes.decoded(api.get("secrets/trivet"), "password");
    var _ = thread.scheduleWithFixedDelay(this::write, 0, 500, TimeUnit.MILLISECONDS);
  }

  private void write() {
    try (Wire wire = connect()) {
      for (int i = 0; i < 100 && !thread.isShutdown(); i++) {
        long number = next++;
        if (!wire.call("RPUSH", "list" + number % LISTS, Long.toString(number)).isError()) {
          acknowledged.add(number);
        }
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
      }
    } catch (IOException _) {
      // The outcome is unknown, and the number is not sent again.
    }
  }

  /// Waits for more writes, and asserts that each acknowledged one is stored exactly once.
  void assertNothingLost() throws IOException {
    int before = acknowledged.size();
    Patience.until(() -> "more writes", () -> acknowledged.size() > before + LISTS);
    Set<Long> missing = new TreeSet<>(acknowledged);
    List<Long> stored = new ArrayList<>();
    try (Wire wire = connect()) {
      for (int list = 0; list < LISTS; list++) {
        WireReply reply = wire.call("LRANGE", "list" + list, "0", "-1");
        assertThat(reply.isError()).as(reply::toString).isFalse();
        reply.children().forEach(each -> stored.add(Long.valueOf(each.text())));
      }
    }
    stored.forEach(missing::remove);
    assertThat(missing).as("lost writes").isEmpty();
    assertThat(stored).doesNotHaveDuplicates();
  }

  /// The cluster map of any ready pod.
  ClusterMap map() throws IOException {
    try (Wire wire = connect()) {
      return MapText.decode(wire.call("CLUSTER", "MAP").text());
    } catch (MalformedMapException e) {
      throw new IOException(e);
    }
  }

  private Wire connect() throws IOException {
    List<InetSocketAddress> ready = endpoints(api);
    if (ready.isEmpty()) {
      throw new IOException("no pod is ready");
    }
    InetSocketAddress address = ready.get(acknowledged.size() % ready.size());
    return Wire.connect(sockets.createSocket(), address, 2_000, 10_000).login(password);
  }

  /// Where the Service sends clients.
  static List<InetSocketAddress> endpoints(ApiServer api) throws IOException {
    JSONObject service = api.get("endpoints/trivet");
    String port = text(service, "/subsets/0/ports/0/port");
    return objects(service, "/subsets/0/addresses").stream()
        .map(each -> new InetSocketAddress(each.getString("ip"), Integer.parseInt(port)))
        .toList();
  }

  @Override
  public void close() {
    thread.close();
  }
}
