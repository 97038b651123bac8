package io.trivet.raft.jraft;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RemotingException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// How a member without a directory finds its identity (H8, ADR 0010).
///
/// It asks all others. If one of them formed the group without this attempt, an earlier attempt may
/// have voted under this address: the member takes a generation that nobody had, and waits to be
/// taken in. Only if all others answered, and none of them so, it is a founder, of generation 0.
/// Until then it has no vote, and its port answers nothing but this question.
///
/// Threads: the one that calls; it waits as long as it takes.
public final class FreshMember implements JoinProcessor.Door {

  private static final Logger LOG = LoggerFactory.getLogger(FreshMember.class);
  private static final int ROUND_MS = 300;

  /// Machines with too much to do answer after several rounds.
  private static final int ANSWER_MS = 5_000;

  private static final int PAUSE_MS = 50;
  private static final int ROUNDS_PER_LINE = 100;

  private final String groupId;
  private final PeerAddress self;
  private final List<PeerAddress> others;
  private final UUID attempt;
  private final NettyRpcClient peers;
  private final Map<PeerAddress, CompletableFuture<Object>> asked = new HashMap<>();
  private final Map<PeerAddress, Standing> heard = new HashMap<>();

  private FreshMember(
      String groupId,
      PeerAddress self,
      List<PeerAddress> others,
      UUID attempt,
      NettyRpcClient peers) {
    this.groupId = groupId;
    this.self = self;
    this.others = others;
    this.attempt = attempt;
    this.peers = peers;
  }

  /// Whether [#enter] has to wait for the other members.
  public static boolean asksOthers(Path directory) {
    return !Files.exists(directory);
  }

  /// The identity of a member that was enlisted in a running group, with its directory: the one
  /// that is there, or one of a new generation. It never waits and never bootstraps the group (E8).
  ///
  /// @param self this member, generation 0
  /// @throws CorruptRaftFileException if there is a directory and it is of another member
  /// @throws IOException if the directory cannot be made
  public static PeerAddress join(
      String groupId, PeerAddress self, Path directory, RandomGenerator random) throws IOException {
    if (!asksOthers(directory)) {
      return identity(directory, groupId, self);
    }
    PeerAddress identity = self.withNewGeneration(random);
    UnfinishedDirectory.open(directory, random).finish(groupId, identity, Founders.NONE);
    LOG.info("joining the Raft group as={} bootstrap=false", identity.peerId());
    return identity;
  }

  /// The identity of a founder, with its directory: the one that is there, or a new one. A node
  /// that has retired a member of the group is no founder any more.
  ///
  /// @param self this member, generation 0
  /// @param members all members, generation 0, this one among them
  /// @param random names the attempt and the generation
  /// @throws CorruptRaftFileException if there is a directory and it is of another member
  /// @throws InterruptedIOException if the thread is interrupted while it waits
  /// @throws IOException if the directory cannot be made
  public static PeerAddress enter(
      String groupId,
      PeerAddress self,
      List<PeerAddress> members,
      Path directory,
      RaftPort port,
      RandomGenerator random)
      throws IOException {
    if (!asksOthers(directory) || port.tombstones().contains(groupId)) {
      return join(groupId, self, directory, random);
    }
    port.votes().watch(groupId, () -> false);
    UnfinishedDirectory unfinished = UnfinishedDirectory.open(directory, random);
    List<PeerAddress> others = members.stream().filter(other -> !other.isAt(self)).toList();
    NettyRpcClient peers = new NettyRpcClient(port.transport());
    peers.init(new PeerNodeOptions(port.transport(), ROUND_MS, self.priority()));
    FreshMember fresh = new FreshMember(groupId, self, others, unfinished.attempt(), peers);
    boolean isFounder;
    port.enter(groupId, fresh);
    try {
      isFounder = fresh.decide();
    } finally {
      peers.shutdown();
      port.leave(groupId); // before there is a directory: with one, it never says "fresh" again
    }
    PeerAddress identity = isFounder ? self : self.withNewGeneration(random);
    unfinished.finish(
        groupId, identity, isFounder ? fresh.founders() : Founders.alone(self, fresh.attempt));
    if (!isFounder) {
      port.votes().count(RejoinCause.MISSING);
    }
    LOG.info("joining the Raft group as={} bootstrap={}", identity.peerId(), isFounder);
    return identity;
  }

