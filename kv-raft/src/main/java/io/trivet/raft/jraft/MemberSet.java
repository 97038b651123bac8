package io.trivet.raft.jraft;

import com.alipay.sofa.jraft.conf.Configuration;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The voters and the learners of a Raft group. Immutable.
///
/// Members are compared by address and generation, never by priority: the library ignores it too,
/// so a change of priority alone is no change of the membership.
record MemberSet(List<PeerAddress> voters, List<PeerAddress> learners) {
  static final MemberSet EMPTY = new MemberSet(List.of(), List.of());

  MemberSet {
    voters = List.copyOf(voters);
    learners = List.copyOf(learners);
  }

  /// The members of the library's configuration.
  static MemberSet of(Configuration configuration) {
    return new MemberSet(
        PeerAddress.of(configuration.listPeers()), PeerAddress.of(configuration.listLearners()));
  }

  /// The same members as the library's configuration.
  Configuration configuration() {
    return new Configuration(
        voters.stream().map(PeerAddress::peerId).toList(),
        learners.stream().map(PeerAddress::peerId).toList());
  }

  /// The voters, then the learners.
  List<PeerAddress> all() {
    return Stream.concat(voters.stream(), learners.stream()).toList();
  }

  /// Whether this generation of a member votes.
  boolean isVoter(PeerAddress member) {
    return voters.stream().anyMatch(member::isSame);
  }

  /// Whether this generation of a member is a voter or a learner.
  boolean contains(PeerAddress member) {
    return all().stream().anyMatch(member::isSame);
  }

  /// Whether any generation votes at the member's address.
  boolean hasVoterAt(PeerAddress member) {
    return voters.stream().anyMatch(member::isAt);
  }

  /// The voter or learner at the member's address, of any generation; null if there is none.
  @Nullable PeerAddress at(PeerAddress member) {
    return all().stream().filter(member::isAt).findFirst().orElse(null);
  }

  /// Whether both have their voters at the same addresses.
  boolean hasVotersOf(MemberSet other) {
    return voters.size() == other.voters.size() && other.voters.stream().allMatch(this::hasVoterAt);
  }

  /// These members without whoever is at that address.
  MemberSet without(PeerAddress member) {
    return new MemberSet(
        voters.stream().filter(each -> !each.isAt(member)).toList(),
        learners.stream().filter(each -> !each.isAt(member)).toList());
  }

  /// These members with a voter in the place of whoever is at its address.
  MemberSet withVoter(PeerAddress member) {
    MemberSet rest = without(member);
    return new MemberSet(
        Stream.concat(rest.voters.stream(), Stream.of(member)).toList(), rest.learners);
  }

  /// These members with a learner in the place of whoever is at its address.
  MemberSet withLearner(PeerAddress member) {
    MemberSet rest = without(member);
    return new MemberSet(
        rest.voters, Stream.concat(rest.learners.stream(), Stream.of(member)).toList());
  }

  /// These members, each with the priority that `wanted` has for its address.
  MemberSet withPrioritiesOf(MemberSet wanted) {
    UnaryOperator<PeerAddress> updated =
        each -> Objects.requireNonNullElse(wanted.at(each), each).withGeneration(each.generation());
    return new MemberSet(
        voters.stream().map(updated).toList(), learners.stream().map(updated).toList());
  }
}
