package io.trivet.server.failover;

import io.trivet.server.commit.CommitWatermark;
import io.trivet.storage.member.Storage;

/// The data of a member that keeps some.
///
/// @param storage open and started
/// @param watermark up to where answers may leave
/// @param gate whether they may at all; the watermark's permit
/// @param images for and from other copies
public record MemberData(
    Storage storage, CommitWatermark watermark, RoleGate gate, ImageStore images) {
  /// Of a member whose data is in a directory.
  public MemberData(Storage storage, CommitWatermark watermark, RoleGate gate) {
    this(storage, watermark, gate, new StoredImages(storage));
  }
}
