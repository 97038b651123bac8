package io.trivet.server.failover;

import io.trivet.raft.ConfigQuorum;
import io.trivet.raft.GroupConfig;
import io.trivet.raft.NodeId;
import io.trivet.raft.ShardIntent;
import io.trivet.raft.agent.AgentScheduler;
import io.trivet.raft.agent.RosterStatus;
import io.trivet.raft.jraft.JRaftConfigQuorum;
import io.trivet.server.cluster.host.SplitCopy;
import io.trivet.server.config.GroupMember;
import io.trivet.server.config.GroupSettings;
import io.trivet.server.replication.LinkPort;
import io.trivet.server.replication.LinkSettings;
import io.trivet.server.replication.PrimaryLink;
import io.trivet.server.replication.StandbySessions;
import io.trivet.server.view.GroupAccess;
import io.trivet.storage.disk.Disk;
import io.trivet.storage.disk.RealDisk;
import io.trivet.storage.log.GroupLog;
import io.trivet.storage.log.LogListener;
import io.trivet.storage.member.ImageOutcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// One run of a member in its group: its roles, and its copy if it keeps data. The member's vote
/// outlives the run.
///
/// ```
///  DIR/raft/   the vote (QuorumMember)
///  DIR/group/  identity and promises of the copy (MemberFiles)
///  DIR/group-data  says that the data is the group's (GroupDataMark)
/// ```
///
/// Threads: started and closed by one.
public final class GroupNode implements AutoCloseable {

  /// Persistent: never change, never reuse.
  public static final String MEMBER = "group";

  private final GroupExecutors executors;
  private final AgentScheduler group;
  private final GroupView view;
  private final LinkPort links;
  private final StandbySessions sessions;
  private @Nullable ConfigQuorum quorum;
  private @Nullable DataMember member;
  private @Nullable Availability availability;
  private boolean isEnding;

  /// Opens the identity and the promises of a copy.
  @FunctionalInterface
  interface FilesOpener {
    MemberFiles open() throws IOException;
  }

  private GroupNode(
      GroupSettings settings, Vote.Network peers, GroupExecutors executors, NodeSurroundings node) {
    this.executors = executors;
    this.group = executors.member().group();
    this.links = peers.links();
    this.sessions =
        node.interceptor()
            .intercept(
                StandbySessions.class,
                new StandbySessions(
                    link(settings, peers),
                    otherCopies(settings),
                    links.transfers(),
                    node.clock(),
                    executors.catchUp(),
                    node.home(),
                    node.tls()));
    this.view =
        new GroupView(
            settings,
            node.clients(),
            node.failoverCall(),
            node.policyChanged(),
            node.clock(),
            node.threads());
  }

  /// Takes part in the group.
  ///
  /// @param executors are stopped by [#close]
  /// @param vote is started unless it runs; stays the caller's, who closes it after this
  /// @param data null on a voter, and while a corrupt copy is closed
  /// @throws IOException if a file is damaged or in use
  public static GroupNode start(
      GroupSettings settings,
      GroupDisks disks,
      Vote vote,
      GroupExecutors executors,
      NodeSurroundings node,
      @Nullable MemberData data)
      throws IOException {
    GroupNode made = new GroupNode(settings, vote.network(), executors, node);
    boolean isStarted = false;
    try {
      made.open(settings, disks, vote, node, data);
      isStarted = true;
      return made;
    } finally {
      if (!isStarted) {
        made.close();
      }
    }
  }

  /// Makes the directory of a member whose group is to begin with the data of the other copy, and
  /// never empty. Durable on return.
  public static void awaitData(Path directory) throws IOException {
    MemberFiles.awaitData(RealDisk.at(directory.resolve(MEMBER)));
  }

  /// Whether the directory is one of [#awaitData] that has got nothing yet.
  public static boolean awaitsData(Path directory) {
    return MemberFiles.awaitsData(directory.resolve(MEMBER));
  }

  /// Whether a directory has the files that a member with data keeps beside it.
  public static boolean hasMemberFiles(Path directory) {
    return Files.isDirectory(directory.resolve(MEMBER));
  }

