package io.trivet.raft.peer;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Why a handshake between two nodes failed. Both ends report the same reason.
///
/// The labels are on the wire and in metrics: never change, never reuse.
public enum PeerRefusal {
  OTHER_CLUSTER(
      "the nodes belong to different clusters or groups. Check the DNS records and addresses of"
          + " both; all members of a group need the same group-id and group-member lines, and"
          + " all nodes of a restored cluster the same recovery point"),
  OTHER_NODE(
      "the address leads to another node than the intended one. The name is resolved again for"
          + " the next attempt; if this persists, correct its DNS record"),
  NOT_A_MEMBER(
      "the connecting node is not a member of this cluster or group. Correct its node-id, or stop"
          + " it"),
  REMOVED(
      "the connecting node was removed from the cluster, and stops. To add it again, start it with"
          + " an empty dir"),
  PASSWORD(
      "the nodes do not know each other's keys and have no password in common. Give the new node"
          + " the requirepass of the others (else their ACL users), or the peer-secret-file if"
          + " the others have one; if it is not yours, firewall the"
          + " peer port"),
  CHANGED_KEY(
      "the node at that address has a new key, as after the loss of its disk. It is accepted once"
          + " it connects with the current password; if both nodes keep logging this, delete the"
          + " file 'peers' in the dir of one of them and restart that node"),
  DUPLICATE(
      "another process with the same node-id runs at that node's address, so the connecting one is"
          + " a restored or cloned copy. Stop it, or run it in a network of its own. To move a node,"
          + " stop it, copy its dir and delete the file peers-origin in the copy"),
  UNREACHABLE(
      "the connecting node cannot be reached at its own peer address. If it has moved, update its"
          + " DNS record or cluster-announce-ip, and its firewall;"
          + " if it is a restored or cloned copy, stop it, or run it in a"
          + " network of its own"),
  OLD_HANDSHAKE(
      "the connection began without authentication, as peer versions 1 and 2 do. Upgrade that"
          + " node, or remove its max-peer-version; to add an empty node before all others are"
          + " upgraded, give it max-peer-version 2 until they are"),
  CLOSED(
      "the other end closed the connection. It may be stopping; otherwise check that"
          + " tls-replication and tls-cluster are the same on both nodes"
          + " and that it offers peer version 3. To add an"
          + " empty node before all others are upgraded, give it max-peer-version 2 until they are"),
  TIMEOUT("the other end did not complete the handshake in time. Check its load and the network"),
  MALFORMED("the other end does not speak the peer protocol. Check the address and port");

  private final String explanation;

  PeerRefusal(String explanation) {
    this.explanation = explanation;
  }

  /// The name on the wire, in metrics and in the log.
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  /// The cause and the remedy, for an operator.
  public String explanation() {
    return explanation;
  }

  /// The reason with that label; null if there is none.
  static @Nullable PeerRefusal ofLabel(String label) {
    for (PeerRefusal each : values()) {
      if (each.label().equals(label)) {
        return each;
      }
    }
    return null;
  }
}
