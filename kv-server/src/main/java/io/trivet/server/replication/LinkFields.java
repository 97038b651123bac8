package io.trivet.server.replication;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.buffer.ByteBuf;
import io.trivet.raft.ConfigVersion;
import io.trivet.raft.Incarnation;
import io.trivet.raft.Member;
import io.trivet.raft.NodeId;
import io.trivet.raft.group.Lineage;
import io.trivet.server.receipt.ReceiptLog.Batch;
import io.trivet.server.replication.LinkMessage.Ack;
import io.trivet.server.replication.LinkMessage.Beat;
import io.trivet.server.replication.LinkMessage.Chunk;
import io.trivet.server.replication.LinkMessage.CloneWanted;
import io.trivet.server.replication.LinkMessage.Differs;
import io.trivet.server.replication.LinkMessage.Follow;
import io.trivet.server.replication.LinkMessage.FramePart;
import io.trivet.server.replication.LinkMessage.Frames;
import io.trivet.server.replication.LinkMessage.Hello;
import io.trivet.server.replication.LinkMessage.HotKeyPage;
import io.trivet.server.replication.LinkMessage.HotKeysWanted;
import io.trivet.server.replication.LinkMessage.ImageDone;
import io.trivet.server.replication.LinkMessage.ImageOffer;
import io.trivet.server.replication.LinkMessage.ImageRequest;
import io.trivet.server.replication.LinkMessage.ImageWanted;
import io.trivet.server.replication.LinkMessage.Receipts;
import io.trivet.server.replication.LinkMessage.Refused;
import io.trivet.server.replication.LinkMessage.SpoolWanted;
import io.trivet.server.replication.LinkMessage.Spooled;
import io.trivet.server.replication.LinkMessage.Status;
import io.trivet.server.replication.LinkMessage.SyncWanted;
import io.trivet.server.replication.LinkMessage.TransferWanted;
import io.trivet.server.replication.LinkMessage.Welcome;
import io.trivet.storage.cold.HotKeys;
import io.trivet.storage.digest.SlotDifference;
import io.trivet.storage.frame.FrameDescriptor;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/// The fields of each type of message, as [LinkCodec] lays them out.
final class LinkFields {

  /// In the order of their numbers, as is the next. On the wire: never change, never reuse.
  private static final List<CloneStatus.State> CLONE_STATES =
      List.of(
          CloneStatus.State.BEHIND,
          CloneStatus.State.NEAR,
          CloneStatus.State.SYNCED,
          CloneStatus.State.CLOSED);

  private static final List<CloneRequest.Kind> CLONE_REQUESTS =
      List.of(CloneRequest.Kind.SYNC, CloneRequest.Kind.RESUME, CloneRequest.Kind.DISCARD);

  private LinkFields() {}

  /// The number of a message's type. On the wire: never change, never reuse.
  static int type(LinkMessage message) {
    return switch (message) {
      case Hello hello -> hello.isVolatile() ? 21 : 1;
      case Welcome _ -> 2;
      case Refused _ -> 3;
      case Follow _ -> 4;
      case ImageWanted _ -> 5;
      case Frames _ -> 6;
      case FramePart _ -> 7;
      case Beat _ -> 8;
      case Ack _ -> 9;
      case ImageOffer _ -> 10;
      case ImageRequest _ -> 11;
      case Chunk _ -> 12;
      case ImageDone _ -> 13;
      case Differs _ -> 14;
      case TransferWanted _ -> 15;
      case SpoolWanted _ -> 16;
      case Spooled _ -> 17;
      case Status _ -> 18;
      case SyncWanted _ -> 19;
      case CloneWanted _ -> 20;
      case Receipts _ -> 22;
      case HotKeysWanted _ -> 23;
      case HotKeyPage _ -> 24;
    };
  }

