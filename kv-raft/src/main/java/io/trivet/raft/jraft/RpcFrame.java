package io.trivet.raft.jraft;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.WireFormat;
import io.netty.buffer.ByteBuf;
import io.trivet.raft.peer.FrameDecoder;
import io.trivet.raft.peer.FrameSpec;
import java.io.IOException;

/// One message on the peer port.
///
/// ```
///  0                4      5      6                      14
///  +----------------+------+------+----------------------+-----------
///  | length         | kind | type | request id           | protobuf ...
///  +----------------+------+------+----------------------+-----------
/// ```
///
/// | field | meaning |
/// |---|---|
/// | length | bytes behind this field: 10 to 10 + 1 MiB |
/// | kind | 1 a request, 2 an answer |
/// | type | number of a `RpcMessageType` of that kind |
/// | request id | chosen by the asker, given back with the answer |
///
/// All numbers are big-endian. A reader that does not know something closes the connection. On the
/// wire between versions: never change, never reuse.
record RpcFrame(RpcMessageType type, long requestId, Message body) {

  static final int LENGTH_BYTES = 4;
  static final int HEADER_BYTES = 10;
  static final int MAX_BODY_BYTES = 1 << 20;
  static final int KIND_REQUEST = 1;
  static final int KIND_ANSWER = 2;
  static final FrameSpec SPEC = new FrameSpec("Raft", HEADER_BYTES, HEADER_BYTES + MAX_BODY_BYTES);

  /// A handler that reads the frames of one connection.
  static FrameDecoder decoder() {
    return FrameDecoder.of(SPEC, RpcFrame::parse);
  }

  private static RpcFrame parse(ByteBuf bytes) {
    int kind = bytes.readByte();
    int number = bytes.readUnsignedByte();
    RpcMessageType type = RpcMessageType.of(number);
    if (type == null) {
      throw SPEC.malformed("a message of type " + number);
    }
    if (kind != (type.isRequest() ? KIND_REQUEST : KIND_ANSWER)) {
      throw SPEC.malformed("%s of kind %d".formatted(type, kind));
    }
    long requestId = bytes.readLong();
    return new RpcFrame(type, requestId, parseBody(type, bytes));
  }

  private static Message parseBody(RpcMessageType type, ByteBuf bytes) {
    byte[] body = new byte[bytes.readableBytes()];
    bytes.readBytes(body);
    try {
      refuseRepeatedSubmessage(type.prototype(), body);
      return type.prototype().getParserForType().parseFrom(body);
    } catch (IOException e) {
      throw SPEC.malformed("%s of %d bytes: %s".formatted(type, body.length, e.getMessage()));
    }
  }

  /// The library's generated parsers merge the repetitions of a singular submessage in quadratic
  /// time (CVE-2022-3171). No type has more than one such field, and none has a nested one.
  private static void refuseRepeatedSubmessage(Message prototype, byte[] body) throws IOException {
    CodedInputStream input = CodedInputStream.newInstance(body);
    boolean hasSubmessage = false;
    for (int tag = input.readTag(); tag != 0 && input.skipField(tag); tag = input.readTag()) {
      FieldDescriptor field =
          prototype.getDescriptorForType().findFieldByNumber(WireFormat.getTagFieldNumber(tag));
      if (field != null && !field.isRepeated() && field.getType() == FieldDescriptor.Type.MESSAGE) {
        if (hasSubmessage) {
          throw new InvalidProtocolBufferException("the field " + field.getName() + " is repeated");
        }
        hasSubmessage = true;
      }
    }
  }
}
