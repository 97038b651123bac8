package io.trivet.server.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.CommitPolicy;
import io.trivet.raft.ConfigVersion;
import io.trivet.raft.GroupConfig;
import io.trivet.raft.InSyncSet;
import io.trivet.raft.Incarnation;
import io.trivet.raft.LogPosition;
import io.trivet.raft.Member;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.server.config.GroupMember;
import io.trivet.server.config.GroupSettings;
import io.trivet.server.config.GroupSettings.Bootstrap;
import io.trivet.storage.time.SettableClock;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// What a voter tells of its group.
final class GroupViewTest {
  private static final List<GroupMember> MEMBERS = members(7000);
  private static final Incarnation COPY = new Incarnation(new UUID(1, 1), new UUID(2, 2));

  private final List<String> told = new ArrayList<>();
  private final GroupView view =
      new GroupView(
          new GroupSettings(
              "main",
              MEMBERS.get(2),
              MEMBERS,
              CommitPolicy.DEFAULT,
              250,
              500,
              300,
              Bootstrap.GROUP,
              0),
          new Clients(),
          FailoverCall.plain(List.of()),
          _ -> {},
          new SettableClock(1_000),
          Thread::new);

  private final class Clients extends NoClients {
    @Override
    public void primaryChanged(@Nullable GroupMember before, GroupMember now) {
      told.add((before == null ? "" : before.client() + " ") + now.client());
    }

    @Override
    public void standbyChanged(GroupMember standby, GroupMember primary, boolean isInSync) {
      told.add(standby.id() + (isInSync ? " follows " : " left ") + primary.id());
    }
  }

  @Test
  void primaryThatMovesIsToldOfAsAnotherOneIs() {
    view.moved(members(7100));
    assertThat(told).isEmpty(); // there is none yet
    view.observed(primary("n1"));
    view.moved(members(7200));
    view.moved(members(7200));

    assertThat(told).containsExactly("127.0.0.1:7101", "127.0.0.1:7101 127.0.0.1:7201");
    assertThat(Objects.requireNonNull(view.facts().primaryMember()).client().port())
        .isEqualTo(7201);
    assertThat(view.facts().settings().self().client().port()).isEqualTo(7203);
  }

  @Test
  void standbyThatLeavesOrComesBackIsToldOfOnce() {
    view.observed(primary("n1", "n2"));
    view.observed(primary("n2"));
    view.observed(primary("n2"));
    view.observed(primary("n2", "n1"));

    assertThat(told)
        .containsExactly(
            "127.0.0.1:7001", "127.0.0.1:7001 127.0.0.1:7002", "n1 left n2", "n1 follows n2");
  }

  private static GroupConfig primary(String id, String... standbys) {
    InSyncSet inSync = InSyncSet.of(new Member(new NodeId(id), COPY));
    for (String standby : standbys) {
      inSync = inSync.with(new Member(new NodeId(standby), COPY));
    }
    return new GroupConfig(
        new ConfigVersion(1, 1),
        new NodeId(id),
        false,
        inSync,
        CommitPolicy.DEFAULT,
        LogPosition.START,
        0);
  }

  private static List<GroupMember> members(int clients) {
    return List.of(
        member("n1", GroupMember.Kind.DATA, clients + 1),
        member("n2", GroupMember.Kind.DATA, clients + 2),
        member("n3", GroupMember.Kind.VOTER, clients + 3));
  }

  private static GroupMember member(String id, GroupMember.Kind kind, int client) {
    return new GroupMember(
        new NodeId(id),
        kind,
        new NodeAddress("127.0.0.1", client),
        new NodeAddress("127.0.0.1", 17_000 + client % 10));
  }
}
