package io.trivet.raft;

import static io.trivet.raft.ConfigFields.readCopy;
import static io.trivet.raft.ConfigFields.readEpoch;
import static io.trivet.raft.ConfigFields.readInSync;
import static io.trivet.raft.ConfigFields.readLease;
import static io.trivet.raft.ConfigFields.readMember;
import static io.trivet.raft.ConfigFields.readNode;
import static io.trivet.raft.ConfigFields.readPeerVersion;
import static io.trivet.raft.ConfigFields.readPolicy;
import static io.trivet.raft.ConfigFields.readPosition;
import static io.trivet.raft.ConfigFields.readVersion;
import static io.trivet.raft.ConfigFields.writeCopy;
import static io.trivet.raft.ConfigFields.writeInSync;
import static io.trivet.raft.ConfigFields.writeMember;
import static io.trivet.raft.ConfigFields.writeNode;
import static io.trivet.raft.ConfigFields.writePolicy;
import static io.trivet.raft.ConfigFields.writePosition;
import static io.trivet.raft.ConfigFields.writeVersion;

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
import io.trivet.raft.field.FieldReader;
import io.trivet.raft.field.FieldWriter;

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
    return ConfigFields.encode(fields -> write(fields, proposal));
  }

  private static void write(FieldWriter fields, Proposal proposal) {
    writeVersion(fields.u8(FORMAT).u8(kindOf(proposal)), proposal.expected());
    if (!proposal.beginsEpoch() && !(proposal instanceof Report)) {
      writeNode(fields, proposal.proposer());
    }
    switch (proposal) {
      case Appoint appoint -> {
        writeMember(fields, appoint.primary());
        writeInSync(fields, appoint.inSync());
      }
      case Found found -> {
        writeMember(fields, found.primary()).u32(found.epoch());
        writePolicy(fields, found.policy());
      }
      case Force force -> {
        writeMember(fields, force.primary());
        writePosition(fields, force.floor());
      }
      case Report report -> {
        writeMember(fields, report.member());
        writeCopy(fields, report.copy());
      }
      case Resume resume -> writeMember(fields, resume.primary());
      case Shrink shrink -> {
        writeNode(fields, shrink.removed());
        writePosition(fields, shrink.floor());
      }
      case Admit admit -> {
        writeMember(fields, admit.admitted());
        writePosition(fields, admit.floor());
      }
      case Release release -> {
        writePosition(fields, release.floor());
        NodeId successor = release.successor();
        if (successor != null) {
          writeNode(fields, successor);
        }
      }
      case ChangeRoster roster -> {
        ShardCodec.writeChange(fields.u64(roster.mapVersion()), roster.change());
        writePosition(fields, roster.floor());
      }
      case Split split -> {
        fields.u64(split.mapVersion()).u32(split.child());
        ShardCodec.writeRange(fields, split.range());
        writeInSync(fields, split.clones());
        writePosition(fields, split.floor());
      }
      case FoundChild found -> {
        ShardCodec.writeSplit(writeMember(fields, found.primary()), found.split());
        ShardCodec.writeMembers(fields, found.members()).u32(found.leaseMs());
      }
      case ChangePolicy change -> {
        writePolicy(fields, change.policy());
        writePosition(fields, change.floor());
      }
      case ChangeLease change -> writePosition(fields.u32(change.leaseMs()), change.floor());
      case RaisePeerVersion raise -> writePosition(fields.u8(raise.peerVersion()), raise.floor());
      case RaiseFloor raise -> writePosition(fields, raise.floor());
    }
  }

  /// Reads what [#encode] wrote.
  ///
  /// @throws MalformedConfigException if it did not
  public static Proposal decode(byte[] bytes) throws MalformedConfigException {
    FieldReader<MalformedConfigException> fields = ConfigFields.reader(bytes);
    try {
      return read(fields);
    } catch (IllegalArgumentException e) {
      throw fields.malformed("an inconsistent proposal: " + e.getMessage());
    }
  }

  private static Proposal read(FieldReader<MalformedConfigException> fields)
      throws MalformedConfigException {
    int format = fields.u8();
    if (format != FORMAT) {
      throw fields.malformed("proposal of format " + format);
    }
    int kind = fields.u8();
    ConfigVersion expected = readVersion(fields);
    Proposal proposal =
        switch (kind) {
          case APPOINT -> new Appoint(expected, readMember(fields), readInSync(fields));
          case FOUND -> found(expected, fields);
          case FORCE -> new Force(expected, readMember(fields), readPosition(fields));
          case REPORT -> {
            Member member = readMember(fields);
            CopyReport copy = readCopy(fields, member.node());
            yield new Report(expected, member, copy.end(), copy.isWhole(), copy.isVolatile());
          }
          case RESUME -> new Resume(expected, readMember(fields));
          case FOUND_CHILD ->
              new FoundChild(
                  expected,
                  readMember(fields),
                  ShardCodec.readSplit(fields),
                  ShardCodec.readMembers(fields),
                  readLease(fields));
          default -> ofPrimary(kind, expected, readNode(fields), fields);
        };
    fields.requireEnd();
    return proposal;
  }

  private static Proposal found(
      ConfigVersion expected, FieldReader<MalformedConfigException> fields)
      throws MalformedConfigException {
    if (expected.epoch() != 0) {
      throw fields.malformed("a group bootstrapped in epoch " + expected.epoch());
    }
    return new Found(expected, readMember(fields), readEpoch(fields), readPolicy(fields));
  }

  private static Proposal ofPrimary(
      int kind,
      ConfigVersion expected,
      NodeId proposer,
      FieldReader<MalformedConfigException> fields)
      throws MalformedConfigException {
    return switch (kind) {
      case SHRINK -> new Shrink(expected, proposer, readNode(fields), readPosition(fields));
      case ADMIT -> new Admit(expected, proposer, readMember(fields), readPosition(fields));
      case RELEASE -> new Release(expected, proposer, readPosition(fields));
      case RELEASE_TO -> new Release(expected, proposer, readPosition(fields), readNode(fields));
      case CHANGE_ROSTER ->
          new ChangeRoster(
              expected,
              proposer,
              fields.u64(),
              ShardCodec.readChange(fields),
              readPosition(fields));
      case SPLIT ->
          new Split(
              expected,
              proposer,
              fields.u64(),
              fields.u32(),
              ShardCodec.readRange(fields),
              readInSync(fields),
              readPosition(fields));
      case CHANGE_POLICY ->
          new ChangePolicy(expected, proposer, readPolicy(fields), readPosition(fields));
      case CHANGE_LEASE ->
          new ChangeLease(expected, proposer, readLease(fields), readPosition(fields));
      case RAISE_PEER_VERSION ->
          new RaisePeerVersion(expected, proposer, readPeerVersion(fields), readPosition(fields));
      case RAISE_FLOOR -> new RaiseFloor(expected, proposer, readPosition(fields));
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
