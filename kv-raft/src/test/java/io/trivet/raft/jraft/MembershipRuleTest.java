package io.trivet.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.jraft.MembershipRule.AddLearner;
import io.trivet.raft.jraft.MembershipRule.Done;
import io.trivet.raft.jraft.MembershipRule.Promote;
import io.trivet.raft.jraft.MembershipRule.Remove;
import io.trivet.raft.jraft.MembershipRule.Report;
import io.trivet.raft.jraft.MembershipRule.Step;
import io.trivet.raft.jraft.MembershipRule.TransferLeadership;
import io.trivet.raft.jraft.MembershipRule.Wait;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// A member is a letter; a set is "VOTERS/LEARNERS". In reports a capital letter has caught up.
final class MembershipRuleTest {

  @Test
  void aNewMemberBecomesALearnerUnderTheGenerationThatItReports() {
    assertThat(next("abc/d", "abc/", "ABC")).isEqualTo(new Wait());
    PeerAddress seventh = member('d').withGeneration(7);
    List<Report> reports = List.of(new Report(seventh, false));
    for (String actual : List.of("abc/", "abc/d")) {
      assertThat(MembershipRule.next(set("abcd/"), set(actual), member('a'), reports, true))
          .isEqualTo(new AddLearner(seventh));
    }
  }

  @Test
  void aLearnerGetsItsVoteOnlyWhenItIsWantedAndHasCaughtUp() {
    assertThat(next("abc/d", "abc/d", "ABCD")).isEqualTo(new Done());
    assertThat(next("abcd/", "abc/d", "ABCd")).isEqualTo(new Wait());
    assertThat(next("abcd/", "abc/d", "ABCD")).isEqualTo(new Promote(member('d')));
  }

  @Test
  void aVoteIsAddedBeforeOneIsRemoved() {
    assertThat(next("abd/", "abc/", "ABC")).isEqualTo(new Wait());
    assertThat(next("abd/", "abc/d", "ABCD")).isEqualTo(new Promote(member('d')));
    assertThat(next("abd/", "abcd/", "ABD")).isEqualTo(new Remove(member('c')));
  }

  @Test
  void aRemovalWaitsForTheVotersThatStayAndNeverForfeitsTheMajority() {
    assertThat(next("abd/", "abcd/", "AbCD")).isEqualTo(new Wait());
    assertThat(impatient("abd/", "abcd/", "ACD")).isEqualTo(new Remove(member('c')));
    assertThat(impatient("abd/", "abcd/", "AC")).isEqualTo(new Wait());
  }

  @Test
  void aSilentVoterGoesFirstAndTheLeaderHandsOverInsteadOfRemovingItself() {
    assertThat(next("def/", "abcdef/", "ABDEF")).isEqualTo(new Remove(member('c')));
    assertThat(next("def/", "abdef/", "ABDEF")).isEqualTo(new Remove(member('b')));
    assertThat(impatient("def/", "adef/", "AEF")).isEqualTo(new TransferLeadership(member('e')));
  }

  @Test
  void anotherGenerationOfAVoterIsLeftToItsReplacement() {
    List<Report> reports = List.of(new Report(member('c').withGeneration(7), true));
    assertThat(MembershipRule.next(set("abc/"), set("abc/"), member('a'), reports, true))
        .isEqualTo(new Done());
  }

  /// The library would report such a change as done without making it.
  @Test
  void aPriorityAloneIsNoChangeButTravelsWithTheNextOne() {
    PeerAddress copy = new PeerAddress("c", 1, 0, PeerAddress.DATA_PRIORITY);
    MemberSet wanted = set("ab/").withVoter(copy);

    assertThat(wanted.configuration()).isEqualTo(set("abc/").configuration());
    assertThat(MembershipRule.next(wanted, set("abc/"), member('a'), reports("ABC"), true))
        .isEqualTo(new Done());
    assertThat(set("abc/d").withPrioritiesOf(wanted).voters()).contains(copy);
  }

  /// E3, from any membership to any other, with the wanted members changing on the way.
  @Test
  void anyTargetIsReachedOneVoteAtATime() {
    for (int seed = 0; seed < 300; seed++) {
      Random random = new Random(seed);
      MemberSet actual = anySet(random);
      MemberSet wanted = anySet(random);
      PeerAddress leader = actual.voters().getFirst();
      Step step;
      int steps = 0;
      while (!((step = MembershipRule.next(wanted, actual, leader, reports("ABCDEFGH"), true))
          instanceof Done)) {
        MemberSet before = actual;
        switch (step) {
          case AddLearner(PeerAddress member) -> actual = actual.withLearner(member);
          case Promote(PeerAddress member) -> actual = actual.withVoter(member);
          case Remove(PeerAddress member) -> actual = actual.without(member);
          case TransferLeadership(PeerAddress to) -> leader = to;
          case Wait _, Done _ ->
              throw new AssertionError("seed " + seed + " is stuck at " + actual);
        }
        long kept = actual.voters().stream().filter(before::isVoter).count();
        assertThat(actual.voters().size() + before.voters().size() - 2 * kept).isLessThan(2);
        assertThat(actual.voters()).as("seed %d", seed).contains(leader).hasSizeBetween(3, 6);
        assertThat(++steps).as("seed %d", seed).isLessThan(60);
        wanted = steps < 10 && random.nextInt(4) == 0 ? anySet(random) : wanted;
      }
      assertThat(actual.voters()).containsExactlyInAnyOrderElementsOf(wanted.voters());
      assertThat(actual.learners()).containsExactlyInAnyOrderElementsOf(wanted.learners());
    }
  }

  private static MemberSet anySet(Random random) {
    List<PeerAddress> all = new ArrayList<>(members("abcdefgh"));
    Collections.shuffle(all, random);
    int voters = random.nextInt(3, 6);
    return new MemberSet(all.subList(0, voters), all.subList(voters, voters + random.nextInt(2)));
  }

  private static Step next(String wanted, String actual, String reports) {
    return MembershipRule.next(set(wanted), set(actual), member('a'), reports(reports), true);
  }

  private static Step impatient(String wanted, String actual, String reports) {
    return MembershipRule.next(set(wanted), set(actual), member('a'), reports(reports), false);
  }

  private static List<Report> reports(String letters) {
    return letters.chars().mapToObj(c -> new Report(member(c), Character.isUpperCase(c))).toList();
  }

  private static MemberSet set(String text) {
    String[] parts = text.split("/", -1);
    return new MemberSet(members(parts[0]), members(parts[1]));
  }

  private static List<PeerAddress> members(String letters) {
    return letters.chars().mapToObj(MembershipRuleTest::member).toList();
  }

  private static PeerAddress member(int letter) {
    return new PeerAddress(Character.toString(Character.toLowerCase(letter)), 1, 0, 1);
  }
}
