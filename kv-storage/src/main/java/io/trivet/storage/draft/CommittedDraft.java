package io.trivet.storage.draft;

import io.trivet.storage.value.Bytes;

/// A stored draft that has yet to be applied.
///
/// @param encoded from [Draft#encode]
/// @param position see [DraftBatches#resumeAt]
public record CommittedDraft(Bytes encoded, long position) {}
