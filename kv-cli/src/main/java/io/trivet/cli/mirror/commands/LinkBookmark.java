package io.trivet.cli.mirror.commands;

import io.trivet.cli.ingest.TargetWriter;
import io.trivet.cli.resp.RespValue;
import io.trivet.server.link.BrokenLinkException;
import io.trivet.server.link.LinkDefinition;
import io.trivet.server.link.LinkRecord;
import io.trivet.server.link.LinkState;
import io.trivet.server.link.MirrorFields;
import io.trivet.server.link.SourcePosition;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.StreamId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/// A link's state in a string key of database 0 at its target. Persistent: never change; see
/// [MirrorFields].
///
/// @param lastEntry of a feed
record LinkBookmark(LinkRecord link, StreamId lastEntry, Partial partial) {
  static final Bytes SUFFIX = Bytes.utf8(":trivet-link-bookmark");

  /// How much of the next change the target has.
  ///
  /// @param shard of that change; 0 if the target has none of it
  /// @param entries how many of those operations a feed has not omitted
  record Partial(int shard, long operations, long entries) {
    static final Partial NONE = new Partial(0, 0, 0);
  }

  /// The key. That of a feed is in the stream's slot, unless the stream's key has braces but no
  /// hash tag.
  static Bytes keyOf(LinkDefinition link) {
    return link.kind() == LinkDefinition.Kind.FEED
        ? keyOfStream(link.feed().stream())
        : Bytes.utf8(link.name() + SUFFIX);
  }

  /// The key for the feed that writes a stream.
  static Bytes keyOfStream(Bytes key) {
    String stream = key.toString();
    return Bytes.of(
        ((stream.contains("{") ? stream : "{" + stream + "}") + SUFFIX)
            .getBytes(StandardCharsets.ISO_8859_1));
  }

  /// Whether a key is that of any bookmark.
  static boolean isKey(Bytes key) {
    return key.length() > SUFFIX.length()
        && SUFFIX.contentEquals(key.array(), key.length() - SUFFIX.length(), key.length());
  }

  /// Reads a reply to GET.
  static LinkBookmark of(String name, RespValue reply) throws IOException {
    if (!(TargetWriter.expectSuccess(reply) instanceof RespValue.Bulk(Bytes stored))) {
      return new LinkBookmark(LinkRecord.none(name), StreamId.MIN, Partial.NONE);
    }
    LinkBookmark found =
        MirrorFields.decode(
            stored,
            in ->
                new LinkBookmark(
                    LinkRecord.read(in),
                    new StreamId(in.i64(), in.i64()),
                    new Partial(in.u32(), in.u64(), in.u64())));
    if (!found.link.state().name().equals(name)) {
      throw new BrokenLinkException("the stream belongs to the link " + found.link.state().name());
    }
    return found;
  }

  Bytes encode() {
    return MirrorFields.encode(out -> {
      link.write(out);
      out.u64(lastEntry.ms()).u64(lastEntry.sequence());
      out.u32(partial.shard).u64(partial.operations).u64(partial.entries);
    });
  }

  /// The bookmark after an update. A feed's IDs continue, unless it starts again.
  LinkBookmark updated(LinkState state, long token) {
    boolean startsAgain =
        state.epoch().id() != link.state().epoch().id() && state.epoch().predecessor() == 0;
    return startsAgain
        ? new LinkBookmark(link.updated(state, token), StreamId.MIN, Partial.NONE)
        : new LinkBookmark(link.updated(state, token), lastEntry, partial);
  }

  /// The record after one more batch.
  LinkRecord nextBatch(SourcePosition position) {
    return link.withInbound(new LinkRecord.Inbound(link.inbound().batch() + 1, position));
  }
}
