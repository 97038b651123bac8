package io.trivet.server.transaction;

/// A durable point in a shard's WAL, on which a frame of another shard can depend (T13).
///
/// @param epoch in which the frame that ends here was appended
/// @param sequence the end of that frame
public record LogPosition(int shard, int epoch, long sequence) {}
