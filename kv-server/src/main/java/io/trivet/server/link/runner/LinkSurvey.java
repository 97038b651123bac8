package io.trivet.server.link.runner;

import io.trivet.server.link.BrokenLinkException;
import io.trivet.server.link.KeyOwnership;
import io.trivet.server.link.LinkRecord;
import io.trivet.server.link.LinkRole;
import io.trivet.server.link.LinkState;
import io.trivet.server.link.ShardPosition;
import io.trivet.server.link.SourcePosition;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// One link's record on each shard of a site. They differ after an interrupted update.
public record LinkSurvey(List<LinkRecord> records) {

  /// The state of each shard.
  public Stream<LinkState> states() {
    return records.stream().map(LinkRecord::state);
  }

  /// The state of the first shard that has the link, or else [LinkState#none].
  public LinkState state() {
    return states()
        .filter(each -> each.role() != LinkRole.NONE)
        .findFirst()
        .orElse(records.getFirst().state());
  }

  /// Whether any shard has the link.
  public boolean exists() {
    return state().role() != LinkRole.NONE;
  }

  /// Whether some shard has this role.
  public boolean any(LinkRole role) {
    return states().anyMatch(each -> each.role() == role);
  }

  /// Whether all shards have one of these roles, in one epoch.
  public boolean all(LinkRole... roles) {
    LinkState.Epoch epoch = state().epoch();
    return states()
        .allMatch(each -> List.of(roles).contains(each.role()) && each.epoch().equals(epoch));
  }

  /// Where the WALs ended at the last [LinkState#mark]. The child of a later split has its
  /// parent's.
  public SourcePosition marks() throws IOException {
    List<SourcePosition> starts =
        records.stream().map(each -> each.outbound().start()).distinct().toList();
    List<ShardPosition> shards = starts.stream().flatMap(each -> each.shards().stream()).toList();
    if (!KeyOwnership.coverAllSlots(shards.stream().map(each -> each.layout().keys().slots()))) {
      throw BrokenLinkException.needsReseed(
          "the source's shards disagree on where the link begins");
    }
    return new SourcePosition(
        starts.stream().mapToLong(SourcePosition::timeMs).min().orElseThrow(), shards);
  }

  /// The newest batch that every shard has stored or applied.
  public LinkRecord.Inbound newestComplete() {
    return records.stream()
        .map(each -> each.inbound().newest())
        .min(Comparator.comparingLong(LinkRecord.Inbound::batch))
        .orElseThrow();
  }
}
