package io.trivet.cli.doctor;

import io.trivet.cli.cluster.Activity;
import io.trivet.cli.cluster.MoveStatus;
import io.trivet.cli.cluster.OperationStatus;
import java.util.ArrayList;
import java.util.List;

/// What a cluster is changing, and what it cannot.
final class ActivityChecks {
  private ActivityChecks() {}

  static List<Finding> of(Activity activity) {
    List<Finding> found = new ArrayList<>();
    for (String obstacle : activity.obstacles()) {
      found.add(
          Finding.problem(
              "operation",
              "paused: " + obstacle,
              "Remove the cause; the cluster then continues automatically."));
    }
    for (String due : activity.repairsDue()) {
      found.add(
          Finding.warning(
              "repair",
              due,
              "If it is gone for good, run kv cluster replace-node or kv cluster remove-node."));
    }
    for (MoveStatus repair : activity.repairs()) {
      found.add(
          Finding.warning("repair", repair.text(), "Stop no node of this shard until it is done."));
    }
    OperationStatus open = activity.openOperation();
    if (open != null) {
      found.add(
          Finding.warning(
              "operation",
              open.summary(),
              "Follow it with kv cluster wait, or end it with kv cluster cancel."));
    }
    return found;
  }
}
