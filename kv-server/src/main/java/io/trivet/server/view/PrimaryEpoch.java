package io.trivet.server.view;

/// The epoch in which a member serves as primary (ADR 0100).
///
/// @param inheritedAgeNs at least this long ago, by the member's monotonic clock, its log already
///   had every frame of earlier epochs that it has now; 0 if senders must not rely on it
public record PrimaryEpoch(int epoch, long inheritedAgeNs) {}
