package io.trivet.server.view;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// The running members of a cluster node, for commands that concern the whole node. The first is
/// the member that owns the node port.
///
/// Threads: any.
public final class NodeMembers {
  @GuardedBy("this")
  private final List<ServerAccess> members = new ArrayList<>();

  /// A member has started. It takes over what is left of the node's CLIENT PAUSE.
  public synchronized void add(ServerAccess member) {
    if (!members.isEmpty()) {
      members.getFirst().pauses().extendTo(member.pauses());
    }
    members.add(member);
  }

  /// A member is about to close its data. No action uses it after the return.
  public synchronized void remove(ServerAccess member) {
    members.remove(member);
  }

  /// Runs an action, which must not wait, for each member. No member starts or stops meanwhile.
  public synchronized void forEach(Consumer<ServerAccess> action) {
    members.forEach(action);
  }
}
