package io.trivet.raft.jraft;

import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import io.trivet.raft.NodeAddress;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// How far the leader has made Raft's membership match the roster: the answer to
/// [JoinRequest.Membership].
///
/// It is an ERROR message with the code 20008 and the text `VERSION STABLE HOST:PORT...`, where
/// STABLE is 0 or 1. On the wire: never change, never reuse.
///
/// @param rosterVersion that the leader has applied
/// @param isStable whether no change is in flight and the committed voters are that roster's
/// @param caughtUp the members that have recently stored and applied that roster and the newest
///   membership
record MembershipReport(long rosterVersion, boolean isStable, Set<NodeAddress> caughtUp) {
  private static final int CODE = 20_008;

  MembershipReport {
    caughtUp = Set.copyOf(caughtUp);
  }

  /// As it is on the wire.
  ErrorResponse encode() {
    StringBuilder text = new StringBuilder(rosterVersion + (isStable ? " 1" : " 0"));
    caughtUp.forEach(member -> text.append(' ').append(member));
    return ErrorResponse.newBuilder().setErrorCode(CODE).setErrorMsg(text.toString()).build();
  }

  /// Reads what encode() wrote; null if it is something else.
  static @Nullable MembershipReport decode(@Nullable Object answer) {
    if (!(answer instanceof ErrorResponse response) || response.getErrorCode() != CODE) {
      return null;
    }
    List<String> words = List.of(response.getErrorMsg().split(" ", -1));
    try {
      return new MembershipReport(
          Long.parseLong(words.getFirst()),
          words.get(1).equals("1"),
          words.stream()
              .skip(2)
              .map(NodeAddress::parse)
              .filter(Objects::nonNull)
              .collect(Collectors.toSet()));
    } catch (NumberFormatException | IndexOutOfBoundsException malformed) {
      return null;
    }
  }
}
