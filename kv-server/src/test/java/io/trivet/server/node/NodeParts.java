package io.trivet.server.node;

import io.trivet.server.acl.AccessControl;
import io.trivet.server.config.Config;
import io.trivet.server.view.ConversionControl;
import io.trivet.server.view.UpgradeGate;

/// Makes parts of a node for tests in other packages.
public final class NodeParts {
  private NodeParts() {}

  /// The conversions of the member that has this configuration.
  public static ConversionControl conversions(Config config, AccessControl access) {
    return new Conversions(config, access, new UpgradeGate(config, () -> 0));
  }
}
