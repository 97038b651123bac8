package io.trivet.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.raft.Proposal.Admit;
import io.trivet.raft.Proposal.Appoint;
import io.trivet.raft.Proposal.ChangeLease;
import io.trivet.raft.Proposal.ChangePolicy;
import io.trivet.raft.Proposal.Force;
import io.trivet.raft.Proposal.Found;
import io.trivet.raft.Proposal.RaiseFloor;
import io.trivet.raft.Proposal.RaisePeerVersion;
import io.trivet.raft.Proposal.Release;
import io.trivet.raft.Proposal.Shrink;
import io.trivet.raft.group.SplitRule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// Both codecs: what is written is read, and nothing else is.
final class ConfigCodecTest {
  private static final Path GOLDEN = Path.of("src/test/resources/configs.golden");
  private static final CommitPolicy STRICT =
      new CommitPolicy(WritePolicy.PRIMARY, AckLevel.SYNCED, 2);
  private static final GroupConfig PAIR = Configs.pair(AckLevel.SYNCED);
  private static final GroupConfig RELEASED =
      new GroupConfig(PAIR.at(), Configs.A, true, PAIR.inSync(), PAIR.policy(), PAIR.floor(), 0);
  private static final GroupConfig FORCED = Configs.forced(AckLevel.SYNCED);
  private static final GroupConfig SPLIT = Shards.after(Shards.PAIR, Shards.split(Shards.PAIR));
  private static final List<GroupConfig> CONFIGS =
      List.of(
          GroupConfig.NONE,
          PAIR,
          RELEASED,
          Configs.lone(AckLevel.WRITTEN),
          FORCED,
          reporting(),
          Shards.moving(),
          SPLIT,
          largest());

  private static final List<Proposal> PROPOSALS =
      List.of(
          new Appoint(PAIR.at(), Configs.member(Configs.B), PAIR.inSync()),
          new Shrink(PAIR.at(), Configs.A, Configs.B, PAIR.floor()),
          new Admit(PAIR.at(), Configs.A, Configs.member(Configs.V, 8, 9), PAIR.floor()),
          new Release(PAIR.at(), Configs.A, PAIR.floor()),
          new ChangePolicy(PAIR.at(), Configs.A, STRICT, PAIR.floor()),
          new RaiseFloor(PAIR.at(), Configs.A, new LogPosition(3, Long.MAX_VALUE)),
          new Found(GroupConfig.NONE.at(), Configs.member(Configs.A), 8, STRICT),
          new RaisePeerVersion(PAIR.at(), Configs.A, 2, PAIR.floor()),
          new ChangeLease(PAIR.at(), Configs.A, 1000, PAIR.floor()),
          new Proposal.Report(PAIR.at(), Configs.member(Configs.B), PAIR.floor(), true),
          new Proposal.Report(PAIR.at(), Configs.member(Configs.B), PAIR.floor(), false, true),
          new Proposal.Resume(PAIR.at(), Configs.member(Configs.B)),
          new Release(PAIR.at(), Configs.A, PAIR.floor(), Configs.B),
          Shards.split(Shards.PAIR),
          SplitRule.founding(SPLIT, Shards.cloneOn(Configs.B)),
          Shards.proposal(Shards.PAIR, new RosterChange.Initial(members(), Shards.ALL)),
          Shards.proposal(Shards.PAIR, new RosterChange.Enlist(Shards.voter(Shards.Y))),
          new Force(PAIR.at(), Configs.member(Configs.B), new LogPosition(2, 60)));

  @Test
  void bytesMatchTheGoldenFile() throws IOException {
    List<String> lines = new ArrayList<>();
    CONFIGS.forEach(config -> lines.add(line(config, GroupConfigCodec.encode(config))));
    PROPOSALS.forEach(proposal -> lines.add(line(proposal, ProposalCodec.encode(proposal))));
    lines.add(line(SPLIT.shard(), ShardStateCodec.encode(SPLIT.shard())));
    if (System.getProperty("rewrite") != null) {
      Files.write(GOLDEN, lines);
    }
    assertThat(lines).isEqualTo(Files.readAllLines(GOLDEN));
  }

  private static String line(Object value, byte[] bytes) {
    return value.getClass().getSimpleName() + " " + HexFormat.of().formatHex(bytes);
  }

