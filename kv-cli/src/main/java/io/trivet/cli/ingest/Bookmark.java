package io.trivet.cli.ingest;

import io.trivet.cli.resp.RespValue;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// How far a shard has got, in a key of that shard. It is written in the same transaction as what
/// it tells of, so no crash or failover can part the two.
///
/// ```
/// trivet-import:{TAG}:PART    "SOURCE POSITION DATABASE"
/// ```
///
/// @param source names what is read, without blanks
/// @param part numbers the nodes of a source that is a cluster
public record Bookmark(String source, int part) {
  private static final String PREFIX = "trivet-import:{";
  private static final Pattern KEY = Pattern.compile("trivet-import:\\{\\d+}:\\d+");
  private static final Pattern TEXT = Pattern.compile("(\\S+) (\\d{1,18}) (\\d{1,9})");

  /// Whether a key of database 0 is that of any bookmark.
  public static boolean isKey(Bytes key) {
    return key.length() > PREFIX.length()
        && key.at(PREFIX.length() - 1) == '{'
        && KEY.matcher(key.toString()).matches();
  }

  Bytes key(Shards shards, int shard) {
    return Bytes.utf8(PREFIX + shards.tag(shard) + "}:" + part);
  }

  /// What is watched where there is no bookmark.
  static Bytes standIn(Shards shards, int shard) {
    return Bytes.utf8(PREFIX + shards.tag(shard) + "}:guard");
  }

  /// The key that marks another key of the shard as incomplete; see [Assembly].
  static Bytes marker(Shards shards, int shard, Bytes key) {
    Bytes prefix = Bytes.utf8(PREFIX + shards.tag(shard) + "}:incomplete:");
    byte[] marker = Arrays.copyOf(prefix.array(), prefix.length() + key.length());
    System.arraycopy(key.array(), 0, marker, prefix.length(), key.length());
    return Bytes.of(marker);
  }

  Bytes text(Mark mark) {
    return Bytes.utf8(source + " " + mark.position() + " " + mark.database());
  }

  /// What GET has answered; null if there is no bookmark, or that of another source.
  @Nullable Mark mark(RespValue held) throws IOException {
    Matcher text = TEXT.matcher(held instanceof RespValue.Bulk ? held.text() : "");
    return text.matches() && text.group(1).equals(source)
        ? new Mark(Long.parseLong(text.group(2)), Integer.parseInt(text.group(3)))
        : null;
  }
}
