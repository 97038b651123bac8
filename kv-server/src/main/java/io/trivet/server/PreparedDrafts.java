package io.trivet.server;

import io.trivet.server.crossshard.host.ResolvedDrafts;
import io.trivet.storage.draft.CommittedDraft;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;

/// [ResolvedDrafts] for the tools, which see only this package.
public record PreparedDrafts(
    Map<Integer, List<CommittedDraft>> committed, SortedSet<Integer> missingHomes) {

  /// Resolves all prepare records.
  ///
  /// @param records the stored transaction records of each shard
  /// @throws IOException if one is unreadable
  public static PreparedDrafts resolve(Map<Integer, List<Bytes>> records) throws IOException {
    ResolvedDrafts resolved = ResolvedDrafts.resolve(records);
    return new PreparedDrafts(resolved.committed(), resolved.missingHomes());
  }
}
