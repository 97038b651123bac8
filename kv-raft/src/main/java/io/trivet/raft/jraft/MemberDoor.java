package io.trivet.raft.jraft;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.error.RaftError;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A member that has votes answers those that have none, and its leader.
///
/// As leader it replaces a voter by another generation at the same address. That is the only change
/// that exchanges a vote in one step (E3). With a roster, all others are the [Reconciler]'s.
///
/// Invariants: one change of the membership at a time, and each is made from the newest one. What
/// the leader takes in catches up first, so a request that is late, of an identity that is gone,
/// changes nothing.
///
/// Threads: any.
final class MemberDoor implements JoinProcessor.Door {

  private static final Logger LOG = LoggerFactory.getLogger(MemberDoor.class);

  private final RaftStorage storage;
  private final QuorumStateMachine<?, ?> machine;
  private final RaftMember local;
  private final AdmissionRequests requests;
  private final AtomicBoolean isAdmitting = new AtomicBoolean();

  MemberDoor(
      RaftStorage storage,
      QuorumStateMachine<?, ?> machine,
      RaftMember local,
      AdmissionRequests requests) {
    this.storage = storage;
    this.machine = machine;
    this.local = local;
    this.requests = requests;
  }

  @Override
  public void tryLeader(Consumer<Status> done) {
    local.readIndex(status ->
        done.accept(status.isOk() ? status : new Status(RaftError.EHOSTDOWN, "%s", status)));
  }

  /// A member that was not taken in yet stands in no founder's way, unless it has set votes aside.
  @Override
  public Standing standing(JoinRequest.Ask ask) {
    PeerAddress self = storage.self();
    if (self.generation() == 0 && storage.founders().names(ask)) {
      return new Standing.FoundedWithYou();
    }
    return storage.knowsOfVotes()
        ? new Standing.FoundedWithoutYou()
        : new Standing.Fresh(storage.founders().attempt(self));
  }

  @Override
  public void admit(PeerAddress member, Consumer<Status> done) {
    requests.note(member, System.nanoTime()); // this member may have missed its enlistment
    if (member.generation() == 0) {
      done.accept(new Status(RaftError.EPERM, "generation 0 is for founders"));
    } else if (!isAdmitting.compareAndSet(false, true)) {
      done.accept(new Status(RaftError.EBUSY, "the membership is being changed"));
    } else {
      change(
          member,
          status -> {
            isAdmitting.set(false);
            done.accept(status);
          });
    }
  }

  private void change(PeerAddress member, Consumer<Status> done) {
    if (!machine.isLeader()) {
      done.accept(new Status(RaftError.EPERM, "not the leader"));
      return;
    }
    MemberSet members = local.members();
    Status refusal = refusal(member, members, machine.target());
    if (members.contains(member)) {
      done.accept(Status.OK());
    } else if (refusal != null) {
      done.accept(refusal);
    } else {
      LOG.info("admitting member={} from={}", member, members.voters());
      local.change(
          members,
          members.withVoter(member),
          status -> {
            LOG.info(
                "admission finished member={} result={}",
                member,
                status.isOk() ? "ok" : status.getErrorMsg());
            done.accept(status);
          });
    }
  }

  /// Why a member does not get a vote here and now; null if it does.
  private @Nullable Status refusal(
      PeerAddress member, MemberSet members, @Nullable TargetMembers target) {
    if (target == null) {
      // A rebuilt quorum begins with one member.
      return members.hasVoterAt(member) || requests.isConfigured(member)
          ? null
          : new Status(RaftError.EPERM, "%s is no address of a member", member);
    }
    if (target.members().at(member) == null) {
      return new Status(RaftError.EPERM, "the roster does not name %s", member.node());
    }
    return members.hasVoterAt(member) && target.members().hasVoterAt(member)
        ? null
        : new Status(RaftError.EBUSY, "the leader is adding it as a learner");
  }
}
