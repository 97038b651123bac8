package io.trivet.raft.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.group.LogEndTally;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// I22: a read that a [LogEndTally] confirms has seen every entry committed before it began.
///
/// The model assumes Raft's safety. Members store entries in any order, lose uncommitted ones, and
/// one may lose its disk, while member 3 replaces member 2. Member 0 reads once.
final class LogEndModelTest {
  private static final int MEMBERS = 4;
  private static final int OLD = 0b0111;
  private static final int NEW = 0b1011;

  /// By log index, the sets of voters that must each have a majority.
  private static final List<List<Integer>> VOTERS =
      List.of(List.of(OLD), List.of(OLD), List.of(OLD, NEW), List.of(NEW), List.of(NEW));

  enum Bug {
    NONE,
    REPORTS_APPLIED_INDEX,
    IGNORES_GENERATION,
    COUNTS_NON_VOTERS,
    READS_WHILE_JOINT,
    NEEDS_NO_MAJORITY
  }

  @Test
  void confirmsNoStaleState() {
    Search.Result<String> result = new Search<>(new Model(Bug.NONE)).run();

    assertThat(result.counterExample()).isEmpty();
    assertThat(result.steps()).contains("confirm", "truncate", "lose disk");
  }

  @ParameterizedTest
  @EnumSource(names = "NONE", mode = EnumSource.Mode.EXCLUDE)
  void catchesAPlantedBug(Bug bug) {
    assertThat(new Search<>(new Model(bug)).run().counterExample()).endsWith("I22");
  }

  /// @param answered a bit for each member that has answered
  private record Read(boolean isStale, LogEndTally tally, int answered) {}

  /// @param wiped the member that runs as a new generation; 0 if none does
  private record State(List<Integer> ends, int committed, int wiped, @Nullable Read read) {
    State withEnd(int member, int end, int nowWiped) {
      List<Integer> next = new ArrayList<>(ends);
      next.set(member, end);
      return new State(next, committed, nowWiped, read);
    }

    State with(Read next) {
      return new State(ends, committed, wiped, next);
    }

    boolean isWiped(int member) {
      return member != 0 && member == wiped;
    }

    boolean isStoredByMajority(int index, int voters) {
      int stored = 0;
      for (int member = 0; member < MEMBERS; member++) {
        stored |= ends.get(member) >= index ? 1 << member : 0;
      }
      return 2 * Integer.bitCount(stored & voters) > Integer.bitCount(voters);
    }
  }

  private record Model(Bug bug) implements StateSpace<State, String> {
    @Override
    public State initial() {
      return new State(List.of(0, 0, 0, 0), 0, 0, null);
    }

    @Override
    public void forEachNext(State state, Sink<State, String> out) {
      int next = state.committed + 1;
      if (next < VOTERS.size()
          && VOTERS.get(next).stream().allMatch(voters -> state.isStoredByMajority(next, voters))) {
        out.add(new State(state.ends, next, state.wiped, state.read), "commit", 0);
      }
      for (int member = 0; member < MEMBERS; member++) {
        changeLog(state, member, out);
        if (state.read != null) {
          answer(state, state.read, member, out);
        }
      }
      if (state.read == null) {
        begin(state, out);
      }
    }

    private static void changeLog(State state, int member, Sink<State, String> out) {
      int end = state.ends.get(member);
      if (end <= state.committed && end + 1 < VOTERS.size() && !state.isWiped(member)) {
        out.add(state.withEnd(member, end + 1, state.wiped), "append", member);
      }
      if (end > state.committed) {
        out.add(state.withEnd(member, end - 1, state.wiped), "truncate", member);
      }
      if (state.wiped == 0 && member != 0) {
        out.add(state.withEnd(member, 0, member), "lose disk", member);
      }
    }

    private void begin(State state, Sink<State, String> out) {
      for (int applied = 0; applied <= Math.min(state.committed, state.ends.get(0)); applied++) {
        if (VOTERS.get(applied).size() == 1 || bug == Bug.READS_WHILE_JOINT) {
          LogEndTally tally = LogEndTally.of(applied, bug == Bug.NEEDS_NO_MAJORITY ? 1 : 3);
          out.add(state.with(new Read(applied < state.committed, tally, 0)), "begin", 0);
        }
      }
    }

    private void answer(State state, Read read, int member, Sink<State, String> out) {
      int voters = VOTERS.get((int) read.tally.appliedIndex()).getFirst();
      int unanswered = (bug == Bug.COUNTS_NON_VOTERS ? OLD | NEW : voters) & ~read.answered;
      if (read.tally.isConfirmed() || (unanswered & (1 << member)) == 0) {
        return;
      }
      long end = state.ends.get(member) - (bug == Bug.REPORTS_APPLIED_INDEX ? 1L : 0L);
      boolean isUnknown = state.isWiped(member) && bug != Bug.IGNORES_GENERATION;
      LogEndTally tally = read.tally.with(isUnknown ? LogEndTally.UNKNOWN : end);
      Read next = new Read(read.isStale, tally, read.answered | (1 << member));
      out.add(state.with(next), tally.isConfirmed() ? "confirm" : "answer", member);
    }

    @Override
    public long fingerprint(State state) {
      long digits = 1;
      for (int end : state.ends) {
        digits = 16 * digits + end;
      }
      digits = 256 * digits + 16L * state.committed + state.wiped;
      Read read = state.read;
      if (read != null) {
        digits = 256 * digits + 16L * read.answered + (read.isStale ? 1 : 0);
        digits = 256 * digits + 16 * read.tally.appliedIndex() + read.tally.missing();
      }
      return Long.rotateLeft(digits * 0x9E3779B97F4A7C15L, 32);
    }

    @Override
    public @Nullable String brokenIn(State state) {
      return state.read != null && state.read.isStale && state.read.tally.isConfirmed()
          ? "I22"
          : null;
    }

    @Override
    public String describe(State reached, String step, int actor) {
      return step + " " + actor + "  " + reached;
    }
  }
}
