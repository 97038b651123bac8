package io.trivet.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.cli.group.GroupMember;
import io.trivet.cli.group.GroupSurvey;
import io.trivet.cli.group.MemberView;
import io.trivet.cli.node.Login;
import io.trivet.cli.node.NodeInfo;
import io.trivet.raft.SlotRange;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MalformedMapException;
import io.trivet.raft.map.MapShard;
import io.trivet.raft.map.MapText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// The status of a cluster whose only shard has other members than two copies and a voter.
final class ChangingClusterTest {
  private static final String MOVING =
      "n1:3:copy:copy,n2:1:none:copy,n3:1:voter:voter,n4:2:copy:none";

  @Test
  void eachStandbyHasALineWithItsOwnPort() throws MalformedMapException {
    String three = "n1:3:copy:copy,n2:1:copy:copy,n3:7:copy:copy";
    assertThat(survey(three, "n1,n2,n3").isWhole()).isTrue();

    ClusterSurvey survey = survey(three, "n1,n2");
    assertThat(survey.isWhole()).isFalse();
    assertThat(survey.picture())
        .contains("1 of 2 standbys in sync")
        .endsWith(
            """
            shard  slots    epoch  primary     standby     in sync  lag
            1      0-16383  4      n1 a1:7003  n2 a2:7001  yes      -
                                               n3 a3:7007  no       -
            """);
  }

  @Test
  void oneCopyIsHealthyWithoutAStandby() throws MalformedMapException {
    ClusterSurvey survey = survey("n1:1:copy:copy,n2:1:voter:voter,n3:1:voter:voter", "n1");

    assertThat(survey.isWhole()).isTrue();
    assertThat(survey.picture()).contains("0 of 0 standbys in sync", "n1 a1:7001  none");
    assertThat(survey.json().text().replaceAll("\\s", "")).contains("\"voters\":[\"n2\",\"n3\"]");
  }

  @Test
  void nodeWithoutMembersThatIsDownIsUnhealthyUnlessItIsBeingRemoved()
      throws MalformedMapException {
    ClusterSurvey up = survey("n1:1:copy:copy,n2:1:copy:copy,n3:1:voter:voter", "n1,n2");
    List<NodeInfo> nodes = new ArrayList<>(up.nodes());
    nodes.set(3, new NodeInfo(Map.of(), "a4:7000 does not answer"));
    ClusterMap draining = up.map().edit().put(up.map().nodes().getLast().draining(true)).build();

    assertThat(up.isWhole()).isTrue();
    assertThat(new ClusterSurvey(up.map(), nodes, up.shards()).isWhole()).isFalse();
    assertThat(new ClusterSurvey(draining, nodes, up.shards()).isWhole()).isTrue();
  }

  @Test
  void moveIsHealthyWhileEitherTheOldOrTheNewCopyIsInSync() throws MalformedMapException {
    assertThat(survey(MOVING, "n1,n2").isWhole()).isTrue();
    assertThat(survey(MOVING, "n1,n4").isWhole()).isTrue();
    assertThat(survey(MOVING, "n1,n2,n4").picture()).contains("1 of 1 standbys in sync");
    assertThat(survey(MOVING, "n1").isWhole()).isFalse();
    assertThat(survey(MOVING, "n1,n2").isChanging()).isTrue();
  }

  @Test
  void childOfASplitOwnsItsSlotsOnceItServesOrItsParentHasGivenThemUp()
      throws MalformedMapException {
    ShardView parent =
        survey("n1:1:copy:copy,n2:1:copy:copy,n3:1:voter:voter", "n1,n2").shards().getFirst();
    MapShard child =
        new MapShard(
            2,
            "",
            List.of(new SlotRange(8192, 16_383)),
            MapShard.State.PENDING,
            1,
            parent.shard().placement(),
            parent.shard().preferred(),
            MapShard.Versions.FIRST);
    ShardView cloning = new ShardView(child, new GroupSurvey(List.of()));

    assertThat(ClusterSurvey.owners(List.of(parent, cloning))).containsExactly(parent);
    assertThat(ClusterSurvey.owners(List.of(parent, new ShardView(child, parent.group()))))
        .extracting(view -> view.shard().range().toString())
        .containsExactly("0-8191", "8192-16383");

    MemberView split =
        new MemberView(
            parent.group().primary().member(),
            Map.of(
                "member_role",
                "primary",
                "primary_serves",
                "1",
                "epoch",
                "5",
                "slot_range",
                "0-8191"),
            "");
    List<ShardView> owners =
        ClusterSurvey.owners(
            List.of(new ShardView(parent.shard(), new GroupSurvey(List.of(split))), cloning));
    assertThat(owners)
        .extracting(view -> view.shard().range() + " " + (view.group().primary() != null))
        .containsExactly("0-8191 true", "8192-16383 false");
  }

