package io.trivet.server.failover;

import io.trivet.server.commit.CommitWatermark;
import io.trivet.server.crossshard.host.TransactionHost;
import io.trivet.storage.member.Storage;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The data of a member that keeps some.
///
/// @param storage open and started
/// @param watermark up to where answers may leave
/// @param gate whether they may at all; the watermark's permit
/// @param images for and from other copies
/// @param archivedSequence up to where the WAL is archived: 0 while that is unknown, or
///   [#NO_ARCHIVE]; must not block
/// @param clones for the shard's splits; null outside a cluster
/// @param transactions for those across shards; null outside a cluster
public record MemberData(
    Storage storage,
    CommitWatermark watermark,
    RoleGate gate,
    ImageStore images,
    LongSupplier archivedSequence,
    @Nullable CloneSource clones,
    @Nullable TransactionHost transactions) {
  /// The archived sequence of a member that does not archive its WAL.
  public static final long NO_ARCHIVE = -1;
}
