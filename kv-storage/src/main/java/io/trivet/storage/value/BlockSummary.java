package io.trivet.storage.value;

/// What is known of a block of a stream without its bytes.
///
/// @param count of its entries
/// @param bytes of its row's value
/// @param checksum CRC-32C of that value
record BlockSummary(StreamId firstId, StreamId lastId, int count, int bytes, int checksum) {}
