package io.trivet.raft;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;

/// Writes the fields of configurations and proposals, little-endian, as [FieldReader] reads them.
final class FieldWriter {
  private static final int MEMBER_BYTES = 1 + NodeId.MAX_LENGTH + 4 * Long.BYTES;
  private static final int ENTRY_BYTES = 32 + NodeId.MAX_LENGTH + ShardMember.MAX_HOST_LENGTH;
  private static final int LARGEST_BYTES =
      256 + (3 * InSyncSet.MAX_MEMBERS + 2) * MEMBER_BYTES + Roster.MAX_ENTRIES * ENTRY_BYTES;

  private final ByteBuffer bytes =
      ByteBuffer.allocate(LARGEST_BYTES).order(ByteOrder.LITTLE_ENDIAN);

  FieldWriter int8(int value) {
    bytes.put((byte) value);
    return this;
  }

  FieldWriter node(NodeId node) {
    return text(node.text());
  }

  /// A length (u8) and so many ASCII characters.
  FieldWriter text(String ascii) {
    byte[] text = ascii.getBytes(StandardCharsets.US_ASCII);
    bytes.put((byte) text.length).put(text);
    return this;
  }

  FieldWriter number32(int value) {
    bytes.putInt(value);
    return this;
  }

  FieldWriter number64(long value) {
    bytes.putLong(value);
    return this;
  }

  FieldWriter member(Member member) {
    node(member.node());
    uuid(member.incarnation().storageId());
    return uuid(member.incarnation().bootId());
  }

  FieldWriter inSync(InSyncSet inSync) {
    int8(inSync.size());
    inSync.members().forEach(this::member);
    return this;
  }

  FieldWriter reports(List<CopyReport> reports) {
    int8(reports.size());
    reports.forEach(report -> node(report.node()).copy(report));
    return this;
  }

  /// A report without its node: the end, then u8 with 1 for whole and 2 for volatile.
  FieldWriter copy(CopyReport report) {
    return position(report.end()).int8((report.isWhole() ? 1 : 0) | (report.isVolatile() ? 2 : 0));
  }

  FieldWriter flag(boolean value) {
    return int8(value ? 1 : 0);
  }

  FieldWriter epoch(int epoch) {
    bytes.putInt(epoch);
    return this;
  }

  FieldWriter lease(int leaseMs) {
    bytes.putInt(leaseMs);
    return this;
  }

  FieldWriter version(ConfigVersion version) {
    bytes.putInt(version.epoch()).putLong(version.version());
    return this;
  }

  FieldWriter position(LogPosition position) {
    bytes.putInt(position.epoch()).putLong(position.sequence());
    return this;
  }

  FieldWriter policy(CommitPolicy policy) {
    int8(policy.writePolicy() == WritePolicy.IN_SYNC ? 0 : 1);
    int8(policy.ackLevel() == AckLevel.WRITTEN ? 0 : 1);
    return int8(policy.minInSync());
  }

  byte[] toBytes() {
    return Arrays.copyOf(bytes.array(), bytes.position());
  }

  private FieldWriter uuid(UUID id) {
    bytes.putLong(id.getMostSignificantBits()).putLong(id.getLeastSignificantBits());
    return this;
  }
}
