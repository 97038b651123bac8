package io.trivet.raft;

import static io.trivet.raft.ConfigFields.readEpoch;
import static io.trivet.raft.ConfigFields.readInSync;
import static io.trivet.raft.ConfigFields.readLease;
import static io.trivet.raft.ConfigFields.readNode;
import static io.trivet.raft.ConfigFields.readPeerVersion;
import static io.trivet.raft.ConfigFields.readPolicy;
import static io.trivet.raft.ConfigFields.readPosition;
import static io.trivet.raft.ConfigFields.readReports;
import static io.trivet.raft.ConfigFields.readVersion;
import static io.trivet.raft.ConfigFields.writeInSync;
import static io.trivet.raft.ConfigFields.writeNode;
import static io.trivet.raft.ConfigFields.writePolicy;
import static io.trivet.raft.ConfigFields.writePosition;
import static io.trivet.raft.ConfigFields.writeReports;
import static io.trivet.raft.ConfigFields.writeVersion;

import io.trivet.raft.field.FieldReader;
import io.trivet.raft.field.FieldWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A configuration as bytes: in the quorum's snapshot, and wherever one node shows it to another.
///
/// ```
///  format | flags | epoch | version | policy 3 x u8        | floor     | in-sync set | primary | forced | lease  | peer version
///  u8 = 1 | u8    | i32   | i64     | acks, level, minimum | i32   i64 | u8 members  | node    | i32    | i32 ms | u8
/// ```
///
/// A node is a length (u8) and so many ASCII letters; a member is a node and two ids of 16 bytes,
/// of its storage and its boot. Flags: 1 released, 2 has a primary (that field is there), 4 has a
/// forced epoch (that field is there), 8 has another lease than the usual one (that field is
/// there), 16 has another peer version than the first (that field is there). Two more fields may
/// follow: with flag 32 the resumed epoch (i32), with flag 64 the reports (u8 of them, each a node,
/// a position and u8: 1 whole, 2 volatile). With flag 128 a second byte of flags follows them,
/// which is not 0, and then its fields: 1 the successor (node), 2 the shard's state ([ShardCodec]).
/// A reader refuses a format, a flag or a choice that it does not know: the checksum is the
/// carrier's.
///
/// Persistent, little-endian: never change, never reuse.
public final class GroupConfigCodec {
  private static final int FORMAT = 1;
  private static final int RELEASED = 1;
  private static final int HAS_PRIMARY = 2;
  private static final int HAS_FORCED = 4;
  private static final int HAS_LEASE = 8;
  private static final int HAS_PEER_VERSION = 16;
  private static final int HAS_RESUMED = 32;
  private static final int HAS_REPORTS = 64;
  private static final int HAS_MORE_FLAGS = 128;
  private static final int HAS_SUCCESSOR = 1;
  private static final int HAS_SHARD = 2;

  private GroupConfigCodec() {}

  public static byte[] encode(GroupConfig config) {
    return ConfigFields.encode(fields -> write(fields, config));
  }

  private static void write(FieldWriter fields, GroupConfig config) {
    NodeId primary = config.primary();
    NodeId successor = config.successor();
    ShardState shard = config.shard();
    int moreFlags = (successor == null ? 0 : HAS_SUCCESSOR) | (shard == null ? 0 : HAS_SHARD);
    int flags =
        (config.isReleased() ? RELEASED : 0)
            | (primary == null ? 0 : HAS_PRIMARY)
            | (config.forcedEpoch() == 0 ? 0 : HAS_FORCED)
            | (config.leaseMs() == GroupConfig.USUAL_LEASE_MS ? 0 : HAS_LEASE)
            | (config.peerVersion() == PeerVersions.FIRST ? 0 : HAS_PEER_VERSION)
            | (config.resume().epoch() == 0 ? 0 : HAS_RESUMED)
            | (config.resume().reports().isEmpty() ? 0 : HAS_REPORTS)
            | (moreFlags == 0 ? 0 : HAS_MORE_FLAGS);
    fields.u8(FORMAT).u8(flags);
    writeVersion(fields, config.at());
    writePolicy(fields, config.policy());
    writePosition(fields, config.floor());
    writeInSync(fields, config.inSync());
    if (primary != null) {
      writeNode(fields, primary);
    }
    if (config.forcedEpoch() != 0) {
      fields.u32(config.forcedEpoch());
    }
    if (config.leaseMs() != GroupConfig.USUAL_LEASE_MS) {
      fields.u32(config.leaseMs());
    }
    if (config.peerVersion() != PeerVersions.FIRST) {
      fields.u8(config.peerVersion());
    }
    if (config.resume().epoch() != 0) {
      fields.u32(config.resume().epoch());
    }
    if (!config.resume().reports().isEmpty()) {
      writeReports(fields, config.resume().reports());
    }
    if (moreFlags != 0) {
      fields.u8(moreFlags);
    }
    if (successor != null) {
      writeNode(fields, successor);
    }
    if (shard != null) {
      ShardCodec.writeState(fields, shard);
    }
  }

  /// Reads what [#encode] wrote.
  ///
  /// @throws MalformedConfigException if it did not
  public static GroupConfig decode(byte[] bytes) throws MalformedConfigException {
    FieldReader<MalformedConfigException> fields = ConfigFields.reader(bytes);
    try {
      return read(fields);
    } catch (IllegalArgumentException e) {
      throw fields.malformed("a configuration that cannot be: " + e.getMessage());
    }
  }

  private static GroupConfig read(FieldReader<MalformedConfigException> fields)
      throws MalformedConfigException {
    int format = fields.u8();
    if (format != FORMAT) {
      throw fields.malformed("configuration of format " + format);
    }
    int flags = fields.u8();
    ConfigVersion at = readVersion(fields);
    CommitPolicy policy = readPolicy(fields);
    LogPosition floor = readPosition(fields);
    InSyncSet inSync = readInSync(fields);
    @Nullable NodeId primary = (flags & HAS_PRIMARY) == 0 ? null : readNode(fields);
    int forcedEpoch = (flags & HAS_FORCED) == 0 ? 0 : readEpoch(fields);
    int leaseMs = (flags & HAS_LEASE) == 0 ? GroupConfig.USUAL_LEASE_MS : readLease(fields);
    if ((flags & HAS_LEASE) != 0 && leaseMs == GroupConfig.USUAL_LEASE_MS) {
      throw fields.malformed("the usual lease as another one");
    }
    int peerVersion =
        (flags & HAS_PEER_VERSION) == 0 ? PeerVersions.FIRST : readPeerVersion(fields);
    int resumedEpoch = (flags & HAS_RESUMED) == 0 ? 0 : readEpoch(fields);
    List<CopyReport> reports = (flags & HAS_REPORTS) == 0 ? List.of() : readReports(fields);
    int moreFlags = (flags & HAS_MORE_FLAGS) == 0 ? 0 : fields.choice(HAS_SUCCESSOR | HAS_SHARD);
    if ((flags & HAS_MORE_FLAGS) != 0 && moreFlags == 0) {
      throw fields.malformed("an empty second byte of flags");
    }
    @Nullable NodeId successor = (moreFlags & HAS_SUCCESSOR) == 0 ? null : readNode(fields);
    @Nullable ShardState shard = (moreFlags & HAS_SHARD) == 0 ? null : ShardCodec.readState(fields);
    fields.requireEnd();
    return new GroupConfig(
        at,
        primary,
        (flags & RELEASED) != 0,
        inSync,
        policy,
        floor,
        forcedEpoch,
        leaseMs,
        peerVersion,
        new ResumeState(resumedEpoch, reports),
        successor,
        shard);
  }
}
