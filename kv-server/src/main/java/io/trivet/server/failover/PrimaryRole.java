package io.trivet.server.failover;

import io.trivet.raft.AckLevel;
import io.trivet.raft.GroupConfig;
import io.trivet.raft.Member;
import io.trivet.raft.NodeId;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.WritePolicy;
import io.trivet.raft.agent.AgentListener;
import io.trivet.raft.agent.AgentScheduler;
import io.trivet.raft.agent.GroupAgent;
import io.trivet.raft.agent.ReadGrant;
import io.trivet.server.commit.CommitWatermark;
import io.trivet.server.commit.StandbyCopies;
import io.trivet.server.receipt.PrimaryReceipts;
import io.trivet.server.receipt.ReceiptLog;
import io.trivet.server.replication.SessionListener;
import io.trivet.server.replication.SessionProgress;
import io.trivet.server.replication.StandbySessions;
import io.trivet.server.view.FailoverControl;
import io.trivet.server.view.GroupFacts;
import io.trivet.server.view.ServingState;
import io.trivet.storage.digest.SlotDifference;
import io.trivet.storage.member.Storage;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Does at the agent's word what makes this node a primary, and ends it.
///
/// ```
/// STANDBY -appointed-> standbys are fed -serving-> clients are served -ended-> LEAVING -cut-> STANDBY
/// ```
///
/// On the way down nothing is answered any more until all clients are gone; only then this node
/// follows, because until then a command that had begun may still append (I5, I27).
///
/// Threads: the group's; acknowledgements come from the event loops of the sessions.
final class PrimaryRole implements AgentListener, SessionListener {

  private static final Logger LOG = LoggerFactory.getLogger(PrimaryRole.class);

  /// Writes pause for so long at most in a failover that the agent asks for; it asks again.
  private static final long HANDS_OVER_WITHIN_MS = 500;

  private final Storage storage;
  private final CommitWatermark watermark;
  private final LongSupplier archivedSequence;
  private final ClientDoor door;
  private final GroupClients clients;
  private final StandbySessions sessions;
  private final Images images;
  private final Following following;
  private final PrimaryTransactions transactions;
  private final Executor disk;
  private final LongSupplier clockNs;
  private final Consumer<GroupConfig> follow;
  private final BootstrapProbe probe;
  private final GroupView view;
  private final StandbyCopies copies;
  private volatile @Nullable GroupAgent agent;
  private volatile @Nullable PlannedFailover failover;
  private volatile @Nullable GroupVerification verification;
  private volatile @Nullable StandbyRemoval removal;

  /// Null unless it serves.
  private volatile @Nullable PrimaryReceipts served;

  private @Nullable ReceiptLog receiptLog;
  private GroupConfig appointment = GroupConfig.NONE;
  private boolean isFeeding;
  private boolean isOwnSuccessor;

  /// @param door closed at the end of a tenure
  /// @param disk the thread that may wait for the disk, and for clients to be gone
  /// @param follow connects to the primary of a configuration
  /// @param probe asks the other copies while there is no configuration
  PrimaryRole(
      MemberData data,
      ClientDoor door,
      GroupClients clients,
      StandbySessions sessions,
      Images images,
      Following following,
      PrimaryTransactions transactions,
      Executor disk,
      LongSupplier clockNs,
      Consumer<GroupConfig> follow,
      BootstrapProbe probe,
      GroupView view) {
    this.storage = data.storage();
    this.watermark = data.watermark();
    this.archivedSequence = data.archivedSequence();
    this.door = door;
    this.clients = clients;
    this.sessions = sessions;
    this.images = images;
    this.following = following;
    this.transactions = transactions;
    this.disk = disk;
    this.clockNs = clockNs;
    this.follow = follow;
    this.probe = probe;
    this.view = view;
    this.copies = view.copies();
    storage.keyspace().hasOlderPeers(true); // until the configuration is known
    storage.keyspace().ruleHistory().whenChanged(this::rulesChanged);
  }

