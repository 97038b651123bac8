package io.trivet.server.crossshard.protocol;

/// A durable point in a shard's WAL, on which a frame of another shard can depend (T13).
///
/// @param epoch in which the frame that ends here was appended
/// @param sequence the end of that frame
public record LogPosition(int shard, int epoch, long sequence) {

  /// The position that a shard has as soon as it exists. A prepare depends on that of its home,
  /// because nobody could resolve it in a restore to before the split that created home.
  static LogPosition startOf(int shard) {
    return new LogPosition(shard, 0, 0);
  }
}
