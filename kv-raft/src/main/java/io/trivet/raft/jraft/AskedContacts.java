package io.trivet.raft.jraft;

import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import io.trivet.raft.peer.PeerPulse.Contact;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Who reaches a Raft leader, where no talk of the nodes tells it: the others are asked to try.
///
/// A member of a version that does not know the question counts as one that is not there.
///
/// Threads: any.
final class AskedContacts {

  /// Longer than the other one waits for the leader.
  private static final int ANSWER_MS = 3_000;

  private final JoinRequest question;
  private final NettyRpcClient peers;
  private final Map<PeerAddress, Contact> answers = new ConcurrentHashMap<>();

  AskedContacts(String groupId, NettyRpcClient peers) {
    this.question = new JoinRequest.Reaches(groupId);
    this.peers = peers;
  }

  /// What that member answered last; it is asked again, and nobody waits for that.
  Contact ask(PeerAddress other) {
    try {
      peers.invokeAsync(
          other.endpoint(),
          question.encode(),
          null,
          (answer, _) -> answers.put(other, contact(answer)),
          ANSWER_MS);
    } catch (RemotingException e) {
      answers.remove(other);
    }
    return answers.getOrDefault(other, Contact.NONE);
  }

  private static Contact contact(@Nullable Object answer) {
    if (!(answer instanceof ErrorResponse response)) {
      return Contact.NONE;
    }
    if (response.getErrorCode() == RaftError.EHOSTDOWN.getNumber()) {
      return Contact.ONE_WAY;
    }
    return response.getErrorCode() == 0 ? Contact.MUTUAL : Contact.NONE;
  }
}
