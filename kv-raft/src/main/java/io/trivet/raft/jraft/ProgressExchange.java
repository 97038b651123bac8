package io.trivet.raft.jraft;

import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.PingRequest;
import com.google.protobuf.Message;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.PeerVersions;
import java.io.InterruptedIOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds out from the other members whether this member's directory is out of date (ADR 0040).
///
/// A directory that was rolled back, or whose generation the group has replaced, is intact and
/// shows nothing of that. So members tell each other their [RaftProgress] at start and soon after
/// each change, and each keeps the furthest that it has heard ([PeerProgress]). Request and answer
/// both carry the sender's progress and what it knows of the receiver's. Whichever of two members
/// starts later asks before it takes part, and gets its answer only after the other one has acted
/// on the request. The answer adds whether the asker is still a member.
///
/// The answer is an ERROR message with the text "OWN YOURS" and one of the three codes below. On
/// the wire: never change, never reuse.
///
/// Threads: one of its own, which may wait for the disk and for a member to stop.
final class ProgressExchange implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ProgressExchange.class);
  private static final PingRequest PING = PingRequest.newBuilder().setSendTimestamp(0).build();

  /// The answering member cannot say whether the asker is a member.
  private static final int UNLISTED = 20_004;

  /// The answering member leads a majority, and the asker's generation can never be a member again.
  private static final int NO_MEMBER = 20_005;

  /// The answering member's log names the asker as a voter.
  private static final int LISTED = 20_006;

  private static final int ANSWER_MS = 3_000;

  /// A member that hangs holds up a start for no longer; its answer counts when it comes.
  private static final int FIRST_ROUND_MS = 1_000;

  /// Keeps the exchange, and its writes, out of the way of a failover.
  private static final int DELAY_MS = 250;

  private final String groupId;
  private final KnownMembers known;
  private final RaftPort port;
  private final NettyRpcClient peers;
  private final Local local;
  private final CallbackThread thread = new CallbackThread();
  private final AtomicBoolean isRoundDue = new AtomicBoolean();
  private final List<PeerAddress> firstAsked;
  private final CountDownLatch firstRound;
  private final Set<NodeAddress> asking = new HashSet<>();
  private final Set<NodeAddress> askedOnce = new HashSet<>();

  /// The progress of this member that each other one has confirmed.
  private final Map<NodeAddress, RaftProgress> told = new HashMap<>();

  /// The directory of this member whose generation each other one has listed.
  private final Map<NodeAddress, String> listedIn = new HashMap<>();

  private volatile boolean isClosed;

  /// The member on this node.
  interface Local {
    /// Its present directory.
    RaftStorage storage();

    /// Its Raft node; null before that has started.
    @Nullable RaftMember member();

    /// Whether the group has accepted its generation.
    boolean hasVote();

    /// A majority lists the generation of this directory as a member.
    void confirm(RaftStorage listed);

    /// Gives up the directory; returns when no vote can be cast from it any more.
    void rejoin(RejoinCause cause, String evidence);
  }

  /// One question, and what held when it was asked.
  private record Question(
      PeerAddress other, RaftStorage storage, RaftProgress own, boolean wasMember) {}

  ProgressExchange(
      String groupId, KnownMembers known, RaftPort port, NettyRpcClient peers, Local local) {
    this.groupId = groupId;
    this.known = known;
    this.port = port;
    this.peers = peers;
    this.local = local;
    this.firstAsked = known.candidates(local.storage().memberships().newest().members(), false);
    this.firstRound = new CountDownLatch(firstAsked.size());
  }

  /// Begins to answer, asks the others, and waits briefly for those that can be reached.
  void start() throws InterruptedIOException {
    port.joins().openExchange(groupId, this);
    thread.execute(this::round);
    try {
      var _ = firstRound.await(FIRST_ROUND_MS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted before the other members answered");
    }
  }

  /// This member may have come further; the others are told soon. Does not block.
  void changed() {
    if (isRoundDue.compareAndSet(false, true)) {
      var _ = thread.after(DELAY_MS, this::round);
    }
  }

  /// Another member reports; does not block.
  void reported(JoinRequest.Progress report, Consumer<ErrorResponse> answer) {
    thread.execute(() -> {
      if (!isClosed) {
        answer(report.member(), report, answer);
      }
    });
  }

  /// Returns when nothing is written any more.
  @Override
  public void close() {
    port.joins().closeExchange(groupId, this);
    synchronized (this) {
      isClosed = true;
    }
    thread.close();
  }

  private void round() {
    isRoundDue.set(false);
    RaftStorage storage = local.storage();
    RaftProgress own = storage.progress();
    boolean hasVote = local.hasVote();
    for (PeerAddress other : known.candidates(storage.memberships().newest().members(), hasVote)) {
      NodeAddress node = other.node();
      if (!isClosed && !(hasVote && own.equals(told.get(node))) && asking.add(node)) {
        Question question = new Question(other, storage, own, hasVote || !storage.isNew());
        if (peers.settled(other.endpoint()) == PeerVersions.NONE) {
          call(other, PING, _ -> ask(question)); // the handshake tells its version
        } else {
          ask(question);
        }
      }
    }
  }

  private void ask(Question question) {
    PeerAddress other = question.other();
    int version = peers.settled(other.endpoint());
    if (version >= PeerVersions.WITH_RECOVERY) {
      RaftStorage storage = question.storage();
      JoinRequest report =
          new JoinRequest.Progress(
              groupId, storage.self(), question.own(), storage.peers().of(other));
      call(other, report.encode(), answer -> answered(question, answer));
      return;
    }
    if (version != PeerVersions.NONE) {
      told.put(other.node(), question.own()); // it asks when it has been upgraded
    }
    ended(other);
  }

  private void answered(Question question, @Nullable Object answer) {
    RaftStorage storage = question.storage();
    if (storage.equals(local.storage())
        && answer instanceof ErrorResponse response
        && Set.of(UNLISTED, NO_MEMBER, LISTED).contains(response.getErrorCode())) {
      try {
        String text = response.getErrorMsg();
        RaftProgress theirs = RaftProgress.parse(text.substring(0, text.indexOf(' ')));
        RaftProgress seen = RaftProgress.parse(text.substring(text.indexOf(' ') + 1));
        // A leader of an older term leads what is left of a quorum that has since been rebuilt.
        if (response.getErrorCode() == NO_MEMBER
            && question.wasMember()
            && theirs.term() >= storage.lastTerm()) {
          local.rejoin(
              RejoinCause.REPLACED,
              "the leader %s has another generation in its place"
                  .formatted(question.other().node()));
        } else {
          requireNotBehind(question.other(), seen);
        }
        if (response.getErrorCode() == LISTED && question.wasMember()) {
          listed(question);
        }
        told.put(question.other().node(), question.own());
        var _ = note(question.other(), theirs);
      } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
        LOG.debug("no progress in the answer of {}", question.other(), e);
      }
    }
    ended(question.other());
  }

  private void listed(Question question) {
    String directory = question.own().directory();
    listedIn.put(question.other().node(), directory);
    List<PeerAddress> logged = question.storage().memberships().newest().members().voters();
    PeerAddress self = question.storage().self();
    List<PeerAddress> others =
        logged.isEmpty() ? known.others() : logged.stream().filter(it -> !it.isAt(self)).toList();
    long votes =
        1 + others.stream().filter(it -> directory.equals(listedIn.get(it.node()))).count();
    if (2 * votes > others.size() + 1) {
      local.confirm(question.storage());
    }
  }

  private void ended(PeerAddress other) {
    asking.remove(other.node());
    if (firstAsked.stream().anyMatch(other::isAt) && askedOnce.add(other.node())) {
      firstRound.countDown();
    }
    changed(); // a round that finds nothing to ask is the last
  }

  private void answer(
      PeerAddress other, JoinRequest.Progress report, Consumer<ErrorResponse> answer) {
    requireNotBehind(other, report.yours());
    RaftMember member = local.member();
    if (member != null && member.hasReplaced(other, report.own().term())) {
      member.readIndex(status ->
          thread.execute(() -> {
            boolean isSure = status.isOk() && member.hasReplaced(other, report.own().term());
            reply(other, isSure ? NO_MEMBER : UNLISTED, answer);
          }));
    } else {
      reply(other, member != null && member.members().isVoter(other) ? LISTED : UNLISTED, answer);
    }
    if (note(other, report.own())) {
      told.remove(other.node()); // it may lead now, and know that this member was replaced
      changed();
    }
  }

  private void reply(PeerAddress other, int code, Consumer<ErrorResponse> answer) {
    RaftStorage storage = local.storage();
    answer.accept(
        ErrorResponse.newBuilder()
            .setErrorCode(code)
            .setErrorMsg(storage.progress() + " " + storage.peers().of(other))
            .build());
  }

  private void requireNotBehind(PeerAddress witness, RaftProgress seen) {
    if (local.storage().isBehind(seen)) {
      local.rejoin(
          RejoinCause.ROLLED_BACK,
          "%s saw it at term %d, entry %d".formatted(witness.node(), seen.term(), seen.index()));
    }
  }

  private synchronized boolean note(PeerAddress other, RaftProgress theirs) {
    return !isClosed && local.storage().peers().note(other, theirs);
  }

  /// @param done told on this object's thread; null if there was no answer
  private void call(PeerAddress other, Message request, Consumer<@Nullable Object> done) {
    peers.ask(
        other.endpoint(),
        request,
        ANSWER_MS,
        thread,
        answer -> {
          if (!isClosed) {
            done.accept(answer);
          }
        });
  }
}
