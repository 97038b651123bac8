package io.trivet.raft;

import io.trivet.raft.field.FieldReader;
import io.trivet.raft.field.FieldWriter;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// The fields that configurations and proposals share; [GroupConfigCodec] describes their layout.
final class ConfigFields {
  private ConfigFields() {}

  /// The bytes that `fields` writes, little-endian.
  static byte[] encode(Consumer<FieldWriter> fields) {
    return FieldWriter.encode(ByteOrder.LITTLE_ENDIAN, fields);
  }

  static FieldWriter writeNode(FieldWriter out, NodeId node) {
    return out.text(node.text());
  }

  static FieldWriter writeMember(FieldWriter out, Member member) {
    writeNode(out, member.node());
    return out.uuid(member.incarnation().storageId()).uuid(member.incarnation().bootId());
  }

  static FieldWriter writeInSync(FieldWriter out, InSyncSet inSync) {
    out.u8(inSync.size());
    inSync.members().forEach(member -> writeMember(out, member));
    return out;
  }

  static FieldWriter writeReports(FieldWriter out, List<CopyReport> reports) {
    out.u8(reports.size());
    for (CopyReport report : reports) {
      writeNode(out, report.node());
      writeCopy(out, report);
    }
    return out;
  }

  /// A report without its node: the end, then u8 with 1 for whole and 2 for volatile.
  static FieldWriter writeCopy(FieldWriter out, CopyReport report) {
    writePosition(out, report.end());
    return out.u8((report.isWhole() ? 1 : 0) | (report.isVolatile() ? 2 : 0));
  }

  static FieldWriter writeVersion(FieldWriter out, ConfigVersion version) {
    return out.u32(version.epoch()).u64(version.version());
  }

  static FieldWriter writePosition(FieldWriter out, LogPosition position) {
    return out.u32(position.epoch()).u64(position.sequence());
  }

  static FieldWriter writePolicy(FieldWriter out, CommitPolicy policy) {
    out.u8(policy.writePolicy() == WritePolicy.IN_SYNC ? 0 : 1);
    out.u8(policy.ackLevel() == AckLevel.WRITTEN ? 0 : 1);
    return out.u8(policy.minInSync());
  }

  /// A reader for the result of [#encode].
  static FieldReader<MalformedConfigException> reader(byte[] bytes) {
    return new FieldReader<>(ByteOrder.LITTLE_ENDIAN, MalformedConfigException::new).wrap(bytes);
  }

  static NodeId readNode(FieldReader<MalformedConfigException> in) throws MalformedConfigException {
    String text = in.text(NodeId.MAX_LENGTH);
    try {
      return new NodeId(text);
    } catch (IllegalArgumentException e) {
      throw in.malformed("a node's name of " + text.length() + " bytes");
    }
  }

  static Member readMember(FieldReader<MalformedConfigException> in)
      throws MalformedConfigException {
    return new Member(readNode(in), new Incarnation(in.uuid(), in.uuid()));
  }

  static InSyncSet readInSync(FieldReader<MalformedConfigException> in)
      throws MalformedConfigException {
    int count = in.choice(InSyncSet.MAX_MEMBERS);
    List<Member> members = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      members.add(readMember(in));
    }
    for (int i = 1; i < count; i++) {
      if (members.get(i - 1).node().compareTo(members.get(i).node()) >= 0) {
        throw in.malformed("an in-sync set that is not in order");
      }
    }
    return new InSyncSet(members);
  }

  /// At least one, in the order of their nodes.
  static List<CopyReport> readReports(FieldReader<MalformedConfigException> in)
      throws MalformedConfigException {
    int count = in.choice(InSyncSet.MAX_MEMBERS);
    if (count == 0) {
      throw in.malformed("an empty list of reports");
    }
    List<CopyReport> reports = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      reports.add(readCopy(in, readNode(in)));
      if (i > 0 && reports.get(i - 1).node().compareTo(reports.get(i).node()) >= 0) {
        throw in.malformed("reports that are not in order");
      }
    }
    return reports;
  }

  /// The report of that node.
  static CopyReport readCopy(FieldReader<MalformedConfigException> in, NodeId node)
      throws MalformedConfigException {
    LogPosition end = readPosition(in);
    int flags = in.choice(3);
    return new CopyReport(node, end, (flags & 1) != 0, (flags & 2) != 0);
  }

  /// An epoch that there is, from 1 on.
  static int readEpoch(FieldReader<MalformedConfigException> in) throws MalformedConfigException {
    int epoch = in.u32();
    if (epoch == 0) {
      throw in.malformed("epoch 0");
    }
    return epoch;
  }

  /// Milliseconds, at least one.
  static int readLease(FieldReader<MalformedConfigException> in) throws MalformedConfigException {
    int leaseMs = in.u32();
    if (leaseMs == 0) {
      throw in.malformed("a lease of 0 ms");
    }
    return leaseMs;
  }

  /// One above the first, which is never written.
  static int readPeerVersion(FieldReader<MalformedConfigException> in)
      throws MalformedConfigException {
    int version = in.u8();
    if (version <= PeerVersions.FIRST || version > PeerVersions.LAST) {
      throw in.malformed("peer version " + version);
    }
    return version;
  }

  static ConfigVersion readVersion(FieldReader<MalformedConfigException> in)
      throws MalformedConfigException {
    int epoch = in.u32();
    return new ConfigVersion(epoch, in.u64());
  }

  static LogPosition readPosition(FieldReader<MalformedConfigException> in)
      throws MalformedConfigException {
    int epoch = in.u32();
    return new LogPosition(epoch, in.u64());
  }

  static CommitPolicy readPolicy(FieldReader<MalformedConfigException> in)
      throws MalformedConfigException {
    WritePolicy writePolicy = in.choice(1) == 0 ? WritePolicy.IN_SYNC : WritePolicy.PRIMARY;
    AckLevel ackLevel = in.choice(1) == 0 ? AckLevel.WRITTEN : AckLevel.SYNCED;
    int minInSync = in.choice(2);
    if (minInSync == 0) {
      throw in.malformed("min-in-sync 0");
    }
    return new CommitPolicy(writePolicy, ackLevel, minInSync);
  }
}
