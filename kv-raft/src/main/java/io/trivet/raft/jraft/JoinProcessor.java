package io.trivet.raft.jraft;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.google.protobuf.StringValue;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/// Answers members that enter or come back without their directory.
///
/// Threads: those of the peer port's requests.
final class JoinProcessor implements RpcProcessor<StringValue> {

  private final Map<String, Door> doors = new ConcurrentHashMap<>();
  private final Map<String, MemberHeartbeats> heartbeats = new ConcurrentHashMap<>();
  private final Map<String, ProgressExchange> exchanges = new ConcurrentHashMap<>();
  private final Map<String, Reconciler> reconcilers = new ConcurrentHashMap<>();
  private final Tombstones tombstones;

  JoinProcessor(Tombstones tombstones) {
    this.tombstones = tombstones;
  }

  /// From now on `reconciler` answers questions about the membership of its group.
  void openReconciler(String groupId, Reconciler reconciler) {
    reconcilers.put(groupId, reconciler);
  }

  /// Nobody answers such questions any more.
  void closeReconciler(String groupId, Reconciler reconciler) {
    reconcilers.remove(groupId, reconciler);
  }

  /// From now on `exchange` answers reports of progress for its group; it does so before the member
  /// has a door.
  void openExchange(String groupId, ProgressExchange exchange) {
    exchanges.put(groupId, exchange);
  }

  /// Nobody answers such reports any more.
  void closeExchange(String groupId, ProgressExchange exchange) {
    exchanges.remove(groupId, exchange);
  }

  /// From now on `member` answers the heartbeats of its group.
  void openHeartbeats(String groupId, MemberHeartbeats member) {
    heartbeats.put(groupId, member);
  }

  /// Nobody answers them any more.
  void closeHeartbeats(String groupId, MemberHeartbeats member) {
    heartbeats.remove(groupId, member);
  }

  /// From now on `door` answers for its group.
  void open(String groupId, Door door) {
    doors.put(groupId, door);
  }

  /// Nobody answers for that group any more; returns when the last answer is made.
  void close(String groupId) {
    doors.remove(groupId);
  }

  @Override
  public void handleRequest(RpcContext call, StringValue body) {
    JoinRequest request = JoinRequest.decode(body);
    ProgressExchange exchange = request == null ? null : exchanges.get(request.groupId());
    if (exchange != null && request instanceof JoinRequest.Progress report) {
      exchange.reported(report, call::sendResponse);
      return;
    }
    MemberHeartbeats member = request == null ? null : heartbeats.get(request.groupId());
    if (member != null && request instanceof JoinRequest.Heartbeat heartbeat) {
      call.sendResponse(member.respond(heartbeat));
      return;
    }
    if (request != null && isForReconciler(call, request)) {
      return;
    }
    boolean isAnswered =
        request != null
            && doors.computeIfPresent(request.groupId(), (_, door) -> answer(call, request, door))
                != null;
    if (isAnswered) {
      return;
    }
    if (request instanceof JoinRequest.Ask ask && tombstones.contains(ask.groupId())) {
      call.sendResponse(new Standing.FoundedWithoutYou().encode());
    } else {
      answer(call, new Status(RaftError.EPERM, "no question for a group that has a member here"));
    }
  }

  /// Returns whether the group's reconciler answers the request.
  private boolean isForReconciler(RpcContext call, JoinRequest request) {
    Reconciler reconciler = reconcilers.get(request.groupId());
    if (reconciler != null && request instanceof JoinRequest.Poll) {
      reconciler.answerPoll(call::sendResponse);
      return true;
    }
    if (reconciler != null && request instanceof JoinRequest.Membership) {
      reconciler.answerReport(report -> {
        if (report == null) {
          answer(call, new Status(RaftError.EPERM, "not the leader"));
        } else {
          call.sendResponse(report.encode());
        }
      });
      return true;
    }
    if (reconciler != null && request instanceof JoinRequest.Admit) {
      reconciler.pollMembers();
    }
    return false;
  }

  private static Door answer(RpcContext call, JoinRequest request, Door door) {
    switch (request) {
      case JoinRequest.Ask ask -> call.sendResponse(door.standing(ask).encode());
      case JoinRequest.Reaches _ -> door.tryLeader(status -> answer(call, status));
      case JoinRequest.Admit admit -> door.admit(admit.member(), status -> answer(call, status));
      case JoinRequest.Progress _,
          JoinRequest.Heartbeat _,
          JoinRequest.Poll _,
          JoinRequest.Membership _ ->
          answer(call, new Status(RaftError.EPERM, "no member yet"));
    }
    return door;
  }

  @Override
  public String interest() {
    return StringValue.class.getName();
  }

  private static void answer(RpcContext call, Status status) {
    String text = status.isOk() ? "" : String.valueOf(status.getErrorMsg());
    call.sendResponse(
        ErrorResponse.newBuilder().setErrorCode(status.getCode()).setErrorMsg(text).build());
  }

  /// Who answers here.
  interface Door {

    /// What this member knows of the group.
    Standing standing(JoinRequest.Ask ask);

    /// Takes a member in, if this one leads; `done` is told once. Neither throws nor blocks for
    /// long.
    void admit(PeerAddress member, Consumer<Status> done);

    /// Asks the leader, and tells as [JoinRequest.Reaches] says. Neither throws nor blocks for
    /// long.
    default void tryLeader(Consumer<Status> done) {
      done.accept(new Status(RaftError.EPERM, "no member yet"));
    }
  }
}