  /// Whether the data in a directory is a copy of a group's, which a resync can replace.
  public static boolean hasCopyOfGroup(Path directory) throws IOException {
    return Files.isDirectory(directory.resolve(MEMBER))
        && MemberFiles.areOfGroup(RealDisk.at(directory.resolve(MEMBER)));
  }

  /// Gives up the identity of the copy in a directory, before its data is set aside (I6).
  public static void forgetCopy(Path directory, RandomGenerator random) throws IOException {
    MemberFiles.forgetCopy(RealDisk.at(directory.resolve(MEMBER)), random);
  }

  /// Refuses the directory of a member to a node without a group: its frames would get epochs that
  /// the group gives to others (I1). Any other directory stops counting as a copy of a group's.
  ///
  /// @throws IOException if it is one; the message says what to do
  public static void requireNoMember(Path directory) throws IOException {
    if (Files.isDirectory(directory.resolve(MEMBER))
        && MemberFiles.areIn(RealDisk.at(directory.resolve(MEMBER)))) {
      throw new IOException(
          "dir: %s is that of a member of a group, and the configuration has no group-member lines."
                  .formatted(directory.toAbsolutePath())
              + " Restore them. To take the data out of the group permanently, delete its group"
              + " and raft directories; it can then bootstrap a new group, but not join one");
    }
    if (Files.exists(directory.resolve(GroupDataMark.NAME))) {
      new GroupDataMark(RealDisk.at(directory)).clear();
    }
  }

  /// What commands see of the group.
  public GroupAccess access() {
    return view;
  }

  /// Runs this whenever this node may serve something else than before; it must not block.
  public void listen(Runnable changed) {
    view.roles().listen(changed);
  }

  /// Clients may reach the members elsewhere than before; waits for nothing.
  public void moved(List<GroupMember> members) {
    group.execute(() -> view.moved(members));
  }

  /// Tells a copy what the cluster map wants of its shard; waits for nothing.
  public void intend(ShardIntent intent) {
    DataMember present = member;
    if (present != null) {
      present.intend(intent);
    }
  }

  /// How far the shard has followed the cluster map; null unless this member is its primary.
  public @Nullable RosterStatus rosterStatus() {
    DataMember present = member;
    return present == null ? null : present.rosterStatus();
  }

  /// Its copy, as the parent or the child of a split; null if it has no data open.
  public @Nullable SplitCopy splitCopy() {
    DataMember present = member;
    return present == null ? null : present.splitCopy();
  }

  /// How many tenures this node saw begin after another one.
  ///
  /// @param isPlanned those after a release of the one before, else the others
  public long changes(boolean isPlanned) {
    return view.changes(isPlanned);
  }

  /// How many tenures this node saw begin at an operator's word; none of them is in [#changes].
  public long forcedChanges() {
    return view.forcedChanges();
  }

  /// Who is to be told of the log's progress; nobody on a voter.
  public LogListener logListener() {
    DataMember present = member;
    return present == null ? new LogListener() {} : present;
  }

  /// Whether this node serves as primary.
  public boolean isServing() {
    DataMember present = member;
    return present != null && present.isServing();
  }

  /// The newest configuration known, if it names this very copy as in sync; else null.
  public @Nullable GroupConfig configIfInSync() {
    DataMember present = member;
    return present == null ? null : present.configIfInSync();
  }

  /// Whether its disk answers.
  public boolean isDiskWell() {
    DataMember present = member;
    return present == null || present.isDiskWell();
  }

  /// Begins; the log's listener is in its place.
  public void begin() {
    DataMember present = member;
    if (present != null) {
      present.start();
    }
  }

  /// Why this member is not ready; empty if it is.
  public String unreadiness() {
    return Objects.requireNonNull(availability, "availability").unreadiness();
  }

  /// Begins to give up this member's roles before it stops; called once at most.
  ///
  /// @return completes when that is done, when waiting longer would not help, or after `timeoutMs`
  public CompletableFuture<?> drain(long timeoutMs) {
    return Objects.requireNonNull(availability, "availability").drain(timeoutMs);
  }

  /// The first step of [#close], which does not wait; only the first call has an effect.
  void end() {
    if (isEnding) {
      return;
    }
    isEnding = true;
    if (availability != null) {
      availability.close();
    }
    if (member != null) {
      member.end();
    }
  }