  /// A standby's client may be blocked on a key that has left the shard.
  private void rulesChanged() {
    if (view.serving() instanceof ServingState.Standby) {
      clients.disconnect();
    }
  }

  /// Has the agent asked from now on.
  void agent(GroupAgent asked) {
    agent = asked;
  }

  /// Has planned failovers end with the tenure.
  void failover(PlannedFailover planned) {
    failover = planned;
  }

  /// Has it hear of standbys whose copies differ.
  void verification(GroupVerification told) {
    verification = told;
  }

  /// Has it hear of standbys that ask to leave the in-sync set.
  void removal(StandbyRemoval told) {
    removal = told;
  }

  /// Feeds only the copies that the group has now, and releases the session, the image and the WAL
  /// pin of any other node. Also deletes images that have become void.
  void membersChanged() {
    Set<NodeId> standbys = view.roles().otherCopies();
    sessions.feedOnly(standbys);
    images.keepOnlyFor(isFeeding ? standbys : Set.of());
    GroupVerification told = verification;
    if (told != null) {
      told.keepOnly(standbys);
    }
  }

  /// Whether commands are executed as a primary does.
  boolean isServing() {
    return served != null;
  }

  /// See [io.trivet.server.view.GroupAccess#receipts].
  @Nullable PrimaryReceipts receipts() {
    return served;
  }

  @Override
  public void unfounded() {
    probe.ask();
  }

  @Override
  public void follow(GroupConfig config) {
    follow.accept(config);
  }

  @Override
  public void appointed(GroupConfig config) {
    LOG.info("promoted epoch={} inSync={}", config.epoch(), config.inSync());
    GroupAgent asked = required();
    appointment = config;
    following.stop(() -> {});
    isFeeding = true;
    membersChanged();
    ReceiptLog receipts = new ReceiptLog(config.epoch(), storage.log()::appendedSequence);
    receiptLog = receipts;
    BooleanSupplier isHealthy = () -> asked.beaconsAt(clockNs.getAsLong());
    sessions.begin(
        new LeadingLog(config.epoch(), storage, watermark, images, receipts, isHealthy), this);
    asked.commitPoint().own(storage.log().writtenSequence(), storage.log().durableSequence());
  }

  @Override
  public void serving(int epoch) {
    storage.keyspace().history(storage.keyspace().history().fromEpoch(firstLosslessEpoch()));
    transactions.start(
        appointment, required().commitPoint(), () -> serve(epoch), group -> renew(epoch, group));
  }

  /// The oldest epoch of which this copy is sure to have every committed frame.
  private int firstLosslessEpoch() {
    return appointment.policy().writePolicy() == WritePolicy.IN_SYNC
        ? appointment.forcedEpoch()
        : appointment.epoch();
  }

  private void renew(int epoch, AgentScheduler group) {
    LOG.info("placement rules changed; starting a new epoch rules={}", storage.keyspace().rules());
    new EpochRenewal(
            required(),
            Objects.requireNonNull(failover),
            group,
            () -> isServing() && appointment.epoch() == epoch)
        .start();
  }

  private void serve(int epoch) {
    LOG.info("serving epoch={} sequence={}", epoch, storage.log().appendedSequence());
    door.lead(required().lease(), required().confirmations());
    view.epochRules(storage.keyspace().rules()); // before a transaction can change them
    transactions.open();
    served =
        new PrimaryReceipts(
            Objects.requireNonNull(receiptLog), following.receipts(), firstLosslessEpoch());
    view.roles().primary(true, true);
    clients.resume();
  }

  @Override
  public void mayAnswer(int epoch) {
    watermark.permitted();
  }

  @Override
  public void handOverWanted(NodeId to) {
    PlannedFailover planned = failover;
    if (planned != null && !leavesArchiveGap(to)) {
      var _ = planned.begin(new FailoverControl.Request(to, HANDS_OVER_WITHIN_MS, false));
    }
  }

