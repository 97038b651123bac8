package io.trivet.raft.jraft;

import io.trivet.raft.peer.PeerPulse.Contact;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;

/// Whether a Raft leader has to go because the others cannot ask it.
///
/// They hear it over connections that it made, and ask it over their own. Where only those fail, as
/// behind a firewall, nobody misses a leader, and nobody but itself reads or has anything decided.
///
/// One that has to go again was not replaced: each time it stays twice as long, so that no members
/// take turns for ever.
///
/// Threads: one.
final class LeaderReach {

  /// Looks at which it was out of reach: one may fall on the moment in which others connect.
  private static final int PATIENCE_LOOKS = 2;

  private final Function<PeerAddress, Contact> contacts;
  private int patienceLooks = PATIENCE_LOOKS;
  private int missed;

  /// @param contacts tells how it stands with another member; asked once a look at most
  LeaderReach(Function<PeerAddress, Contact> contacts) {
    this.contacts = contacts;
  }

  /// Whether it has to go now; asked again and again while it leads.
  ///
  /// @param others the other voters
  /// @param isNeeded whether it must stay all the same
  boolean isOver(List<PeerAddress> others, boolean isNeeded) {
    int majority = (others.size() + 1) / 2 + 1;
    List<Contact> now = isNeeded ? List.of() : others.stream().map(contacts).toList();
    if (isNeeded || 1 + Collections.frequency(now, Contact.MUTUAL) >= majority) {
      missed = 0;
      patienceLooks = PATIENCE_LOOKS;
      return false;
    }
    if (Collections.frequency(now, Contact.ONE_WAY) >= majority) { // they can do without it
      missed++;
    }
    if (missed < patienceLooks) {
      return false;
    }
    missed = 0;
    patienceLooks *= 2;
    return true;
  }
}