  /// Ends its part. The event loops of the clients must still run.
  @Override
  public void close() {
    end();
    try {
      boolean isQuiet = executors.stop();
      if (member != null) {
        member.finish(isQuiet);
      }
      // Who reads the log for a standby does so in memory that is freed next.
      executors.awaitCatchUp();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    if (quorum != null) {
      quorum.close();
    }
    links.close(sessions);
  }

  private void open(
      GroupSettings settings,
      GroupDisks disks,
      Vote vote,
      NodeSurroundings node,
      @Nullable MemberData data)
      throws IOException {
    Vote.Network peers = vote.network();
    links.open(sessions);
    Disk own = disks.root(); // durably: it is to hold votes
    if (!disks.hasVote()) {
      new GroupDataMark(own).clear(); // this may be another group
    }
    Vote.Admitted admitted = vote.join(settings, disks.path(), node.waiting());
    ConfigQuorum joined = admitted.quorum();
    JRaftConfigQuorum raft = admitted.raft();
    quorum = joined;
    view.votes(() -> raft == null || raft.hasVote());
    view.quorums(admitted.recovery());
    if (data == null) {
      view.roles().withoutData();
      new VoterWatch(joined, group, view::observed).start();
      if (node.copy().state().isClosed()) {
        new ExclusionWatch(node.copy(), settings, joined, group, node.restart()).start();
      }
    } else {
      openCopy(settings, disks, peers, node, data, joined);
    }
    if (raft != null) {
      availability = new Availability(settings, raft, view, member, group, peers.pulse().isKept());
    }
  }

  private void openCopy(
      GroupSettings settings,
      GroupDisks disks,
      Vote.Network peers,
      NodeSurroundings node,
      MemberData data,
      ConfigQuorum joined)
      throws IOException {
    GroupLog log = data.storage().log();
    Disk known = disks.memberFiles();
    GroupDataMark groupData = new GroupDataMark(disks.root());
    if (log.lastEpoch() > 0 && MemberFiles.replaceIfDeleted(known, node.random(), groupData)) {
      node.copy().countRepaired();
    }
    if (!MemberFiles.areIn(known)) {
      data.storage().requireWhole(); // it can only found the group
    }
    UUID bootId = disks.bootId();
    ImageOutcome image = data.storage().imageOutcome();
    FilesOpener opener =
        () ->
            data.storage().keyspace().isVolatile()
                ? MemberFiles.startVolatile(known, node.random(), log, image, bootId)
                : MemberFiles.start(known, node.random(), log, image, bootId);
    Interceptor parts = node.interceptor();
    MemberFiles files = parts.intercept(FilesOpener.class, opener).open();
    files.maintain(groupData);
    PrimaryWay way = parts.intercept(PrimaryWay.class, way(settings, peers, node));
    member =
        parts.intercept(
            DataMember.class,
            new DataMember(
                settings,
                data,
                files,
                joined,
                peers.pulse(),
                executors.member(),
                view,
                sessions,
                way,
                node));
  }

  private static LinkSettings link(GroupSettings settings, Vote.Network peers) {
    LinkSettings usual =
        peers.pulse().isKept()
            ? LinkSettings.ofNodesThatBeat(settings.groupId())
            : LinkSettings.of(settings.groupId());
    return usual.heardWithin(settings.promiseMs()).offering(peers.transport().greetings().own());
  }

  private static PrimaryWay way(GroupSettings settings, Vote.Network peers, NodeSurroundings node) {
    return (copy, listener, blocking) ->
        new PrimaryLink(
            link(settings, peers),
            peers.links().transfers(),
            node.home(),
            peers.transport().dialer(),
            copy,
            listener,
            blocking,
            node.clock(),
            node.random());
  }

  /// The nodes that may follow this one until a roster says otherwise.
  static Set<NodeId> otherCopies(GroupSettings settings) {
    return settings.dataMembers().stream()
        .filter(member -> !member.equals(settings.self()))
        .map(GroupMember::id)
        .collect(Collectors.toUnmodifiableSet());
  }
}