  /// Writes all but the payload.
  static void write(LinkMessage message, ByteBuf out) {
    switch (message) {
      case Hello hello -> write(hello, out);
      case Welcome welcome -> write(welcome, out);
      case Refused refused -> {
        out.writeByte(refused.refusal().number());
        NodeId primary = refused.primary();
        text(primary == null ? "" : primary.text(), out);
      }
      case Follow follow -> out.writeLong(follow.fromSequence()).writeInt(follow.windowBytes());
      case ImageWanted wanted -> uuid(wanted.partial(), out);
      case Frames frames -> mark(frames.mark(), out).writeLong(frames.startSequence());
      case FramePart part ->
          mark(part.mark(), out)
              .writeLong(part.startSequence())
              .writeInt(part.frameBytes())
              .writeInt(part.offset());
      case Beat beat -> mark(beat.mark(), out);
      case Ack ack ->
          out.writeLong(ack.writtenSequence())
              .writeLong(ack.durableSequence())
              .writeLong(ack.appliedSequence());
      case ImageOffer offer ->
          out.writeInt(offer.manifest().length()).writeBytes(offer.manifest().array());
      case ImageRequest request ->
          out.writeInt(request.file()).writeLong(request.offset()).writeInt(request.bytes());
      case Chunk chunk ->
          out.writeInt(chunk.file()).writeLong(chunk.offset()).writeInt(chunk.crc());
      case ImageDone _, SyncWanted _ -> {}
      case Differs differs -> write(differs.difference(), out);
      case TransferWanted wanted -> {
        uuid(wanted.partial(), out);
        out.writeBoolean(wanted.isRepair());
      }
      case SpoolWanted wanted -> out.writeLong(wanted.fromSequence());
      case Spooled spooled ->
          out.writeLong(spooled.writtenSequence()).writeLong(spooled.durableSequence());
      case Status status -> write(status.status(), out);
      case CloneWanted wanted -> write(wanted.request(), out);
      case Receipts(_, _, Batch(boolean isReset, Bytes chunks)) ->
          out.writeBoolean(isReset).writeInt(chunks.length()).writeBytes(chunks.array());
      case HotKeysWanted wanted -> out.writeLong(wanted.cursor());
      case HotKeyPage hot -> write(hot.page(), out);
    }
  }

  /// Reads the fields of a type; the payload is what is left.
  static LinkMessage read(int type, int epoch, long session, FieldInput in)
      throws MalformedMessageException {
    return switch (type) {
      case 1, 21 -> hello(epoch, session, in, type == 21);
      case 2 -> welcome(epoch, session, in);
      case 3 -> refused(epoch, session, in);
      case 4 -> new Follow(epoch, session, in.number64(), in.number32());
      case 5 -> new ImageWanted(epoch, session, in.uuid());
      case 6 -> frames(epoch, session, in);
      case 7 -> part(epoch, session, in);
      case 8 -> new Beat(epoch, session, in.mark());
      case 9 -> new Ack(epoch, session, in.number64(), in.number64(), in.number64());
      case 10 -> new ImageOffer(epoch, session, in.bytes(LinkCodec.MAX_MANIFEST_BYTES));
      case 11 -> new ImageRequest(epoch, session, in.number32(), in.number64(), in.number32());
      case 12 -> {
        int file = in.number32();
        long offset = in.number64();
        int crc = in.raw32();
        ByteBuf bytes = in.payload(1, LinkCodec.MAX_CHUNK_BYTES);
        yield new Chunk(epoch, session, file, offset, crc, bytes);
      }
      case 13 -> new ImageDone(epoch, session);
      case 14 -> new Differs(epoch, session, difference(in));
      case 15 -> new TransferWanted(epoch, session, in.uuid(), in.flag());
      case 16 -> new SpoolWanted(epoch, session, in.number64());
      case 17 -> new Spooled(epoch, session, in.number64(), in.number64());
      case 18 -> new Status(epoch, session, status(in));
      case 19 -> new SyncWanted(epoch, session);
      case 20 -> new CloneWanted(epoch, session, cloneRequest(in));
      case 22 -> new Receipts(epoch, session, new Batch(in.flag(), in.bytes(Batch.MAX_BYTES)));
      case 23 -> new HotKeysWanted(epoch, session, in.number64());
      case 24 -> new HotKeyPage(epoch, session, hotKeys(in));
      default -> throw new MalformedMessageException("a message of type " + type);
    };
  }

  private static void write(Hello hello, ByteBuf out) {
    out.writeShort(hello.version());
    text(hello.groupId(), out);
    text(hello.member().node().text(), out);
    uuid(hello.member().incarnation().storageId(), out);
    uuid(hello.member().incarnation().bootId(), out);
    out.writeInt(hello.config().epoch()).writeLong(hello.config().version());
  }

  private static void write(Welcome welcome, ByteBuf out) {
    Lineage lineage = welcome.lineage();
    out.writeLong(welcome.firstSequence()).writeLong(welcome.committedSequence());
    out.writeLong(lineage.endSequence()).writeInt(lineage.starts().size());
    lineage.starts().forEach(start -> out.writeInt(start.epoch()).writeLong(start.startSequence()));
  }

  private static void write(SlotDifference difference, ByteBuf out) {
    out.writeInt(difference.slot()).writeLong(difference.sequence());
    out.writeLong(difference.primaryDigest()).writeLong(difference.ownDigest());
  }

  private static void write(CopyStatus status, ByteBuf out) {
    out.writeLong(status.copyVersion()).writeLong(status.firstSequence());
    out.writeBoolean(status.isWhole()).writeBoolean(status.isLeaving());
    CloneStatus clone = status.cloneStatus();
    out.writeBoolean(clone != null);
    if (clone != null) {
      out.writeInt(clone.child()).writeInt(clone.parentEpoch());
      uuid(clone.incarnation().storageId(), out);
      uuid(clone.incarnation().bootId(), out);
      out.writeByte(CLONE_STATES.indexOf(clone.state())).writeLong(clone.syncedSequence());
    }
  }

