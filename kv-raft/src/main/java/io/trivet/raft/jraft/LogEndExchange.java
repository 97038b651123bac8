package io.trivet.raft.jraft;

import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.google.protobuf.Message;
import com.google.protobuf.StringValue;
import io.netty.channel.EventLoop;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.group.LogEndTally;
import io.trivet.raft.peer.PeerTransport;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.IntToLongFunction;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Asks other nodes for the last indexes of their Raft logs, and answers them. The questions of all
/// groups for one node share a request (ADR 0141).
///
/// ```
/// request, as a JOIN message:  ENDS (GROUP GENERATION)...
/// reply, as an ERROR message:  INDEX...
/// ```
///
/// From peer version 4 on. On the wire: never change, never reuse.
///
/// Threads: the event loop of the peer port, unless a method says otherwise. Bounded: by the open
/// reads of the groups.
final class LogEndExchange {
  private static final String PREFIX = "ENDS ";
  private static final int ANSWERED = 20_020;
  private static final int TIMEOUT_MS = 1_000;

  /// The primaries of a node renew at the same instants, but on different threads.
  private static final int GATHER_MS = 2;

  private final EventLoop loop;
  private final Map<String, IntToLongFunction> members = new ConcurrentHashMap<>();
  private final Map<NodeAddress, List<Question>> unsent = new HashMap<>();
  private String lastGroupId = "";

  /// One group's question to one voter.
  ///
  /// @param peers the connections of that group
  /// @param answered told the last index once, or [LogEndTally#UNKNOWN]
  record Question(String groupId, PeerAddress voter, NettyRpcClient peers, LongConsumer answered) {}

  LogEndExchange(PeerTransport transport) {
    this.loop = transport.eventLoop().next();
  }

  /// Answers for a group from now on. Threads: any.
  ///
  /// @param lastIndex of the given generation, or [LogEndTally#UNKNOWN]; must not block
  void open(String groupId, IntToLongFunction lastIndex) {
    members.put(groupId, lastIndex);
  }

  /// Ends what [#open] began. Threads: any.
  void close(String groupId, IntToLongFunction lastIndex) {
    members.remove(groupId, lastIndex);
  }

  /// Whether a voter is connected and knows the request; if not, begins to connect. Threads: any.
  static boolean canAsk(NettyRpcClient peers, PeerAddress voter) {
    return peers.checkConnection(voter.endpoint(), true)
        && peers.settled(voter.endpoint()) >= PeerVersions.WITH_LOG_ENDS;
  }

  /// Sends one or more questions of a group. Threads: any.
  ///
  /// @return false if the peer port is closed
  boolean ask(List<Question> questions) {
    try {
      loop.execute(() -> gather(questions));
      return true;
    } catch (RejectedExecutionException _) {
      return false;
    }
  }

  private void gather(List<Question> questions) {
    boolean isSendDue = !unsent.isEmpty();
    String groupId = questions.getFirst().groupId();
    for (Question question : questions) {
      unsent.computeIfAbsent(question.voter().node(), _ -> new ArrayList<>()).add(question);
    }
    if (!isSendDue && groupId.equals(lastGroupId)) {
      sendAll(); // probably the node's only primary
    } else if (!isSendDue) {
      var _ = loop.schedule(this::sendAll, GATHER_MS, TimeUnit.MILLISECONDS);
    }
    lastGroupId = groupId;
  }

  private void sendAll() {
    unsent.values().forEach(this::send);
    unsent.clear();
  }

  private void send(List<Question> batch) {
    StringJoiner request = new StringJoiner(" ", PREFIX, "");
    for (Question question : batch) {
      request.add(question.groupId()).add(Integer.toString(question.voter().generation()));
    }
    Question first = batch.getFirst();
    first
        .peers()
        .askOnLoop(
            first.voter().endpoint(),
            StringValue.of(request.toString()),
            TIMEOUT_MS,
            reply -> distribute(batch, reply));
  }

  private static void distribute(List<Question> batch, @Nullable Object reply) {
    String[] indexes =
        reply instanceof ErrorResponse response && response.getErrorCode() == ANSWERED
            ? response.getErrorMsg().split(" ", -1)
            : new String[0];
    for (int i = 0; i < batch.size(); i++) {
      long index = indexes.length == batch.size() ? number(indexes[i]) : LogEndTally.UNKNOWN;
      batch.get(i).answered().accept(index);
    }
  }

  /// The reply to a request; null if the request is of another kind.
  @Nullable ErrorResponse answer(Message request) {
    if (!(request instanceof StringValue text) || !text.getValue().startsWith(PREFIX)) {
      return null;
    }
    String[] fields = text.getValue().split(" ", -1);
    StringJoiner indexes = new StringJoiner(" ");
    for (int i = 1; i + 1 < fields.length; i += 2) {
      IntToLongFunction member = members.get(fields[i]);
      long generation = number(fields[i + 1]);
      long index =
          member == null || generation > Integer.MAX_VALUE
              ? LogEndTally.UNKNOWN
              : member.applyAsLong((int) generation);
      indexes.add(Long.toString(index));
    }
    return ErrorResponse.newBuilder()
        .setErrorCode(ANSWERED)
        .setErrorMsg(indexes.toString())
        .build();
  }

  private static long number(String text) {
    try {
      long number = Long.parseLong(text);
      return number < 0 ? LogEndTally.UNKNOWN : number;
    } catch (NumberFormatException _) {
      return LogEndTally.UNKNOWN;
    }
  }
}
