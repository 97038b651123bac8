package io.trivet.it.kubernetes;

import static io.trivet.it.kubernetes.ApiServer.objects;
import static io.trivet.it.kubernetes.ApiServer.text;

import io.trivet.it.group.Patience;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// The release `trivet` of the chart, and what an operator does to it.
record HelmRelease(ApiServer api, SimKubelet kubelet) {
  /// Runs `helm install`, `upgrade` or `template` with comma-separated values.
  String helm(String verb, String values) {
    return api.run(
        "helm %s trivet ../deploy/helm/trivet --timeout=2m%s"
            .formatted(verb, values.isEmpty() ? "" : " --set=" + values));
  }

  /// Changes some values, and keeps the others.
  void upgrade(String values) {
    helm("upgrade --reuse-values", values);
  }

  /// Waits until there are exactly so many pods, all in the Service and none of them an old one.
  void awaitReady(int count, List<String> oldUids) {
    await(() -> {
      List<String> uids = uids();
      List<String> ready =
          objects(api.get("endpoints/trivet"), "/subsets/0/addresses").stream()
              .map(address -> text(address, "/targetRef/uid"))
              .toList();
      return uids.size() == count && ready.containsAll(uids) && Collections.disjoint(uids, oldUids);
    });
  }

  /// Waits for a condition, and lists the pods if it fails.
  void await(Patience.Condition condition) {
    Patience.until(
        () -> api.run("kubectl get pods,pvc,endpoints"),
        () -> {
          kubelet.check();
          LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1_000));
          return condition.holds();
        });
  }

  /// The UIDs of the nodes' pods, by ordinal.
  List<String> uids() throws IOException {
    return api.list("pods?labelSelector=app.kubernetes.io/name=trivet").stream()
        .map(pod -> text(pod, "/metadata/uid"))
        .toList();
  }

  /// Evicts a pod as `kubectl drain` does, and returns the HTTP status.
  int evict(String pod) throws IOException {
    Map<String, ?> eviction =
        Map.of("apiVersion", "policy/v1", "kind", "Eviction", "metadata", Map.of("name", pod));
    return api.send("POST", "pods/" + pod + "/eviction", eviction).getInt("code");
  }

  /// Creates or updates a Secret.
  void putSecret(String name, Map<String, String> values) throws IOException {
    Map<String, ?> secret = Map.of("metadata", Map.of("name", name), "stringData", values);
    if (!api.send("POST", "secrets", secret).has("data")) {
      api.send("PUT", "secrets/" + name, secret);
    }
  }
}
