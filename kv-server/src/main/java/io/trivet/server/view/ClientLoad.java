package io.trivet.server.view;

/// What the clients of a member hold and wait for.
///
/// @param recentInputBytes the largest buffer of requests, now or at a look in the last seconds
/// @param recentOutputBytes the same of replies
/// @param timedWaits clients who wait for keys, and not for ever
/// @param awaitedKeys different keys that somebody waits for
/// @param consumedKeys those of them that a consumer of a stream waits for, which must not go
public record ClientLoad(
    long recentInputBytes,
    long recentOutputBytes,
    long timedWaits,
    long awaitedKeys,
    long consumedKeys) {}
