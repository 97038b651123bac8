package io.trivet.server.view;

/// What the event loops did for the clients of a member since the last reset, all together.
///
/// @param reads from sockets that brought bytes
/// @param writes of replies, each of those that a client got in one go
/// @param turns in which a loop served a client
/// @param turnsNs that those took, without the waits between them
/// @param turnsPerSecond in the last second
/// @param recentTurnNs that one took on average in the last second
public record LoopFacts(
    long reads, long writes, long turns, long turnsNs, long turnsPerSecond, long recentTurnNs) {}
