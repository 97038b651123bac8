package io.trivet.raft;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/// Reads what [FieldWriter] wrote. Whatever the bytes are, a field is read or the reader says what
/// is wrong with them.
final class FieldReader {
  private final ByteBuffer bytes;

  FieldReader(byte[] bytes) {
    this.bytes = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  int int8() throws MalformedConfigException {
    return need(1).get() & 0xff;
  }

  /// One byte, from 0 up to and including `last`.
  int choice(int last) throws MalformedConfigException {
    int value = int8();
    if (value > last) {
      throw malformed("a choice of " + value + " where " + last + " is the last");
    }
    return value;
  }

  NodeId node() throws MalformedConfigException {
    String text = text();
    try {
      return new NodeId(text);
    } catch (IllegalArgumentException e) {
      throw malformed("a node's name of " + text.length() + " bytes");
    }
  }

  String text() throws MalformedConfigException {
    byte[] text = new byte[int8()];
    need(text.length).get(text);
    return new String(text, StandardCharsets.US_ASCII);
  }

  Member member() throws MalformedConfigException {
    return new Member(node(), new Incarnation(uuid(), uuid()));
  }

  InSyncSet inSync() throws MalformedConfigException {
    int count = choice(InSyncSet.MAX_MEMBERS);
    List<Member> members = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      members.add(member());
    }
    for (int i = 1; i < count; i++) {
      if (members.get(i - 1).node().compareTo(members.get(i).node()) >= 0) {
        throw malformed("an in-sync set that is not in order");
      }
    }
    return new InSyncSet(members);
  }

  /// At least one, in the order of their nodes.
  List<CopyReport> reports() throws MalformedConfigException {
    int count = choice(InSyncSet.MAX_MEMBERS);
    if (count == 0) {
      throw malformed("an empty list of reports");
    }
    List<CopyReport> reports = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      reports.add(copy(node()));
      if (i > 0 && reports.get(i - 1).node().compareTo(reports.get(i).node()) >= 0) {
        throw malformed("reports that are not in order");
      }
    }
    return reports;
  }

  /// The report of that node.
  CopyReport copy(NodeId node) throws MalformedConfigException {
    LogPosition end = position();
    int flags = choice(3);
    return new CopyReport(node, end, (flags & 1) != 0, (flags & 2) != 0);
  }

  boolean flag() throws MalformedConfigException {
    return choice(1) == 1;
  }

  /// An epoch that there is, from 1 on.
  int epoch() throws MalformedConfigException {
    int epoch = number32();
    if (epoch == 0) {
      throw malformed("epoch 0");
    }
    return epoch;
  }

  /// Milliseconds, at least one.
  int lease() throws MalformedConfigException {
    int leaseMs = number32();
    if (leaseMs == 0) {
      throw malformed("a lease of 0 ms");
    }
    return leaseMs;
  }

  /// One above the first, which is never written.
  int peerVersion() throws MalformedConfigException {
    int version = int8();
    if (version <= PeerVersions.FIRST || version > PeerVersions.LAST) {
      throw malformed("peer version " + version);
    }
    return version;
  }

  ConfigVersion version() throws MalformedConfigException {
    int epoch = number32();
    return new ConfigVersion(epoch, number64());
  }

  LogPosition position() throws MalformedConfigException {
    int epoch = number32();
    return new LogPosition(epoch, number64());
  }

  CommitPolicy policy() throws MalformedConfigException {
    WritePolicy writePolicy = choice(1) == 0 ? WritePolicy.IN_SYNC : WritePolicy.PRIMARY;
    AckLevel ackLevel = choice(1) == 0 ? AckLevel.WRITTEN : AckLevel.SYNCED;
    int minInSync = choice(2);
    if (minInSync == 0) {
      throw malformed("min-in-sync 0");
    }
    return new CommitPolicy(writePolicy, ackLevel, minInSync);
  }

  /// Says that nothing may follow.
  void end() throws MalformedConfigException {
    if (bytes.hasRemaining()) {
      throw malformed(bytes.remaining() + " bytes too many");
    }
  }

  MalformedConfigException malformed(String what) {
    return new MalformedConfigException(what + ", before byte " + bytes.position());
  }

  int number32() throws MalformedConfigException {
    int value = need(Integer.BYTES).getInt();
    if (value < 0) {
      throw malformed("a negative number");
    }
    return value;
  }

  long number64() throws MalformedConfigException {
    long value = need(Long.BYTES).getLong();
    if (value < 0) {
      throw malformed("a negative number");
    }
    return value;
  }

  private UUID uuid() throws MalformedConfigException {
    ByteBuffer id = need(2 * Long.BYTES);
    long high = id.getLong();
    return new UUID(high, id.getLong());
  }

  private ByteBuffer need(int count) throws MalformedConfigException {
    if (bytes.remaining() < count) {
      throw malformed(count + " bytes wanted and " + bytes.remaining() + " left");
    }
    return bytes;
  }
}
