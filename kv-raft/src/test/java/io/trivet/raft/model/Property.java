package io.trivet.raft.model;

/// What [ShardModel] checks, each described by its violation.
///
/// The model has no Raft logs, leaders or reads, so it cannot express E4, nor the part of E8 about
/// bootstrapping a Raft group and tombstones. It has no commands or backups, so it cannot express
/// E11.
enum Property {
  NO_LOSS("a serving primary or an eligible copy lacks an acknowledged write"),
  ONE_OWNER("two primaries serve one slot"),
  /// Checked for every state: the automatic steps alone can still fulfil the map's intent.
  CONVERGENCE("the shard cannot reach the map's intent without leftovers"),
  E1("some slot cannot be served again without the map's quorum"),
  E2("the shard follows an older map, or has a move and a split open"),
  E3("the roster and Raft's membership differ by more than one vote"),
  E5("an in-sync member is not the copy that the roster names"),
  E6("a copy is dropped before enough others are in sync and fsynced"),
  E7("a copy or a clone is deleted while the shard counts on it"),
  E8("a child is bootstrapped without a committed split"),
  E9("a primary serves slots that its shard has given away"),
  E10("a split is committed without all data fsynced, or a clone has frames from after it"),
  E12("a member stops voting while Raft counts its vote"),
  E13("the policy changes, or a resume passes over a more complete copy");

  private final String violation;

  Property(String violation) {
    this.violation = violation;
  }

  /// The last line of a counterexample.
  String message() {
    return name() + ": " + violation;
  }
}