  /// The agent asks again, and the next upload ends the wait.
  private boolean leavesArchiveGap(NodeId successor) {
    SessionProgress session = sessions.progress(successor);
    return session != null
        && StandbyProgress.leavesArchiveGap(
            storage.log().firstSequence(),
            session.status().firstSequence(),
            archivedSequence.getAsLong());
  }

  @Override
  public void ended(int epoch) {
    PlannedFailover planned = failover;
    boolean isPlanned = planned != null && planned.stage() != GroupFacts.Failover.NONE;
    LOG.atLevel(isPlanned ? Level.INFO : Level.WARN)
        .log("stepped down epoch={} sequence={}", epoch, storage.log().appendedSequence());
    served = null;
    view.roles().primary(false, false);
    Runnable releaseKeys = transactions.stop(); // first: the cut waits for a running append
    CompletableFuture<?> cut = door.close();
    if (planned != null) {
      planned.tenureEnded();
    }
    sessions.end();
    if (isOwnSuccessor) {
      sessions.expectPromotion(); // after a split
    }
    isFeeding = false;
    membersChanged();
    disk.execute(() -> {
      cut.join();
      following.startApplying();
      releaseKeys.run(); // expiry and eviction have ended too
      door.open();
      clients.resume();
    });
  }

  @Override
  public void config(GroupConfig config) {
    storage.log().demandSync(config.primaryAckLevel() == AckLevel.SYNCED);
    sessions.primaryIs(config.epoch(), config.primary());
    isOwnSuccessor =
        config.successor() != null && Objects.equals(config.successor(), config.primary());
    if (config.isReleased()) {
      sessions.expectPromotion();
    }
    sessions.agreedOn(config.peerVersion());
    storage.keyspace().hasOlderPeers(config.peerVersion() < PeerVersions.WITH_RECOVERY);
    storage.keyspace().allowsFormat4(config.peerVersion() >= PeerVersions.WITH_LARGE_REQUESTS);
    view.observed(config);
    membersChanged(); // for void images too: the floor rises every few seconds while the log grows
    if (config.epoch() > 0) {
      probe.stop();
    }
  }

  @Override
  public void committed(int epoch, long sequence) {
    watermark.advance(epoch, sequence);
    storage.committed();
    sessions.committed();
  }

  @Override
  public void durable(int epoch, long sequence) {
    transactions.durable(epoch, sequence);
  }

  @Override
  public void joined(int epoch, Member member, long session, long copyVersion) {
    required().joined(epoch, member, copyVersion);
    long wanted = required().commitPoint().wantedDurableSequence();
    if (wanted > 0) {
      sessions.requestSync(wanted); // it has missed the requests so far
    }
    GroupVerification told = verification;
    if (told != null) {
      told.joined(member);
    }
    images.release(member.node());
  }

  @Override
  public void readLeaseWanted(int epoch, Member member, long request, Consumer<ReadGrant> answer) {
    required().grantReadLease(epoch, member, request, answer);
  }

  @Override
  public void readLeaseReturned(int epoch, Member member, long request) {
    required().readLeaseReturned(epoch, member, request);
  }

  @Override
  public void leaving(int epoch, Member member) {
    StandbyRemoval told = removal;
    if (told != null) {
      told.request(member.node());
    }
  }

  @Override
  public void differs(int epoch, Member member, SlotDifference difference) {
    GroupVerification told = verification;
    if (told != null) {
      told.differs(member, difference);
    }
  }

  @Override
  public void acked(
      int epoch, Member member, long writtenSequence, long durableSequence, long appliedSequence) {
    required()
        .commitPoint()
        .heard(epoch, member, writtenSequence, durableSequence, appliedSequence);
    copies.heard(member.node(), writtenSequence, durableSequence);
  }

  @Override
  public void left(int epoch, Member member, long session) {
    required().left(epoch, member);
    GroupVerification told = verification;
    if (told != null) {
      told.left();
    }
    copies.left(member.node());
  }

  private GroupAgent required() {
    return Objects.requireNonNull(agent, "agent");
  }
}
