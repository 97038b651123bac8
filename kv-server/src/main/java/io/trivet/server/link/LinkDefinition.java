package io.trivet.server.link;

import io.trivet.raft.field.FieldReader;
import io.trivet.raft.field.FieldWriter;
import io.trivet.storage.key.KeyScope;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.regex.Pattern;

/// What `kv mirror create` has set for a link.
///
/// @param fenceAfterMs for how long the owner writes without the target's confirmation; 0 for ever
public record LinkDefinition(String name, Kind kind, KeyScope scope, long fenceAfterMs, Feed feed) {
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9_.-]{0,63}");
  private static final int MAX_FILTERS = 64;
  private static final int MAX_KEY_BYTES = 256;

  /// What the target is. Persistent: never rename.
  public enum Kind {
    MIRROR,
    REDIS,
    FEED
  }

  /// The settings of a change feed.
  ///
  /// @param maxLength to which the stream is trimmed; 0 for no limit
  /// @param isSeeded whether it begins with the keys that exist
  /// @param isAtSource whether the stream is a key of the source, which feeds must omit
  public record Feed(Bytes stream, long maxLength, boolean isSeeded, boolean isAtSource) {
    /// Of the other kinds.
    public static final Feed NONE = new Feed(Bytes.EMPTY, 0, true, false);
  }

  /// @throws IllegalArgumentException with a message for the user
  public LinkDefinition {
    if (!NAME.matcher(name).matches()) {
      throw new IllegalArgumentException(
          "a link's name has up to 64 letters, digits, '_', '.' and '-', and starts with a letter or digit");
    }
    if (scope.databases().size() > MAX_FILTERS || scope.prefixes().size() > MAX_FILTERS) {
      throw new IllegalArgumentException("a link has at most 64 databases and 64 prefixes");
    }
    if (feed.stream().length() > MAX_KEY_BYTES
        || scope.prefixes().stream().anyMatch(prefix -> prefix.length() > MAX_KEY_BYTES)) {
      throw new IllegalArgumentException("a prefix or a stream's key has at most 256 bytes");
    }
  }

  /// A mirror without `--fence-after`.
  public static LinkDefinition mirror(String name, KeyScope scope) {
    return new LinkDefinition(name, Kind.MIRROR, scope, 0, Feed.NONE);
  }

  void write(FieldWriter out) {
    out.text(name).text(kind.name());
    out.list(scope.databases(), FieldWriter::u32)
        .list(scope.prefixes(), (to, prefix) -> to.bytes(prefix.array()));
    out.u64(fenceAfterMs)
        .bytes(feed.stream().array())
        .u64(feed.maxLength())
        .flag(feed.isSeeded())
        .flag(feed.isAtSource());
  }

  static LinkDefinition read(FieldReader<IOException> in) throws IOException {
    return new LinkDefinition(
        in.text(Byte.MAX_VALUE),
        Kind.valueOf(in.text(Byte.MAX_VALUE)),
        new KeyScope(
            in.list(MAX_FILTERS, FieldReader::u32), in.list(MAX_FILTERS, MirrorFields::bytes)),
        in.u64(),
        new Feed(MirrorFields.bytes(in), in.u64(), in.flag(), in.flag()));
  }
}
