package io.trivet.raft;

import io.trivet.raft.Proposal.Admit;
import io.trivet.raft.Proposal.Appoint;
import io.trivet.raft.Proposal.ChangeLease;
import io.trivet.raft.Proposal.ChangePolicy;
import io.trivet.raft.Proposal.ChangeRoster;
import io.trivet.raft.Proposal.Force;
import io.trivet.raft.Proposal.Found;
import io.trivet.raft.Proposal.FoundChild;
import io.trivet.raft.Proposal.RaiseFloor;
import io.trivet.raft.Proposal.RaisePeerVersion;
import io.trivet.raft.Proposal.Release;
import io.trivet.raft.Proposal.Report;
import io.trivet.raft.Proposal.Resume;
import io.trivet.raft.Proposal.Shrink;
import io.trivet.raft.Proposal.Split;

/// A proposal as bytes: an entry of the quorum's log.
///
/// ```
///  format | kind | expected  | the proposal's own fields
///  u8 = 1 | u8   | i32   i64 |
/// ```
///
/// Kinds: 1 appoint (member, in-sync set) · 2 shrink (proposer, removed node, floor) · 3 admit
/// (proposer, member, floor) · 4 release (proposer, floor) · 5 policy (proposer, policy, floor) · 6
/// floor (proposer, floor) · 7 found (member, epoch i32, policy) · 8 force (member, floor) · 9
/// lease (proposer, i32 ms, floor) · 10 peer version (proposer, u8, floor) · 11 report (member,
/// end, u8: 1 whole, 2 volatile) · 12 resume (member) · 13 release to a successor (proposer, floor,
/// node) · 14 roster (proposer, map version i64, change, floor) · 15 split (proposer, map version
/// i64, child i32, range, clones, floor) · 16 found a child (member, split, members, i32 ms). The
/// parts are written as in [GroupConfigCodec] and [ShardCodec].
///
/// Persistent, little-endian: never change, never reuse.
public final class ProposalCodec {
  private static final int FORMAT = 1;
  private static final int APPOINT = 1;
  private static final int SHRINK = 2;
  private static final int ADMIT = 3;
  private static final int RELEASE = 4;
  private static final int CHANGE_POLICY = 5;
  private static final int RAISE_FLOOR = 6;
  private static final int FOUND = 7;
  private static final int FORCE = 8;
  private static final int CHANGE_LEASE = 9;
  private static final int RAISE_PEER_VERSION = 10;
  private static final int REPORT = 11;
  private static final int RESUME = 12;
  private static final int RELEASE_TO = 13;
  private static final int CHANGE_ROSTER = 14;
  private static final int SPLIT = 15;
  private static final int FOUND_CHILD = 16;

  private ProposalCodec() {}

  public static byte[] encode(Proposal proposal) {
    FieldWriter fields =
        new FieldWriter().int8(FORMAT).int8(kindOf(proposal)).version(proposal.expected());
    if (!proposal.beginsEpoch() && !(proposal instanceof Report)) {
      fields.node(proposal.proposer());
    }
    switch (proposal) {
      case Appoint appoint -> fields.member(appoint.primary()).inSync(appoint.inSync());
      case Found found ->
          fields.member(found.primary()).epoch(found.epoch()).policy(found.policy());
      case Force force -> fields.member(force.primary()).position(force.floor());
      case Report report -> fields.member(report.member()).copy(report.copy());
      case Resume resume -> fields.member(resume.primary());
      case Shrink shrink -> fields.node(shrink.removed()).position(shrink.floor());
      case Admit admit -> fields.member(admit.admitted()).position(admit.floor());
      case Release release -> {
        fields.position(release.floor());
        NodeId successor = release.successor();
        if (successor != null) {
          fields.node(successor);
        }
      }
      case ChangeRoster roster ->
          ShardCodec.writeChange(fields.number64(roster.mapVersion()), roster.change())
              .position(roster.floor());
      case Split split -> {
        fields.number64(split.mapVersion()).number32(split.child());
        ShardCodec.writeRange(fields, split.range()).inSync(split.clones()).position(split.floor());
      }
      case FoundChild found -> {
        ShardCodec.writeSplit(fields.member(found.primary()), found.split());
        ShardCodec.writeMembers(fields, found.members()).lease(found.leaseMs());
      }
      case ChangePolicy change -> fields.policy(change.policy()).position(change.floor());
      case ChangeLease change -> fields.lease(change.leaseMs()).position(change.floor());
      case RaisePeerVersion raise -> fields.int8(raise.peerVersion()).position(raise.floor());
      case RaiseFloor raise -> fields.position(raise.floor());
    }
    return fields.toBytes();
  }

