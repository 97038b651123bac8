package io.trivet.raft.jraft;

import io.trivet.raft.GroupConfig;
import io.trivet.raft.GroupConfigCodec;
import io.trivet.raft.MalformedConfigException;
import io.trivet.raft.Outcome;
import io.trivet.raft.ProposalCodec;
import io.trivet.raft.Roster;
import io.trivet.raft.RosterEntry;
import io.trivet.raft.group.GroupConfigMachine;
import io.trivet.raft.group.RebuildRule;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The quorum of a shard's group decides on its configuration. Persistent: never change, never
/// reuse.
///
/// A proposal is what `ProposalCodec` writes, a snapshot what `GroupConfigCodec` writes.
record ConfigDecider() implements Decider<GroupConfig, Outcome> {

  private static final int FILE_KIND = 3;

  @Override
  public GroupConfig first() {
    return GroupConfig.NONE;
  }

  @Override
  public long version(GroupConfig config) {
    return config.at().version();
  }

  @Override
  public Outcome decide(GroupConfig config, byte[] proposal) throws MalformedConfigException {
    return GroupConfigMachine.apply(config, ProposalCodec.decode(proposal));
  }

  @Override
  public @Nullable GroupConfig made(Outcome outcome) {
    return outcome instanceof Outcome.Committed(GroupConfig config) ? config : null;
  }

  @Override
  public Outcome unknown() {
    return new Outcome.Unknown();
  }

  @Override
  public GroupConfig rebuilt(GroupConfig last) {
    return RebuildRule.rebuilt(last);
  }

  @Override
  public @Nullable TargetMembers target(GroupConfig config) {
    Roster roster = config.roster();
    return roster == null
        ? null
        : new TargetMembers(
            roster.version(), new MemberSet(members(roster, true), members(roster, false)));
  }

  private static List<PeerAddress> members(Roster roster, boolean hasVote) {
    return roster.entries().stream()
        .filter(entry -> entry.hasVote() == hasVote)
        .map(entry -> PeerAddress.of(entry.peer(), entry.hasCopy()))
        .toList();
  }

  @Override
  public long enlistedVersion(GroupConfig config, PeerAddress member) {
    Roster roster = config.roster();
    return roster == null
        ? 0
        : roster.entries().stream()
            .filter(entry -> entry.peer().equals(member.node()))
            .mapToLong(RosterEntry::enlistedVersion)
            .findAny()
            .orElse(0);
  }

  @Override
  public int fileKind() {
    return FILE_KIND;
  }

  @Override
  public byte[] encode(GroupConfig config) {
    return GroupConfigCodec.encode(config);
  }

  @Override
  public GroupConfig decode(byte[] bytes) throws MalformedConfigException {
    return GroupConfigCodec.decode(bytes);
  }
}
