package io.trivet.server.crossshard.protocol;

/// The configurable limits of transactions across shards.
///
/// @param timeoutMs how long a shard may be unavailable before requests fail: `forward-timeout-ms`
/// @param executionMs how long an attempt may run, not counting the wait for its reservations
/// @param bytes what fits into one message or record; memory is limited by [RequestMemory]
public record TransactionLimits(long timeoutMs, long executionMs, long bytes) {}