  private static void write(CloneRequest request, ByteBuf out) {
    uuid(request.storageId(), out);
    out.writeByte(CLONE_REQUESTS.indexOf(request.kind())).writeLong(request.sequence());
  }

  private static void write(HotKeys page, ByteBuf out) {
    out.writeLong(page.next()).writeShort(page.names().size());
    for (HotKeys.Name name : page.names()) {
      out.writeInt(name.database()).writeInt(name.key().length()).writeBytes(name.key().array());
    }
  }

  private static HotKeys hotKeys(FieldInput in) throws MalformedMessageException {
    long next = in.number64();
    int count = in.number16();
    if (count > HotKeys.MAX_NAMES) {
      throw new MalformedMessageException(count + " hot keys");
    }
    List<HotKeys.Name> names = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      names.add(new HotKeys.Name(in.number32(), in.bytes(HotKeys.MAX_KEY_BYTES)));
    }
    return new HotKeys(next, names);
  }

  private static CopyStatus status(FieldInput in) throws MalformedMessageException {
    return new CopyStatus(
        in.number64(), in.number64(), in.flag(), in.flag(), in.flag() ? cloneStatus(in) : null);
  }

  private static CloneStatus cloneStatus(FieldInput in) throws MalformedMessageException {
    return new CloneStatus(
        in.number32(),
        in.number32(),
        new Incarnation(in.uuid(), in.uuid()),
        in.oneOf(CLONE_STATES),
        in.number64());
  }

  private static CloneRequest cloneRequest(FieldInput in) throws MalformedMessageException {
    return new CloneRequest(in.uuid(), in.oneOf(CLONE_REQUESTS), in.number64());
  }

  private static SlotDifference difference(FieldInput in) throws MalformedMessageException {
    return new SlotDifference(in.number32(), in.number64(), in.raw64(), in.raw64());
  }

  private static Hello hello(int epoch, long session, FieldInput in, boolean isVolatile)
      throws MalformedMessageException {
    noSession(session);
    int version = in.number16();
    String groupId = in.text();
    NodeId node = in.node();
    Member member = new Member(node, new Incarnation(in.uuid(), in.uuid()));
    ConfigVersion config = new ConfigVersion(in.number32(), in.number64());
    return new Hello(epoch, version, groupId, member, config, isVolatile);
  }

  private static Welcome welcome(int epoch, long session, FieldInput in)
      throws MalformedMessageException {
    long first = in.number64();
    long committed = in.number64();
    return new Welcome(epoch, session, in.lineage(), first, committed);
  }

  private static Refused refused(int epoch, long session, FieldInput in)
      throws MalformedMessageException {
    noSession(session);
    LinkRefusal refusal = in.refusal();
    return new Refused(epoch, refusal, in.nodeOrNull());
  }

  private static Frames frames(int epoch, long session, FieldInput in)
      throws MalformedMessageException {
    PrimaryMark mark = in.mark();
    long start = in.number64();
    ByteBuf bytes = in.payload(FrameDescriptor.HEADER_BYTES, LinkCodec.MAX_FRAMES_BYTES);
    return new Frames(epoch, session, mark, start, bytes);
  }

  private static FramePart part(int epoch, long session, FieldInput in)
      throws MalformedMessageException {
    PrimaryMark mark = in.mark();
    long start = in.number64();
    int frameBytes = in.number32();
    int offset = in.number32();
    ByteBuf bytes = in.payload(1, LinkCodec.MAX_PART_BYTES);
    boolean fits = frameBytes - offset >= bytes.readableBytes() && offset < frameBytes;
    if (!LinkCodec.isFrameLength(frameBytes) || !fits) {
      throw new MalformedMessageException(
          "a part at " + offset + " of a frame of " + frameBytes + " bytes");
    }
    return new FramePart(epoch, session, mark, start, frameBytes, offset, bytes);
  }

  private static void noSession(long session) throws MalformedMessageException {
    if (session != 0) {
      throw new MalformedMessageException("a handshake in session " + session);
    }
  }

  private static ByteBuf mark(PrimaryMark mark, ByteBuf out) {
    return out.writeLong(mark.committedSequence())
        .writeLong(mark.endSequence())
        .writeLong(mark.wallMs())
        .writeByte(mark.isHealthy() ? 1 : 0);
  }

  private static void text(String text, ByteBuf out) {
    byte[] bytes = text.getBytes(US_ASCII);
    out.writeByte(bytes.length).writeBytes(bytes);
  }

  private static void uuid(UUID id, ByteBuf out) {
    out.writeLong(id.getMostSignificantBits()).writeLong(id.getLeastSignificantBits());
  }
}
