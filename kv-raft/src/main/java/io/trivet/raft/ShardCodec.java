package io.trivet.raft;

import static io.trivet.raft.ConfigFields.readEpoch;
import static io.trivet.raft.ConfigFields.readInSync;
import static io.trivet.raft.ConfigFields.readNode;
import static io.trivet.raft.ConfigFields.readPolicy;
import static io.trivet.raft.ConfigFields.readPosition;
import static io.trivet.raft.ConfigFields.writeInSync;
import static io.trivet.raft.ConfigFields.writeNode;
import static io.trivet.raft.ConfigFields.writePolicy;
import static io.trivet.raft.ConfigFields.writePosition;

import io.trivet.raft.RosterChange.AbortSplit;
import io.trivet.raft.RosterChange.ClearSplit;
import io.trivet.raft.RosterChange.Enlist;
import io.trivet.raft.RosterChange.FollowMap;
import io.trivet.raft.RosterChange.GrantVote;
import io.trivet.raft.RosterChange.Initial;
import io.trivet.raft.RosterChange.Retire;
import io.trivet.raft.RosterChange.RevokeVote;
import io.trivet.raft.RosterChange.SetCopy;
import io.trivet.raft.RosterChange.SetVoter;
import io.trivet.raft.field.FieldReader;
import io.trivet.raft.field.FieldWriter;
import java.util.ArrayList;
import java.util.List;

/// The fields of configurations and proposals that describe a shard.
///
/// ```
/// member  node | host (u8 length, ASCII) | port i32 | has a copy u8
/// members three of them, sorted by node
/// entry   member | has a vote u8 | enlisted version i64 | copy version i64
/// range   first i32 | last i32
/// split   child i32 | range | parent epoch i32 | end | policy | clones (an in-sync set)
/// state   u8 entries, sorted by node | version i64 | map version i64 | wanted copies u8 | range
///         | last child i32 | has a split u8 | split
/// change  kind u8 | its fields
/// ```
///
/// Kinds of change: 1 initial (members, range) · 2 follow map (copies u8) · 3 enlist (member) · 4
/// grant vote · 5 revoke vote · 6 retire · 7 set copy · 8 set voter (a node each) · 9 abort split ·
/// 10 clear split (child i32 each). A reader refuses other kinds. It throws
/// [IllegalArgumentException] for fields that contradict each other, which its caller translates.
///
/// Persistent, little-endian: never change, never reuse.
final class ShardCodec {
  private static final int INITIAL = 1;
  private static final int FOLLOW_MAP = 2;
  private static final int ENLIST = 3;
  private static final int GRANT_VOTE = 4;
  private static final int REVOKE_VOTE = 5;
  private static final int RETIRE = 6;
  private static final int SET_COPY = 7;
  private static final int SET_VOTER = 8;
  private static final int ABORT_SPLIT = 9;
  private static final int CLEAR_SPLIT = 10;

  private ShardCodec() {}

  static void writeState(FieldWriter fields, ShardState state) {
    Roster roster = state.roster();
    fields.u8(roster.entries().size());
    for (RosterEntry entry : roster.entries()) {
      writeShardMember(fields, entry.member())
          .flag(entry.hasVote())
          .u64(entry.enlistedVersion())
          .u64(entry.copyVersion());
    }
    fields.u64(roster.version()).u64(roster.mapVersion()).u8(roster.wantedCopies());
    SplitRecord split = state.split();
    writeRange(fields, state.range()).u32(state.lastChild()).flag(split != null);
    if (split != null) {
      writeSplit(fields, split);
    }
  }

  static ShardState readState(FieldReader<MalformedConfigException> fields)
      throws MalformedConfigException {
    List<RosterEntry> entries = new ArrayList<>();
    for (int left = fields.choice(Roster.MAX_ENTRIES); left > 0; left--) {
      ShardMember member = readShardMember(fields);
      entries.add(
          new RosterEntry(
              member.node(),
              member.peer(),
              member.hasCopy(),
              fields.flag(),
              fields.u64(),
              fields.u64()));
    }
    Roster roster = new Roster(entries, fields.u64(), fields.u64(), fields.u8());
    if (!roster.entries().equals(entries)) {
      throw fields.malformed("a roster that is not in order");
    }
    SlotRange range = readRange(fields);
    int lastChild = fields.u32();
    return new ShardState(roster, range, fields.flag() ? readSplit(fields) : null, lastChild);
  }