  /// Reads what [#encode] wrote.
  ///
  /// @throws MalformedConfigException if it did not
  public static Proposal decode(byte[] bytes) throws MalformedConfigException {
    FieldReader fields = new FieldReader(bytes);
    try {
      return read(fields);
    } catch (IllegalArgumentException e) {
      throw fields.malformed("an inconsistent proposal: " + e.getMessage());
    }
  }

  private static Proposal read(FieldReader fields) throws MalformedConfigException {
    int format = fields.int8();
    if (format != FORMAT) {
      throw fields.malformed("proposal of format " + format);
    }
    int kind = fields.int8();
    ConfigVersion expected = fields.version();
    Proposal proposal =
        switch (kind) {
          case APPOINT -> new Appoint(expected, fields.member(), fields.inSync());
          case FOUND -> found(expected, fields);
          case FORCE -> new Force(expected, fields.member(), fields.position());
          case REPORT -> {
            Member member = fields.member();
            CopyReport copy = fields.copy(member.node());
            yield new Report(expected, member, copy.end(), copy.isWhole(), copy.isVolatile());
          }
          case RESUME -> new Resume(expected, fields.member());
          case FOUND_CHILD ->
              new FoundChild(
                  expected,
                  fields.member(),
                  ShardCodec.readSplit(fields),
                  ShardCodec.readMembers(fields),
                  fields.lease());
          default -> ofPrimary(kind, expected, fields.node(), fields);
        };
    fields.end();
    return proposal;
  }

  private static Proposal found(ConfigVersion expected, FieldReader fields)
      throws MalformedConfigException {
    if (expected.epoch() != 0) {
      throw fields.malformed("a group bootstrapped in epoch " + expected.epoch());
    }
    return new Found(expected, fields.member(), fields.epoch(), fields.policy());
  }

  private static Proposal ofPrimary(
      int kind, ConfigVersion expected, NodeId proposer, FieldReader fields)
      throws MalformedConfigException {
    return switch (kind) {
      case SHRINK -> new Shrink(expected, proposer, fields.node(), fields.position());
      case ADMIT -> new Admit(expected, proposer, fields.member(), fields.position());
      case RELEASE -> new Release(expected, proposer, fields.position());
      case RELEASE_TO -> new Release(expected, proposer, fields.position(), fields.node());
      case CHANGE_ROSTER ->
          new ChangeRoster(
              expected,
              proposer,
              fields.number64(),
              ShardCodec.readChange(fields),
              fields.position());
      case SPLIT ->
          new Split(
              expected,
              proposer,
              fields.number64(),
              fields.number32(),
              ShardCodec.readRange(fields),
              fields.inSync(),
              fields.position());
      case CHANGE_POLICY ->
          new ChangePolicy(expected, proposer, fields.policy(), fields.position());
      case CHANGE_LEASE -> new ChangeLease(expected, proposer, fields.lease(), fields.position());
      case RAISE_PEER_VERSION ->
          new RaisePeerVersion(expected, proposer, fields.peerVersion(), fields.position());
      case RAISE_FLOOR -> new RaiseFloor(expected, proposer, fields.position());
      default -> throw fields.malformed("proposal of kind " + kind);
    };
  }

  private static int kindOf(Proposal proposal) {
    return switch (proposal) {
      case Appoint _ -> APPOINT;
      case Found _ -> FOUND;
      case Force _ -> FORCE;
      case Report _ -> REPORT;
      case Resume _ -> RESUME;
      case Shrink _ -> SHRINK;
      case Admit _ -> ADMIT;
      case Release release -> release.successor() == null ? RELEASE : RELEASE_TO;
      case ChangeRoster _ -> CHANGE_ROSTER;
      case Split _ -> SPLIT;
      case FoundChild _ -> FOUND_CHILD;
      case ChangePolicy _ -> CHANGE_POLICY;
      case ChangeLease _ -> CHANGE_LEASE;
      case RaisePeerVersion _ -> RAISE_PEER_VERSION;
      case RaiseFloor _ -> RAISE_FLOOR;
    };
  }
}
