package io.trivet.it.kubernetes;

import static io.trivet.it.kubernetes.ApiServer.objects;
import static io.trivet.it.kubernetes.ApiServer.text;

import io.trivet.it.nemesis.NamespaceGround;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.json.JSONObject;

/// Stands in for the scheduler, the kubelet and the cluster's DNS. Every pod gets a new IP address.
///
/// Threads: its own, and the test's.
final class SimKubelet implements AutoCloseable {
  private final ApiServer api;
  private final NamespaceGround ground;
  private final Path directory;
  private final Path etc;
  private final Map<String, SimPod> pods = new ConcurrentHashMap<>();
  private final Map<String, Map<String, ?>> reported = new ConcurrentHashMap<>();
  private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
  private final Future<?> loop;

  private int lastHost;
  private volatile Set<String> pending = Set.of();

  SimKubelet(ApiServer api, NamespaceGround ground, Path directory) throws IOException {
    this.api = api;
    this.ground = ground;
    this.directory = directory;
    this.etc = Files.createDirectories(directory.resolve("etc"));
    Files.writeString(etc.resolve("nsswitch.conf"), "hosts: files\n");
    this.loop = thread.scheduleWithFixedDelay(this::sync, 0, 1, TimeUnit.SECONDS);
  }

  private void sync() {
    try {
      publishNames();
      for (JSONObject pod : api.list("pods")) {
        sync(pod);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void sync(JSONObject pod) throws IOException {
    String name = text(pod, "/metadata/name");
    String uid = text(pod, "/metadata/uid");
    SimPod running = pods.get(uid);
    if (!text(pod, "/metadata/deletionTimestamp").isEmpty()) {
      if (running == null || running.terminate()) {
        pods.remove(uid);
        api.send(
            "DELETE",
            "pods/" + name,
            Map.of("gracePeriodSeconds", 0, "preconditions", Map.of("uid", uid)));
      }
    } else if (running != null) {
      Map<String, ?> status = running.supervise();
      if (!status.equals(reported.put(uid, status))) {
        api.send("PATCH", "pods/" + name + "/status", Map.of("status", status));
      }
    } else if (!pending.contains(name) && hasClaims(pod)) {
      api.send(
          "POST",
          "pods/" + name + "/binding",
          Map.of("metadata", Map.of("name", name), "target", Map.of("name", "test")));
      pods.put(uid, new SimPod(api, pod, ground, ++lastHost, directory));
    }
  }

  private boolean hasClaims(JSONObject pod) throws IOException {
    List<String> usable =
        api.list("persistentvolumeclaims").stream()
            .filter(claim -> text(claim, "/metadata/deletionTimestamp").isEmpty())
            .map(claim -> text(claim, "/metadata/name"))
            .toList();
    return objects(pod, "/spec/volumes").stream()
        .map(volume -> text(volume, "/persistentVolumeClaim/claimName"))
        .allMatch(claim -> claim.isEmpty() || usable.contains(claim));
  }

  private void publishNames() throws IOException {
    List<String> lines = new ArrayList<>();
    lines.add(
        "127.0.0.1 localhost "
            + Files.readAllLines(Path.of("/proc/sys/kernel/hostname")).getFirst());
    for (JSONObject service : api.list("endpoints")) {
      for (JSONObject address : objects(service, "/subsets/0/addresses")) {
        if (address.has("hostname")) {
          lines.add(
              "%s %s.%s.default.svc.cluster.local"
                  .formatted(
                      address.get("ip"), address.get("hostname"), text(service, "/metadata/name")));
        }
      }
    }
    Files.move(
        Files.write(etc.resolve("hosts.next"), lines),
        etc.resolve("hosts"),
        StandardCopyOption.ATOMIC_MOVE);
  }

  /// Leaves new pods of exactly these names pending, so that the names do not resolve.
  void keepPending(String... names) {
    pending = Set.of(names);
  }

  /// The running pod of a name.
  SimPod pod(String name) {
    return pods.values().stream().filter(pod -> pod.name().equals(name)).findAny().orElseThrow();
  }

  /// Throws what has stopped the kubelet, such as a failed liveness probe.
  void check() {
    if (loop.isDone()) {
      throw new AssertionError("the kubelet has stopped", loop.exceptionNow());
    }
  }

  @Override
  public void close() {
    thread.close();
    pods.values().forEach(SimPod::kill);
  }
}
