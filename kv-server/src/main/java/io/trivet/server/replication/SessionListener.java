package io.trivet.server.replication;

import io.trivet.raft.Member;
import io.trivet.raft.agent.ReadGrant;
import io.trivet.storage.digest.SlotDifference;
import java.util.function.Consumer;

/// Hears of the standbys of one primary.
///
/// The epoch is that of the session: a call may come late, when the tenure is over or the next has
/// begun, and must not count there (I5).
///
/// Threads: the event loop of the session. For one node joined, acked and left come in order, also
/// from one session to the next. They must not block.
public interface SessionListener {

  /// The member follows: its log is the primary's up to some place, and ends there.
  ///
  /// @param copyVersion as in [CopyStatus]
  void joined(int epoch, Member member, long session, long copyVersion);

  /// The member asks to be removed from the in-sync set, and repeats that until it leaves.
  default void leaving(int epoch, Member member) {}

  /// The member asks for a read lease.
  ///
  /// @param answer told at most once, on any thread, in the order of the requests
  default void readLeaseWanted(int epoch, Member member, long request, Consumer<ReadGrant> answer) {
    answer.accept(ReadGrant.refusal(request));
  }

  /// The member has dropped its read lease after the refusal of a request.
  default void readLeaseReturned(int epoch, Member member, long request) {}

  /// What the member holds, of this primary's log; none of the three falls within a session.
  ///
  /// @param writtenSequence what a killed process keeps
  /// @param durableSequence what a power loss keeps
  /// @param appliedSequence what is visible in its keyspace
  void acked(
      int epoch, Member member, long writtenSequence, long durableSequence, long appliedSequence);

  /// A slot of the member's copy is not what this primary's is. It does not follow, and wants an
  /// image. Told each time that it comes.
  default void differs(int epoch, Member member, SlotDifference difference) {}

  /// The session of a member that had joined is over.
  void left(int epoch, Member member, long session);
}
