package io.trivet.server.view;

/// What the clients of a member hold and wait for.
///
/// @param recentInputBytes the largest buffer of requests, in the last seconds
/// @param recentOutputBytes the same of replies
/// @param subscribers clients with a subscription
/// @param watchers clients that watch keys
/// @param watchedKeys keys that they watch, counted once per client
/// @param timedWaits clients who wait for keys, and not for ever
/// @param awaitedKeys different keys that somebody waits for
/// @param consumedKeys those of them that a consumer of a stream waits for, which must not go
public record ClientLoad(
    long recentInputBytes,
    long recentOutputBytes,
    long subscribers,
    long watchers,
    long watchedKeys,
    long timedWaits,
    long awaitedKeys,
    long consumedKeys) {}