  @Test
  void operationRepairsAndObstaclesAreShown() throws MalformedMapException {
    ClusterSurvey plain = survey(MOVING, "n1,n2");
    Activity activity =
        Activity.parse(
            """
            operation:8
            command:remove-node n2
            requested_by:ops
            status:running
            total_moves:1
            done_bytes:1024
            total_bytes:4096
            seconds_left:-1
            move0:kind=copy,shard=1,from=n2,to=n4,bytes=4096,done_bytes=1024
            repair0:kind=voter,shard=1,from=n3,to=n2,bytes=0
            missing0:node=n3,seconds=300
            repair_after:600
            obstacle0:shard=0,reason=too many nodes are missing
            """,
            plain.map());

    assertThat(new ClusterSurvey(plain.map(), plain.nodes(), plain.shards(), activity).picture())
        .endsWith(
            """
            running remove-node n2: 0 of 1 moves, 1.0 KiB of 4.0 KiB, time left unknown; requested by ops
              shard 1: move the copy from n2 to n4 (1.0 KiB of 4.0 KiB)
            repairing shard 1: move the voter from n3 to n2
            n3 is missing; its shards are repaired in 5 min unless it returns
            paused: too many nodes are missing
            """);
  }

  @Test
  void noRepairIsPromisedForAnOnlyCopy() throws MalformedMapException {
    ClusterMap map = survey("n1:1:copy:copy,n2:1:voter:voter,n3:1:voter:voter", "n1").map();
    assertThat(Activity.parse("missing0:node=n1,seconds=3\nrepair_after:600\n", map).repairsDue())
        .containsExactly("n1 is missing with the only copy of shard 1, which cannot be rebuilt");
  }

  /// n1 is the primary, and n4 has no vote.
  private static ClusterSurvey survey(String placement, String inSync)
      throws MalformedMapException {
    long copies = placement.split(":copy:", -1).length - 1;
    ClusterMap map =
        MapText.decode(
            """
            trivet-map 2
            cluster 00112233445566778899aabbccddeeff00112233 7
            keepers n1 n2 n3
            wanted-keepers n1 n2 n3
            copies %d
            last-shard 1
            node n1 a1:7000 a1:17000 a1:17000 16 active
            node n2 a2:7000 a2:17000 a2:17000 16 active
            node n3 a3:7000 a3:17000 a3:17000 16 active
            node n4 a4:7000 a4:17000 a4:17000 16 active
            shard 1 0-16383 active 0 %s n1 %s
            setting peer-version 3
            """
                .formatted(copies, placement, placement.equals(MOVING) ? "7:1:0:0" : "1:1:0:0"));
    MapShard shard = map.shards().getFirst();
    Map<String, String> primary =
        Map.of("member_role", "primary", "primary_serves", "1", "epoch", "4", "in_sync", inSync);
    List<MemberView> members = new ArrayList<>();
    for (GroupMember copy : ShardView.copies(map, shard, _ -> Login.NONE)) {
      members.add(
          new MemberView(
              copy, copy.id().equals("n1") ? primary : Map.of("member_role", "standby"), ""));
    }
    NodeInfo voting = new NodeInfo(Map.of("cluster_votes", "map,1"), "");
    return new ClusterSurvey(
        map,
        List.of(voting, voting, voting, new NodeInfo(Map.of("cluster_votes", ""), "")),
        List.of(new ShardView(shard, new GroupSurvey(members))));
  }
}
