package io.trivet.server.crossshard.protocol;

import io.trivet.storage.value.Bytes;

/// A key as WATCH saw it.
///
/// @param epoch of the primary that answered WATCH; the watch fails in any other
/// @param state the key's version, in a format that only [LocalBranch#reserve] reads
public record Watch(int database, Bytes key, int epoch, Bytes state) {}
