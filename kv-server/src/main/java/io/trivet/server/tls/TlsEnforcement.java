package io.trivet.server.tls;

import io.trivet.server.config.BadValueException;
import io.trivet.server.config.Config;
import io.trivet.server.config.DurabilityOptions;
import io.trivet.server.config.FileText;
import io.trivet.server.config.TlsOptions;
import io.trivet.storage.disk.FileFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Records that a node with `tls-cluster` refuses plain text, so that it still does after a restart
/// (ADR 0147).
///
/// Threads: any that may wait for the disk.
public final class TlsEnforcement {
  private static final Logger LOG = LoggerFactory.getLogger(TlsEnforcement.class);

  /// An empty file in `dir`. Persistent: never change, never reuse.
  private static final String FILE = "peers-tls";

  private final Config config;

  /// Restores the recorded state, or clears it if `tls-cluster` is off.
  TlsEnforcement(Config config) throws IOException {
    this.config = config;
    config.setTlsClusterEnforced(isRecorded(config));
    if (!config.get(TlsOptions.TLS_CLUSTER)) {
      Files.deleteIfExists(file(config));
    }
  }

  /// Whether `tls-cluster` is on and was enforced in this or an earlier run.
  public static boolean isRecorded(Config config) {
    return config.get(TlsOptions.TLS_CLUSTER) && Files.exists(file(config));
  }

  /// Refuses plain text from now on, unless `tls-cluster` was turned off.
  synchronized void enforce() {
    if (!config.get(TlsOptions.TLS_CLUSTER) || config.isTlsClusterEnforced()) {
      return;
    }
    try {
      FileText.replace(file(config), "");
    } catch (IOException e) {
      LOG.warn(
          "cannot record that peers need TLS; after a restart, plain text is accepted until all"
              + " nodes are reached. Check the disk reason={}",
          FileFailure.text(e));
    }
    config.setTlsClusterEnforced(true);
    LOG.info("all nodes use TLS; the peer port refuses plain text from now on");
  }

  /// Allows plain text again.
  synchronized void lift() throws BadValueException {
    try {
      Files.deleteIfExists(file(config));
    } catch (IOException e) {
      throw new BadValueException(FileFailure.text(e));
    }
    if (config.isTlsClusterEnforced()) {
      config.setTlsClusterEnforced(false);
      LOG.warn("tls-cluster was turned off; the peer port accepts plain text again");
    }
  }

  private static Path file(Config config) {
    return config.node().get(DurabilityOptions.DIR).resolve(FILE).toAbsolutePath();
  }
}
