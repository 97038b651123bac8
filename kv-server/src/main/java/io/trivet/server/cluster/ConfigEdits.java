package io.trivet.server.cluster;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.trivet.server.config.Config;
import io.trivet.server.config.ConfigException;
import io.trivet.server.config.DurabilityOptions;
import io.trivet.storage.disk.RealDisk;
import io.trivet.storage.frame.MetadataFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Detects which cluster-wide directives were edited in this node's configuration since its last
/// start (ADR 0090).
///
/// The [MetadataFile] `DIR/configured-options` has one UTF-8 line `NAME VALUE` for each such
/// directive in the configuration. Unknown names are ignored. Without a readable file, nothing
/// counts as edited.
///
/// Threads: any that may wait for the disk.
final class ConfigEdits {
  private static final Logger LOG = LoggerFactory.getLogger(ConfigEdits.class);

  /// Persistent: never change, never reuse.
  private static final String FILE = "configured-options";

  /// Persistent: never change, never reuse.
  private static final int KIND = 45;

  /// A line that version 0.3 did not write. Persistent: never change, never reuse.
  private static final String MARKER = "#2";

  /// Without the marker, the file says nothing about these.
  private static final Set<String> ADDED_LATER =
      Set.of("confirmed-reads", "group-auto-resume", "repair-after");

  private final Config config;

  @GuardedBy("this")
  private Map<String, String> directives;

  /// What the file has; null if that is unknown.
  @GuardedBy("this")
  private @Nullable Map<String, String> saved;

  ConfigEdits(Config config) {
    this.config = config;
    this.directives = config.configured().explicit();
  }

  /// The new values of the directives that were added, changed or removed, by name. A removed
  /// directive has its default.
  synchronized Map<String, String> read() {
    Map<String, String> before;
    try {
      ByteBuffer bytes = file().read();
      if (bytes == null) {
        return Map.of();
      }
      before = decode(bytes);
    } catch (IOException e) {
      LOG.warn(
          "cannot tell whether cluster-wide directives were edited, so the values of CONFIG SET"
              + " stay. Apply any edit with CONFIG SET reason={}",
          e.getMessage());
      return Map.of();
    }
    boolean isComplete = before.remove(MARKER) != null;
    saved = isComplete ? before : null;
    Map<String, String> now = directives;
    Map<String, String> edits = new HashMap<>(config.configured().all());
    edits.keySet().removeIf(name -> Objects.equals(before.get(name), now.get(name)));
    if (!isComplete) {
      edits.keySet().removeAll(ADDED_LATER);
    }
    return Collections.unmodifiableMap(edits);
  }

  /// Reads the configuration again after CONFIG REWRITE, whose changes are not edits.
  synchronized void reload() {
    try {
      directives = config.readConfigured().explicit();
    } catch (ConfigException e) {
      LOG.warn("the rewritten configuration is invalid; run kv doctor before the next start");
    }
  }

  /// Stores the present directives durably, so that the next start finds only later edits.
  synchronized void save() {
    if (directives.equals(saved)) {
      return;
    }
    try {
      file().replace(encode(directives));
      saved = directives;
    } catch (IOException e) {
      LOG.warn(
          "cannot record the cluster-wide directives, so the next start may miss or repeat an edit"
              + " of them. Check the disk reason={}",
          e.getMessage());
    }
  }

  private MetadataFile file() throws IOException {
    return new MetadataFile(RealDisk.at(config.get(DurabilityOptions.DIR)), FILE, KIND);
  }

  private static ByteBuffer encode(Map<String, String> values) {
    StringBuilder text = new StringBuilder(MARKER + "\n");
    new TreeMap<>(values).forEach((name, value) -> text.append(name + " " + value + "\n"));
    return StandardCharsets.UTF_8.encode(text.toString());
  }

  private static Map<String, String> decode(ByteBuffer bytes) {
    Map<String, String> values = new HashMap<>();
    for (String line : StandardCharsets.UTF_8.decode(bytes).toString().lines().toList()) {
      String[] words = line.split(" ", 2);
      values.put(words[0], words.length == 2 ? words[1] : "");
    }
    return values;
  }
}
