package io.trivet.raft.agent;

import io.trivet.raft.InSyncSet;

/// What the server has established when it asks for a split: its intake is stopped, and a clone on
/// every copy has fsynced the whole WAL (E10).
///
/// @param epoch in which the clones were made
/// @param child the pending child's shard number
/// @param endSequence of the WAL, and of every clone
/// @param clones each under its own storage id
public record SplitRequest(int epoch, int child, long endSequence, InSyncSet clones) {}
