package io.trivet.server.replication;

import io.netty.buffer.ByteBuf;
import io.trivet.raft.ConfigVersion;
import io.trivet.raft.Incarnation;
import io.trivet.raft.Member;
import io.trivet.raft.NodeId;
import io.trivet.raft.agent.ReadGrant;
import io.trivet.raft.field.FieldReader;
import io.trivet.raft.field.FieldWriter;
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
import io.trivet.server.replication.LinkMessage.ReadLease;
import io.trivet.server.replication.LinkMessage.ReadLeaseReturned;
import io.trivet.server.replication.LinkMessage.ReadLeaseWanted;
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

/// The fields of each type of message, as [LinkCodec] lays them out.
final class LinkFields {

  private static final int MAX_TEXT_BYTES = 64;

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
      case ReadLeaseWanted _ -> 25;
      case ReadLease _ -> 26;
      case ReadLeaseReturned _ -> 27;
    };
  }

  /// Writes all but the payload.
  static void write(LinkMessage message, FieldWriter out) {
    switch (message) {
      case Hello hello -> write(hello, out);
      case Welcome welcome -> write(welcome, out);
      case Refused refused -> {
        out.u8(refused.refusal().number());
        NodeId primary = refused.primary();
        out.text(primary == null ? "" : primary.text());
      }
      case Follow follow -> out.u64(follow.fromSequence()).u32(follow.windowBytes());
      case ImageWanted wanted -> out.uuid(wanted.partial());
      case Frames frames -> writeMark(frames.mark(), out).u64(frames.startSequence());
      case FramePart part ->
          writeMark(part.mark(), out)
              .u64(part.startSequence())
              .u32(part.frameBytes())
              .u32(part.offset());
      case Beat beat -> writeMark(beat.mark(), out);
      case Ack ack ->
          out.u64(ack.writtenSequence()).u64(ack.durableSequence()).u64(ack.appliedSequence());
      case ImageOffer offer -> out.bytes(offer.manifest().array());
      case ImageRequest request ->
          out.u32(request.file()).u64(request.offset()).u32(request.bytes());
      case Chunk chunk -> out.u32(chunk.file()).u64(chunk.offset()).u32(chunk.crc());
      case ImageDone _, SyncWanted _ -> {}
      case Differs differs -> write(differs.difference(), out);
      case TransferWanted wanted -> out.uuid(wanted.partial()).flag(wanted.isRepair());
      case SpoolWanted wanted -> out.u64(wanted.fromSequence());
      case Spooled spooled -> out.u64(spooled.writtenSequence()).u64(spooled.durableSequence());
      case Status status -> write(status.status(), out);
      case CloneWanted wanted -> write(wanted.request(), out);
      case Receipts(_, _, Batch(boolean isReset, Bytes chunks)) ->
          out.flag(isReset).bytes(chunks.array());
      case HotKeysWanted wanted -> out.u64(wanted.cursor());
      case HotKeyPage hot -> write(hot.page(), out);
      case ReadLeaseWanted wanted -> write(wanted.used(), out.u64(wanted.request()));
      case ReadLease(_, _, ReadGrant grant) ->
          out.u64(grant.request()).u64(grant.durationNs()).u64(grant.fromSequence());
      case ReadLeaseReturned returned -> out.u64(returned.request());
    }
  }

  /// Reads the fields of a type; the payload is what is left.
  static LinkMessage read(
      int type, int epoch, long session, FieldReader<MalformedMessageException> in)
      throws MalformedMessageException {
    return switch (type) {
      case 1, 21 -> hello(epoch, session, in, type == 21);
      case 2 -> welcome(epoch, session, in);
      case 3 -> refused(epoch, session, in);
      case 4 -> new Follow(epoch, session, in.u64(), in.u32());
      case 5 -> new ImageWanted(epoch, session, in.uuid());
      case 6 -> frames(epoch, session, in);
      case 7 -> part(epoch, session, in);
      case 8 -> new Beat(epoch, session, readMark(in));
      case 9 -> new Ack(epoch, session, in.u64(), in.u64(), in.u64());
      case 10 -> new ImageOffer(epoch, session, Bytes.of(in.bytes(LinkCodec.MAX_MANIFEST_BYTES)));
      case 11 -> new ImageRequest(epoch, session, in.u32(), in.u64(), in.u32());
      case 12 -> {
        int file = in.u32();
        long offset = in.u64();
        int crc = in.i32();
        ByteBuf bytes = in.payload(1, LinkCodec.MAX_CHUNK_BYTES);
        yield new Chunk(epoch, session, file, offset, crc, bytes);
      }
      case 13 -> new ImageDone(epoch, session);
      case 14 -> new Differs(epoch, session, difference(in));
      case 15 -> new TransferWanted(epoch, session, in.uuid(), in.flag());
      case 16 -> new SpoolWanted(epoch, session, in.u64());
      case 17 -> new Spooled(epoch, session, in.u64(), in.u64());
      case 18 -> new Status(epoch, session, status(in));
      case 19 -> new SyncWanted(epoch, session);
      case 20 -> new CloneWanted(epoch, session, cloneRequest(in));
      case 22 ->
          new Receipts(epoch, session, new Batch(in.flag(), Bytes.of(in.bytes(Batch.MAX_BYTES))));
      case 23 -> new HotKeysWanted(epoch, session, in.u64());
      case 24 -> new HotKeyPage(epoch, session, hotKeys(in));
      case 25 -> new ReadLeaseWanted(epoch, session, in.u64(), hotKeys(in));
      case 26 -> new ReadLease(epoch, session, new ReadGrant(in.u64(), in.u64(), in.u64()));
      case 27 -> new ReadLeaseReturned(epoch, session, in.u64());
      default -> throw new MalformedMessageException("a message of type " + type);
    };
  }

  private static void write(Hello hello, FieldWriter out) {
    out.u16(hello.version());
    out.text(hello.groupId());
    out.text(hello.member().node().text());
    out.uuid(hello.member().incarnation().storageId());
    out.uuid(hello.member().incarnation().bootId());
    out.u32(hello.config().epoch()).u64(hello.config().version());
  }

  private static void write(Welcome welcome, FieldWriter out) {
    Lineage lineage = welcome.lineage();
    out.u64(welcome.firstSequence()).u64(welcome.committedSequence());
    out.u64(lineage.endSequence());
    out.list(lineage.starts(), (each, start) -> each.u32(start.epoch()).u64(start.startSequence()));
  }

  private static void write(SlotDifference difference, FieldWriter out) {
    out.u32(difference.slot()).u64(difference.sequence());
    out.u64(difference.primaryDigest()).u64(difference.ownDigest());
  }

  private static void write(CopyStatus status, FieldWriter out) {
    out.u64(status.copyVersion()).u64(status.firstSequence());
    out.flag(status.isWhole()).flag(status.isLeaving());
    CloneStatus clone = status.cloneStatus();
    out.flag(clone != null);
    if (clone != null) {
      out.u32(clone.child()).u32(clone.parentEpoch());
      out.uuid(clone.incarnation().storageId());
      out.uuid(clone.incarnation().bootId());
      out.u8(CLONE_STATES.indexOf(clone.state())).u64(clone.syncedSequence());
    }
  }

  private static void write(CloneRequest request, FieldWriter out) {
    out.uuid(request.storageId());
    out.u8(CLONE_REQUESTS.indexOf(request.kind())).u64(request.sequence());
  }

  private static void write(HotKeys page, FieldWriter out) {
    out.u64(page.next()).u16(page.names().size());
    for (HotKeys.Name name : page.names()) {
      out.u32(name.database()).bytes(name.key().array());
    }
  }

  private static HotKeys hotKeys(FieldReader<MalformedMessageException> in)
      throws MalformedMessageException {
    long next = in.u64();
    int count = in.u16();
    if (count > HotKeys.MAX_NAMES) {
      throw new MalformedMessageException(count + " hot keys");
    }
    List<HotKeys.Name> names = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      names.add(new HotKeys.Name(in.u32(), Bytes.of(in.bytes(HotKeys.MAX_KEY_BYTES))));
    }
    return new HotKeys(next, names);
  }

  private static CopyStatus status(FieldReader<MalformedMessageException> in)
      throws MalformedMessageException {
    return new CopyStatus(
        in.u64(), in.u64(), in.flag(), in.flag(), in.flag() ? cloneStatus(in) : null);
  }

  private static CloneStatus cloneStatus(FieldReader<MalformedMessageException> in)
      throws MalformedMessageException {
    return new CloneStatus(
        in.u32(),
        in.u32(),
        new Incarnation(in.uuid(), in.uuid()),
        in.oneOf(CLONE_STATES),
        in.u64());
  }

  private static CloneRequest cloneRequest(FieldReader<MalformedMessageException> in)
      throws MalformedMessageException {
    return new CloneRequest(in.uuid(), in.oneOf(CLONE_REQUESTS), in.u64());
  }

  private static SlotDifference difference(FieldReader<MalformedMessageException> in)
      throws MalformedMessageException {
    return new SlotDifference(in.u32(), in.u64(), in.i64(), in.i64());
  }

  private static Hello hello(
      int epoch, long session, FieldReader<MalformedMessageException> in, boolean isVolatile)
      throws MalformedMessageException {
    noSession(session);
    int version = in.u16();
    String groupId = in.text(MAX_TEXT_BYTES);
    NodeId node = node(in.text(MAX_TEXT_BYTES));
    Member member = new Member(node, new Incarnation(in.uuid(), in.uuid()));
    ConfigVersion config = new ConfigVersion(in.u32(), in.u64());
    return new Hello(epoch, version, groupId, member, config, isVolatile);
  }

  private static Welcome welcome(int epoch, long session, FieldReader<MalformedMessageException> in)
      throws MalformedMessageException {
    long first = in.u64();
    long committed = in.u64();
    return new Welcome(epoch, session, lineage(in), first, committed);
  }

  private static Lineage lineage(FieldReader<MalformedMessageException> in)
      throws MalformedMessageException {
    long end = in.u64();
    List<Lineage.EpochStart> starts =
        in.list(LinkCodec.MAX_EPOCHS, each -> new Lineage.EpochStart(each.u32(), each.u64()));
    try {
      return new Lineage(starts, end);
    } catch (IllegalArgumentException e) {
      throw in.malformed("an invalid epoch history: " + e.getMessage());
    }
  }

  private static Refused refused(int epoch, long session, FieldReader<MalformedMessageException> in)
      throws MalformedMessageException {
    noSession(session);
    LinkRefusal refusal = refusal(in);
    String primary = in.text(MAX_TEXT_BYTES);
    return new Refused(epoch, refusal, primary.isEmpty() ? null : node(primary));
  }

  private static LinkRefusal refusal(FieldReader<MalformedMessageException> in)
      throws MalformedMessageException {
    int number = in.u8();
    for (LinkRefusal refusal : LinkRefusal.values()) {
      if (refusal.number() == number) {
        return refusal;
      }
    }
    throw in.malformed("unknown refusal " + number);
  }

  private static NodeId node(String text) throws MalformedMessageException {
    try {
      return new NodeId(text);
    } catch (IllegalArgumentException e) {
      throw new MalformedMessageException("an invalid node id of " + text.length() + " bytes");
    }
  }

  private static Frames frames(int epoch, long session, FieldReader<MalformedMessageException> in)
      throws MalformedMessageException {
    PrimaryMark mark = readMark(in);
    long start = in.u64();
    ByteBuf bytes = in.payload(FrameDescriptor.HEADER_BYTES, LinkCodec.MAX_FRAMES_BYTES);
    return new Frames(epoch, session, mark, start, bytes);
  }

  private static FramePart part(int epoch, long session, FieldReader<MalformedMessageException> in)
      throws MalformedMessageException {
    PrimaryMark mark = readMark(in);
    long start = in.u64();
    int frameBytes = in.u32();
    int offset = in.u32();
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

  private static PrimaryMark readMark(FieldReader<MalformedMessageException> in)
      throws MalformedMessageException {
    return new PrimaryMark(in.u64(), in.u64(), in.u64(), in.flag());
  }

  private static FieldWriter writeMark(PrimaryMark mark, FieldWriter out) {
    return out.u64(mark.committedSequence())
        .u64(mark.endSequence())
        .u64(mark.wallMs())
        .flag(mark.isHealthy());
  }
}