  /// Persistent bytes: a change here is a change of the format.
  @Test
  void configHasItsGoldenBytes() {
    assertThat(HexFormat.of().formatHex(GroupConfigCodec.encode(Configs.lone(AckLevel.SYNCED))))
        .isEqualTo(
            "0102030000000700000000000000000101020000006400000000000000"
                + "01016101000000000000000100000000000000"
                + "020000000000000001000000000000000161");
  }

  @Test
  void forcedEpochComesLast() {
    String bytes = HexFormat.of().formatHex(GroupConfigCodec.encode(FORCED));
    assertThat(bytes).startsWith("0106" + "04000000").endsWith("0162" + "04000000");
  }

  /// A member of the first version reads every configuration but one with another lease.
  @Test
  void onlyAnUnusualLeaseIsWritten() {
    GroupConfig longer =
        new GroupConfig(PAIR.at(), Configs.A, false, PAIR.inSync(), PAIR.policy(), PAIR.floor(), 0)
            .withLease(1000);
    assertThat(HexFormat.of().formatHex(GroupConfigCodec.encode(longer)))
        .startsWith("010a")
        .endsWith("0161" + "e8030000");
    assertThat(GroupConfigCodec.encode(PAIR)[1]).isEqualTo((byte) 2);
  }

  @Test
  void resumedEpochAndReportsComeAfterThePeerVersion() {
    assertThat(HexFormat.of().formatHex(GroupConfigCodec.encode(reporting())))
        .startsWith("0176")
        .endsWith("03" + "02000000" + "01" + "0161" + "020000006400000000000000" + "01");
  }

  @Test
  void forceHasItsGoldenBytes() {
    assertThat(HexFormat.of().formatHex(ProposalCodec.encode(PROPOSALS.getLast())))
        .isEqualTo(
            "0108030000000700000000000000"
                + "0162"
                + "01000000000000000100000000000000"
                + "02000000000000000100000000000000"
                + "020000003c00000000000000");
  }

  @Test
  void proposalHasItsGoldenBytes() {
    assertThat(HexFormat.of().formatHex(ProposalCodec.encode(PROPOSALS.get(1))))
        .isEqualTo("0102030000000700000000000000" + "0161" + "0162" + "020000006400000000000000");
  }

  @Test
  void successorAndShardFollowASecondByteOfFlags() {
    String member = "581b0000"; // port 7000
    String founder = "01" + "00".repeat(16);
    assertThat(HexFormat.of().formatHex(GroupConfigCodec.encode(Shards.PAIR.released(Configs.B))))
        .startsWith("0193")
        .endsWith(
            ("03" + "03" + "0162")
                + ("03" + "01610161" + member + "01" + founder)
                + ("01620162" + member + "01" + founder)
                + ("01760176" + member + "00" + founder)
                + ("0000000000000000" + "0500000000000000" + "02")
                + ("00000000" + "ff3f0000" + "00000000" + "00"));
  }

  @Test
  void rosterChangesHaveTheirGoldenBytes() throws MalformedConfigException {
    Map<RosterChange, String> golden =
        Map.of(
            new RosterChange.FollowMap(3), "0203",
            new RosterChange.Enlist(Shards.copy(Shards.Y)), "0301790179581b000001",
            new RosterChange.GrantVote(Shards.Y), "040179",
            new RosterChange.RevokeVote(Shards.Y), "050179",
            new RosterChange.Retire(Shards.Y), "060179",
            new RosterChange.SetCopy(Shards.Y), "070179",
            new RosterChange.SetVoter(Shards.Y), "080179",
            new RosterChange.AbortSplit(2), "0902000000",
            new RosterChange.ClearSplit(2), "0a02000000");
    for (Map.Entry<RosterChange, String> change : golden.entrySet()) {
      Proposal proposal = Shards.proposal(Shards.PAIR, change.getKey());
      byte[] bytes = ProposalCodec.encode(proposal);
      assertThat(HexFormat.of().formatHex(bytes))
          .isEqualTo(
              "010e030000000700000000000000"
                  + "0161"
                  + "0500000000000000"
                  + change.getValue()
                  + "020000006400000000000000");
      assertThat(ProposalCodec.decode(bytes)).isEqualTo(proposal);
    }
  }

  @Test
  void everyConfigIsReadAsItWasWritten() throws MalformedConfigException {
    for (GroupConfig config : CONFIGS) {
      assertThat(GroupConfigCodec.decode(GroupConfigCodec.encode(config))).isEqualTo(config);
    }
  }

  @Test
  void everyProposalIsReadAsItWasWritten() throws MalformedConfigException {
    for (Proposal proposal : PROPOSALS) {
      assertThat(ProposalCodec.decode(ProposalCodec.encode(proposal))).isEqualTo(proposal);
    }
  }

