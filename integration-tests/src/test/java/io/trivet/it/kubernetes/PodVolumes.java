package io.trivet.it.kubernetes;

import static io.trivet.it.kubernetes.ApiServer.objects;
import static io.trivet.it.kubernetes.ApiServer.text;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.json.JSONObject;

/// A pod's volumes as the kubelet provides them: owned by root and the pod's `fsGroup`, with the
/// files of Secrets and ConfigMaps behind a symbolic link that is replaced atomically.
final class PodVolumes {
  private final ApiServer api;
  private final JSONObject pod;
  private final Path home;
  private final int group;
  private final Map<String, Path> paths = new HashMap<>();

  /// @param home the pod's directory; claims are stored beside it
  PodVolumes(ApiServer api, JSONObject pod, Path home) throws IOException {
    this.api = api;
    this.pod = pod;
    this.home = home;
    this.group = Integer.parseInt(text(pod, "/spec/securityContext/fsGroup"));
    for (JSONObject volume : objects(pod, "/spec/volumes")) {
      String claim = text(volume, "/persistentVolumeClaim/claimName");
      Path path = claim.isEmpty() ? home.resolve(volume.getString("name")) : claimed(claim);
      paths.put(volume.getString("name"), own(Files.createDirectories(path), 02775));
    }
    refresh();
  }

  private Path claimed(String claim) throws IOException {
    String uid = text(api.get("persistentvolumeclaims/" + claim), "/metadata/uid");
    if (uid.isEmpty()) {
      throw new IOException("no claim " + claim);
    }
    Path path = home.resolveSibling(claim + "." + uid);
    own(Files.createDirectories(path.resolve("lost+found")), 02770);
    return path;
  }

  /// The directory of a volume.
  Path path(String name) {
    return Objects.requireNonNull(paths.get(name));
  }

  /// Updates the files of Secrets and ConfigMaps.
  void refresh() throws IOException {
    for (JSONObject volume : objects(pod, "/spec/volumes")) {
      if (volume.has("secret")) {
        project(volume, "secret", api.get("secrets/" + text(volume, "/secret/secretName")));
      } else if (volume.has("configMap")) {
        project(volume, "configMap", api.get("configmaps/" + text(volume, "/configMap/name")));
      }
    }
  }

  private void project(JSONObject volume, String kind, JSONObject source) throws IOException {
    Path directory = path(volume.getString("name"));
    Path version = Path.of("..v" + text(source, "/metadata/resourceVersion"));
    if (!source.has("data") || Files.exists(directory.resolve(version))) {
      return;
    }
    Path files = own(Files.createDirectory(directory.resolve(version)), 02755);
    for (String key : source.getJSONObject("data").keySet()) {
      String value = kind.equals("secret") ? decoded(source, key) : text(source, "/data/" + key);
      own(
          Files.writeString(files.resolve(key), value),
          volume.getJSONObject(kind).getInt("defaultMode"));
      if (!Files.isSymbolicLink(directory.resolve(key))) {
        Files.createSymbolicLink(directory.resolve(key), Path.of("..data", key));
      }
    }
    Path link = Files.createSymbolicLink(directory.resolve("..data_tmp"), version);
    Files.move(link, directory.resolve("..data"), StandardCopyOption.ATOMIC_MOVE);
  }

  /// A value of a Secret.
  static String decoded(JSONObject secret, String key) {
    return new String(
        Base64.getDecoder().decode(text(secret, "/data/" + key)), StandardCharsets.UTF_8);
  }

  private Path own(Path path, int mode) throws IOException {
    Files.setAttribute(path, "unix:gid", group);
    return Files.setAttribute(path, "unix:mode", mode);
  }
}
