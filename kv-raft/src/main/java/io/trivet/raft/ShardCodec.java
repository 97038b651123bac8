package io.trivet.raft;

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
    fields.int8(roster.entries().size());
    for (RosterEntry entry : roster.entries()) {
      writeMember(fields, entry.member())
          .flag(entry.hasVote())
          .number64(entry.enlistedVersion())
          .number64(entry.copyVersion());
    }
    fields.number64(roster.version()).number64(roster.mapVersion()).int8(roster.wantedCopies());
    SplitRecord split = state.split();
    writeRange(fields, state.range()).number32(state.lastChild()).flag(split != null);
    if (split != null) {
      writeSplit(fields, split);
    }
  }

  static ShardState readState(FieldReader fields) throws MalformedConfigException {
    List<RosterEntry> entries = new ArrayList<>();
    for (int left = fields.choice(Roster.MAX_ENTRIES); left > 0; left--) {
      ShardMember member = readMember(fields);
      entries.add(
          new RosterEntry(
              member.node(),
              member.peer(),
              member.hasCopy(),
              fields.flag(),
              fields.number64(),
              fields.number64()));
    }
    Roster roster = new Roster(entries, fields.number64(), fields.number64(), fields.int8());
    if (!roster.entries().equals(entries)) {
      throw fields.malformed("a roster that is not in order");
    }
    SlotRange range = readRange(fields);
    int lastChild = fields.number32();
    return new ShardState(roster, range, fields.flag() ? readSplit(fields) : null, lastChild);
  }

  static FieldWriter writeChange(FieldWriter fields, RosterChange change) {
    return switch (change) {
      case Initial(List<ShardMember> members, SlotRange range) ->
          writeRange(writeMembers(fields.int8(INITIAL), members), range);
      case FollowMap(int copies) -> fields.int8(FOLLOW_MAP).int8(copies);
      case Enlist(ShardMember member) -> writeMember(fields.int8(ENLIST), member);
      case GrantVote(NodeId node) -> fields.int8(GRANT_VOTE).node(node);
      case RevokeVote(NodeId node) -> fields.int8(REVOKE_VOTE).node(node);
      case Retire(NodeId node) -> fields.int8(RETIRE).node(node);
      case SetCopy(NodeId node) -> fields.int8(SET_COPY).node(node);
      case SetVoter(NodeId node) -> fields.int8(SET_VOTER).node(node);
      case AbortSplit(int child) -> fields.int8(ABORT_SPLIT).number32(child);
      case ClearSplit(int child) -> fields.int8(CLEAR_SPLIT).number32(child);
    };
  }

  static RosterChange readChange(FieldReader fields) throws MalformedConfigException {
    int kind = fields.int8();
    return switch (kind) {
      case INITIAL -> new Initial(readMembers(fields), readRange(fields));
      case FOLLOW_MAP -> new FollowMap(fields.int8());
      case ENLIST -> new Enlist(readMember(fields));
      case GRANT_VOTE -> new GrantVote(fields.node());
      case REVOKE_VOTE -> new RevokeVote(fields.node());
      case RETIRE -> new Retire(fields.node());
      case SET_COPY -> new SetCopy(fields.node());
      case SET_VOTER -> new SetVoter(fields.node());
      case ABORT_SPLIT -> new AbortSplit(fields.number32());
      case CLEAR_SPLIT -> new ClearSplit(fields.number32());
      default -> throw fields.malformed("roster change of kind " + kind);
    };
  }

  static FieldWriter writeSplit(FieldWriter fields, SplitRecord split) {
    return writeRange(fields.number32(split.child()), split.range())
        .epoch(split.parentEpoch())
        .position(split.end())
        .policy(split.policy())
        .inSync(split.clones());
  }

  static SplitRecord readSplit(FieldReader fields) throws MalformedConfigException {
    return new SplitRecord(
        fields.number32(),
        readRange(fields),
        fields.epoch(),
        fields.position(),
        fields.policy(),
        fields.inSync());
  }

  static FieldWriter writeMembers(FieldWriter fields, List<ShardMember> members) {
    members.forEach(member -> writeMember(fields, member));
    return fields;
  }

  static List<ShardMember> readMembers(FieldReader fields) throws MalformedConfigException {
    List<ShardMember> members = List.of(readMember(fields), readMember(fields), readMember(fields));
    if (!ShardMember.sorted(members).equals(members)) {
      throw fields.malformed("members that are not in order");
    }
    return members;
  }

  static FieldWriter writeRange(FieldWriter fields, SlotRange range) {
    return fields.number32(range.first()).number32(range.last());
  }

  static SlotRange readRange(FieldReader fields) throws MalformedConfigException {
    return new SlotRange(fields.number32(), fields.number32());
  }

  private static FieldWriter writeMember(FieldWriter fields, ShardMember member) {
    NodeAddress peer = member.peer();
    return fields
        .node(member.node())
        .text(peer.host())
        .number32(peer.port())
        .flag(member.hasCopy());
  }

  private static ShardMember readMember(FieldReader fields) throws MalformedConfigException {
    return new ShardMember(
        fields.node(), new NodeAddress(fields.text(), fields.number32()), fields.flag());
  }
}
