package io.trivet.server.crossshard.protocol;

import io.trivet.storage.value.Bytes;
import java.util.List;

/// Commands that one shard executes for an attempt.
///
/// @param claims all keys that the commands use, declared or not
/// @param commands in a format that only [LocalBranch#execute] reads; empty to only reserve
public record Step(List<Claim> claims, Bytes commands) {}
