package io.trivet.raft.jraft;

import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import org.jspecify.annotations.Nullable;

/// How far a member has come in its group's log: the answer to [JoinRequest.Poll].
///
/// It is an ERROR message with the code 20007 and the text `GENERATION TERM APPLIED STORED`. On the
/// wire: never change, never reuse.
///
/// @param term the newest that the member has seen
/// @param applied index of the last entry that it has applied
/// @param stored index of the last entry on its disk
record MemberProgress(int generation, long term, long applied, long stored) {
  private static final int CODE = 20_007;

  MemberProgress {
    if (generation < 0) {
      throw new IllegalArgumentException("generation " + generation);
    }
  }

  /// As it is on the wire.
  ErrorResponse encode() {
    String text = generation + " " + term + " " + applied + " " + stored;
    return ErrorResponse.newBuilder().setErrorCode(CODE).setErrorMsg(text).build();
  }

  /// Reads what encode() wrote; null if it is something else.
  static @Nullable MemberProgress decode(@Nullable Object answer) {
    if (!(answer instanceof ErrorResponse response) || response.getErrorCode() != CODE) {
      return null;
    }
    String[] words = response.getErrorMsg().split(" ", -1);
    try {
      return new MemberProgress(
          Integer.parseInt(words[0]),
          Long.parseLong(words[1]),
          Long.parseLong(words[2]),
          Long.parseLong(words[3]));
    } catch (IllegalArgumentException | IndexOutOfBoundsException malformed) {
      return null;
    }
  }
}