  /// A corrupt directory has no identity: any will do, since [MemberLifecycle] sets it aside.
  private static PeerAddress identity(Path directory, String groupId, PeerAddress self)
      throws IOException {
    try {
      return RaftDirectory.identity(directory, groupId, self);
    } catch (CorruptRaftFileException e) {
      if (e.isForeign()) {
        throw e;
      }
      return self;
    }
  }

  @Override
  public Standing standing(JoinRequest.Ask ask) {
    return new Standing.Fresh(attempt);
  }

  @Override
  public void admit(PeerAddress member, Consumer<Status> done) {
    done.accept(new Status(RaftError.EPERM, "%s is no member itself yet", self));
  }

  /// Whether this member is a founder; returns when it is known.
  private boolean decide() throws IOException {
    for (int round = 0; ; round++) {
      askAll();
      if (heard.containsValue(new Standing.FoundedWithoutYou())) {
        LOG.warn("no Raft state, but the group exists; joining as a new member");
        return false;
      }
      if (heard.size() == others.size()) {
        return true;
      }
      if (round % ROUNDS_PER_LINE == ROUNDS_PER_LINE / 10) {
        LOG.info(
            "no Raft state; waiting until all other members report a new group, or one"
                + " reports an existing group waitsFor={}",
            others.stream().filter(other -> !heard.containsKey(other)).toList());
      }
      pause();
    }
  }

  /// Asks all at once but those that still have a question, and waits for a while.
  private void askAll() throws IOException {
    for (PeerAddress other : others) {
      asked.computeIfAbsent(other, this::ask);
    }
    long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ROUND_MS);
    for (Map.Entry<PeerAddress, CompletableFuture<Object>> question :
        Map.copyOf(asked).entrySet()) {
      PeerAddress other = question.getKey();
      try {
        long leftNs = Math.max(0, endNs - System.nanoTime());
        Standing standing = Standing.decode(question.getValue().get(leftNs, TimeUnit.NANOSECONDS));
        asked.remove(other);
        if (standing != null) {
          heard.put(other, standing);
        }
      } catch (TimeoutException e) {
        LOG.debug("no answer yet from {}", other, e);
      } catch (ExecutionException e) {
        asked.remove(other);
        LOG.debug("no answer from {}", other, e);
      } catch (InterruptedException e) {
        throw interrupted();
      }
    }
  }

  private CompletableFuture<Object> ask(PeerAddress other) {
    CompletableFuture<Object> answer = new CompletableFuture<>();
    JoinRequest question = new JoinRequest.Ask(groupId, self.host(), self.port(), attempt);
    try {
      peers.invokeAsync(
          other.endpoint(), question.encode(), null, new DirectCallback(answer), ANSWER_MS);
    } catch (RemotingException e) {
      answer.completeExceptionally(e);
    }
    return answer;
  }

  private Founders founders() {
    Map<String, UUID> attempts = new HashMap<>();
    attempts.put(Founders.name(self.host(), self.port()), attempt);
    heard.forEach((other, standing) -> {
      if (standing instanceof Standing.Fresh(UUID theirs)) {
        attempts.put(Founders.name(other.host(), other.port()), theirs);
      }
    });
    return new Founders(attempts);
  }

  private static void pause() throws IOException {
    try {
      TimeUnit.MILLISECONDS.sleep(PAUSE_MS);
    } catch (InterruptedException e) {
      throw interrupted();
    }
  }

  private static InterruptedIOException interrupted() {
    Thread.currentThread().interrupt();
    return new InterruptedIOException("interrupted before the other members answered");
  }
}