  static FieldWriter writeChange(FieldWriter fields, RosterChange change) {
    return switch (change) {
      case Initial(List<ShardMember> members, SlotRange range) ->
          writeRange(writeMembers(fields.u8(INITIAL), members), range);
      case FollowMap(int copies) -> fields.u8(FOLLOW_MAP).u8(copies);
      case Enlist(ShardMember member) -> writeShardMember(fields.u8(ENLIST), member);
      case GrantVote(NodeId node) -> writeNode(fields.u8(GRANT_VOTE), node);
      case RevokeVote(NodeId node) -> writeNode(fields.u8(REVOKE_VOTE), node);
      case Retire(NodeId node) -> writeNode(fields.u8(RETIRE), node);
      case SetCopy(NodeId node) -> writeNode(fields.u8(SET_COPY), node);
      case SetVoter(NodeId node) -> writeNode(fields.u8(SET_VOTER), node);
      case AbortSplit(int child) -> fields.u8(ABORT_SPLIT).u32(child);
      case ClearSplit(int child) -> fields.u8(CLEAR_SPLIT).u32(child);
    };
  }

  static RosterChange readChange(FieldReader<MalformedConfigException> fields)
      throws MalformedConfigException {
    int kind = fields.u8();
    return switch (kind) {
      case INITIAL -> new Initial(readMembers(fields), readRange(fields));
      case FOLLOW_MAP -> new FollowMap(fields.u8());
      case ENLIST -> new Enlist(readShardMember(fields));
      case GRANT_VOTE -> new GrantVote(readNode(fields));
      case REVOKE_VOTE -> new RevokeVote(readNode(fields));
      case RETIRE -> new Retire(readNode(fields));
      case SET_COPY -> new SetCopy(readNode(fields));
      case SET_VOTER -> new SetVoter(readNode(fields));
      case ABORT_SPLIT -> new AbortSplit(fields.u32());
      case CLEAR_SPLIT -> new ClearSplit(fields.u32());
      default -> throw fields.malformed("roster change of kind " + kind);
    };
  }

  static FieldWriter writeSplit(FieldWriter fields, SplitRecord split) {
    writeRange(fields.u32(split.child()), split.range()).u32(split.parentEpoch());
    writePosition(fields, split.end());
    writePolicy(fields, split.policy());
    return writeInSync(fields, split.clones());
  }

  static SplitRecord readSplit(FieldReader<MalformedConfigException> fields)
      throws MalformedConfigException {
    return new SplitRecord(
        fields.u32(),
        readRange(fields),
        readEpoch(fields),
        readPosition(fields),
        readPolicy(fields),
        readInSync(fields));
  }

  static FieldWriter writeMembers(FieldWriter fields, List<ShardMember> members) {
    members.forEach(member -> writeShardMember(fields, member));
    return fields;
  }

  static List<ShardMember> readMembers(FieldReader<MalformedConfigException> fields)
      throws MalformedConfigException {
    List<ShardMember> members =
        List.of(readShardMember(fields), readShardMember(fields), readShardMember(fields));
    if (!ShardMember.sorted(members).equals(members)) {
      throw fields.malformed("members that are not in order");
    }
    return members;
  }

  static FieldWriter writeRange(FieldWriter fields, SlotRange range) {
    return fields.u32(range.first()).u32(range.last());
  }

  static SlotRange readRange(FieldReader<MalformedConfigException> fields)
      throws MalformedConfigException {
    return new SlotRange(fields.u32(), fields.u32());
  }

  private static FieldWriter writeShardMember(FieldWriter fields, ShardMember member) {
    NodeAddress peer = member.peer();
    return writeNode(fields, member.node())
        .text(peer.host())
        .u32(peer.port())
        .flag(member.hasCopy());
  }

  private static ShardMember readShardMember(FieldReader<MalformedConfigException> fields)
      throws MalformedConfigException {
    return new ShardMember(
        readNode(fields),
        new NodeAddress(fields.text(ShardMember.MAX_HOST_LENGTH), fields.u32()),
        fields.flag());
  }
}
