package io.trivet.server.link;

import io.trivet.raft.field.FieldReader;
import io.trivet.raft.field.FieldWriter;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// How far a link has delivered the WALs of all shards. It never divides a transaction.
///
/// @param timeMs all earlier changes are delivered, by the source's clocks
public record SourcePosition(long timeMs, List<ShardPosition> shards) {
  /// Before any data.
  public static final SourcePosition NONE = new SourcePosition(0, List.of());

  /// The position of a shard; null if its split has not been read yet.
  public @Nullable ShardPosition of(int shard) {
    return shards.stream().filter(each -> each.shard() == shard).findAny().orElse(null);
  }

  /// Whether it includes a shard's frames up to a sequence.
  public boolean includes(int shard, long sequence) {
    ShardPosition own = of(shard);
    return own != null && own.sequence() >= sequence;
  }

  /// Whether it includes all frames that another position does.
  public boolean includes(SourcePosition other) {
    return other.shards.stream().allMatch(each -> includes(each.shard(), each.sequence()));
  }

  void write(FieldWriter out) {
    out.u64(timeMs).list(shards, (to, each) -> each.write(to));
  }

  static SourcePosition read(FieldReader<IOException> in) throws IOException {
    return new SourcePosition(in.u64(), in.list(ShardPosition::read));
  }

  static void writeNullable(FieldWriter out, @Nullable SourcePosition position) {
    out.flag(position != null);
    if (position != null) {
      position.write(out);
    }
  }

  static @Nullable SourcePosition readNullable(FieldReader<IOException> in) throws IOException {
    return in.flag() ? read(in) : null;
  }
}
