package io.trivet.server.crossshard.protocol;

import io.trivet.storage.value.Bytes;

/// A key as WATCH saw it.
///
/// @param epoch of the primary that answered WATCH; 0 if it had none, and then the watch fails
/// @param state the key's version, in a format that only [LocalBranch#reserve] reads
public record Watch(int database, Bytes key, int epoch, Bytes state) {}
