package io.trivet.raft.jraft;

import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/// The Raft leader's next step towards the wanted members. Pure (ADR 0060).
///
/// A step adds or removes one vote at most (E3). A new member first becomes a learner, and gets its
/// vote once it has caught up. Votes are removed only while there are more than wanted, so a move
/// adds before it removes, and the leader never removes itself.
final class MembershipRule {
  private MembershipRule() {}

  /// What a member has recently answered.
  ///
  /// @param member under the generation that it runs with
  /// @param isCaughtUp whether it has stored and applied the newest membership and roster
  record Report(PeerAddress member, boolean isCaughtUp) {}

  /// What the leader does next.
  sealed interface Step {}

  /// The membership is as wanted.
  record Done() implements Step {}

  /// Nothing can be done until a member answers or catches up.
  record Wait() implements Step {}

  /// Adds a learner, in the place of any older generation at its address.
  record AddLearner(PeerAddress member) implements Step {}

  /// Gives a learner a vote.
  record Promote(PeerAddress member) implements Step {}

  /// Removes a learner or a voter.
  record Remove(PeerAddress member) implements Step {}

  /// Lets another voter lead, so that it can remove this one.
  record TransferLeadership(PeerAddress to) implements Step {}

  /// The next step.
  ///
  /// @param actual the committed membership, with no change in flight
  /// @param reports of the members that answer, the leader among them
  /// @param waitsForAll whether a vote stays until every remaining wanted voter has caught up;
  ///   otherwise a majority of the remaining voters is enough
  static Step next(
      MemberSet wanted,
      MemberSet actual,
      PeerAddress leader,
      List<Report> reports,
      boolean waitsForAll) {
    Predicate<PeerAddress> isCaughtUp =
        member -> reports.stream().anyMatch(it -> it.isCaughtUp() && it.member().isSame(member));
    for (PeerAddress learner : actual.learners()) {
      if (wanted.at(learner) == null) {
        return new Remove(learner);
      }
    }
    if (actual.voters().size() > wanted.voters().size()) {
      Step removal = removal(wanted, actual, leader, isCaughtUp, waitsForAll);
      if (!(removal instanceof Wait)) {
        return removal;
      }
    }
    for (PeerAddress learner : actual.learners()) {
      if (wanted.hasVoterAt(learner) && isCaughtUp.test(learner)) {
        return new Promote(learner);
      }
    }
    for (Report report : reports) {
      PeerAddress member = report.member();
      // Another generation of a voter replaces it in one step, when it asks (MemberDoor).
      if (wanted.at(member) != null && !actual.hasVoterAt(member) && !actual.contains(member)) {
        return new AddLearner(member);
      }
    }
    boolean isDone = actual.hasVotersOf(wanted) && actual.all().size() == wanted.all().size();
    return isDone ? new Done() : new Wait();
  }

  /// Removes a voter that lags or is silent before one that works, and the leader last.
  private static Step removal(
      MemberSet wanted,
      MemberSet actual,
      PeerAddress leader,
      Predicate<PeerAddress> isCaughtUp,
      boolean waitsForAll) {
    PeerAddress leaving =
        actual.voters().stream()
            .filter(voter -> !wanted.hasVoterAt(voter))
            .min(Comparator.comparing(isCaughtUp::test).thenComparing(leader::isAt))
            .orElseThrow();
    List<PeerAddress> remaining = actual.without(leaving).withPrioritiesOf(wanted).voters();
    List<PeerAddress> staying = remaining.stream().filter(wanted::hasVoterAt).toList();
    if (2 * remaining.stream().filter(isCaughtUp).count() <= remaining.size()
        || (waitsForAll && !staying.stream().allMatch(isCaughtUp))) {
      return new Wait();
    }
    if (!leaving.isAt(leader)) {
      return new Remove(leaving);
    }
    return new TransferLeadership(
        staying.stream()
            .filter(isCaughtUp)
            .max(Comparator.comparingInt(PeerAddress::priority))
            .orElseThrow());
  }
}
