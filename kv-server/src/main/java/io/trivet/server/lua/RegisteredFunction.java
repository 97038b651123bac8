package io.trivet.server.lua;

import io.trivet.storage.value.Bytes;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// What a library has told `redis.register_function`.
///
/// @param name letters, digits and underscores; no other function of its library has it
/// @param description null if none was given
/// @param flags in lower case, of `no-writes`, `allow-oom`, `allow-stale`, `no-cluster` and
///   `allow-cross-slot-keys`
public record RegisteredFunction(String name, @Nullable Bytes description, Set<String> flags) {}