  @Test
  void bytesThatAreCutOrFollowedByOthersAreRefused() {
    for (GroupConfig config : CONFIGS) {
      byte[] bytes = GroupConfigCodec.encode(config);
      for (int length = 0; length <= bytes.length + 1; length++) {
        byte[] other = Arrays.copyOf(bytes, length);
        if (length != bytes.length) {
          assertThatThrownBy(() -> GroupConfigCodec.decode(other))
              .isInstanceOf(MalformedConfigException.class);
        }
      }
    }
    for (Proposal proposal : PROPOSALS) {
      byte[] bytes = ProposalCodec.encode(proposal);
      for (int length = 0; length <= bytes.length + 1; length++) {
        byte[] other = Arrays.copyOf(bytes, length);
        if (length != bytes.length) {
          assertThatThrownBy(() -> ProposalCodec.decode(other))
              .isInstanceOf(MalformedConfigException.class);
        }
      }
    }
  }

  /// The decoders are total, and what they accept they would write in the same way.
  @Test
  void anyByteMayBeAnything() {
    Random random = new Random(20261122);
    for (GroupConfig config : CONFIGS) {
      for (byte[] bytes : damaged(GroupConfigCodec.encode(config), random)) {
        try {
          assertThat(GroupConfigCodec.encode(GroupConfigCodec.decode(bytes))).isEqualTo(bytes);
        } catch (MalformedConfigException e) {
          assertThat(e).hasMessageContaining("before byte");
        }
      }
    }
    for (Proposal proposal : PROPOSALS) {
      for (byte[] bytes : damaged(ProposalCodec.encode(proposal), random)) {
        try {
          assertThat(ProposalCodec.encode(ProposalCodec.decode(bytes))).isEqualTo(bytes);
        } catch (MalformedConfigException e) {
          assertThat(e).hasMessageContaining("before byte");
        }
      }
    }
  }

  private static List<byte[]> damaged(byte[] bytes, Random random) {
    return random
        .ints(4000, 0, bytes.length)
        .mapToObj(place -> {
          byte[] other = bytes.clone();
          other[place] = (byte) random.nextInt();
          other[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(8));
          return other;
        })
        .toList();
  }

  private static List<ShardMember> members() {
    return Shards.PAIR.roster().entries().stream().map(RosterEntry::member).toList();
  }

  private static ShardState largestShard(InSyncSet all) {
    List<RosterEntry> entries = new ArrayList<>();
    for (int i = 0; i < Roster.MAX_ENTRIES; i++) {
      NodeAddress peer = new NodeAddress("h".repeat(ShardMember.MAX_HOST_LENGTH), i + 1);
      entries.add(new RosterEntry(all.nodes().get(i), peer, true, true, i, i));
    }
    return ShardState.of(new Roster(entries, Long.MAX_VALUE, Long.MAX_VALUE, 3), Shards.ALL)
        .withSplit(new SplitRecord(2, Shards.UPPER, 3, PAIR.floor(), STRICT, all));
  }

  private static GroupConfig reporting() {
    return new GroupConfig(
            PAIR.at(), Configs.A, false, PAIR.inSync(), PAIR.policy(), PAIR.floor(), 2)
        .withPeerVersion(PeerVersions.WITH_RECOVERY)
        .withResume(new ResumeState(2, List.of(new CopyReport(Configs.A, PAIR.floor(), true))));
  }

  private static GroupConfig largest() {
    InSyncSet all = InSyncSet.EMPTY;
    for (int i = 0; i < InSyncSet.MAX_MEMBERS; i++) {
      all = all.with(Configs.member(new NodeId((char) ('a' + i) + "x".repeat(63)), i, i));
    }
    return new GroupConfig(
            new ConfigVersion(Integer.MAX_VALUE, Long.MAX_VALUE),
            all.members().getLast().node(),
            true,
            all,
            STRICT,
            new LogPosition(Integer.MAX_VALUE, Long.MAX_VALUE),
            Integer.MAX_VALUE)
        .withLease(Integer.MAX_VALUE)
        .withPeerVersion(PeerVersions.LAST)
        .withResume(
            new ResumeState(
                Integer.MAX_VALUE,
                all.members().stream()
                    .map(member -> new CopyReport(member.node(), PAIR.floor(), false, true))
                    .toList()))
        .released(all.nodes().getFirst())
        .withShard(largestShard(all));
  }
}
