package io.trivet.raft.jraft;

import io.trivet.raft.MalformedConfigException;
import org.jspecify.annotations.Nullable;

/// What one kind of quorum decides about: a state, what a proposal makes of it, and the bytes of
/// both.
///
/// Pure: every member comes to the same state from the same log. Threads: any.
///
/// @param <S> the state; immutable
/// @param <O> what becomes of a proposal
interface Decider<S, O> {

  /// The state before the first decision.
  S first();

  /// Which state it is: grows with each change, from 0 of the first one.
  long version(S state);

  /// What becomes of a proposal in the log.
  ///
  /// @throws MalformedConfigException if it is none that is known here
  O decide(S state, byte[] proposal) throws MalformedConfigException;

  /// The state that an outcome made; null if it changed nothing.
  @Nullable S made(O outcome);

  /// The outcome of a proposal when nobody can tell.
  O unknown();

  /// The state with which a quorum continues that was rebuilt from one member's last state.
  default S rebuilt(S last) {
    return last;
  }

  /// The members that a state asks for; null if the group keeps those that it was configured with.
  @Nullable TargetMembers target(S state);

  /// The version of the state that enlisted a member's node; 0 for a founder or a stranger.
  default long enlistedVersion(S state, PeerAddress member) {
    return 0;
  }

  /// The number of the state's format in a [SealedFile].
  int fileKind();

  /// The state as it stands in a snapshot.
  byte[] encode(S state);

  /// Reads what encode() wrote.
  ///
  /// @throws MalformedConfigException if it did not
  S decode(byte[] bytes) throws MalformedConfigException;
}
