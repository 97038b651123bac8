package io.trivet.raft.model;

import static io.trivet.raft.model.ValueModel.replaced;

import io.trivet.raft.model.ChangeSource.Effect;
import io.trivet.raft.model.ChangeSource.Frame;
import io.trivet.raft.model.ChangeSource.Kind;
import io.trivet.raft.model.ChangeSource.Position;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A reader that merges the WALs of a [ChangeSource] into one sequence of changes (ADR 0181).
///
/// It may take any shard's next frame whose dependency is met, which covers every clock skew.
record ChangeReaderModel(Bug bug, int requests, Interner<State> states)
    implements ValueModel<ChangeReaderModel.State> {

  /// Each removes one rule of the reader.
  enum Bug {
    NONE,
    DECISION_PASSES_PREPARE,
    FINISH_PASSES_DECISION,
    IGNORES_DEPENDENCY_ON_UNKNOWN_SHARD,
    READS_CHILD_BEFORE_SPLIT,
    NEVER_READS_CHILD,
    SKIPS_POPS,
    REPEATS_DRAFT_AT_FINISH,
    OMITS_LATER_BATCHES,
    MOVES_KEYS_IN_SHARD_ORDER
  }

  /// @param marks the number of delivered frames of each shard
  /// @param target the value of each key
  /// @param isMisapplied an effect has met another value than on the source
  record State(
      ChangeSource source, List<Integer> marks, List<Integer> target, boolean isMisapplied) {
    boolean isCaughtUp() {
      return IntStream.range(0, source.wals().size()).noneMatch(this::hasNext);
    }

    boolean hasNext(int shard) {
      return marks.get(shard) < source.wals().get(shard).size();
    }

    boolean knows(int shard) {
      return shard != ChangeSource.CHILD
          || source.wals().getFirst().subList(0, marks.getFirst()).stream()
              .anyMatch(frame -> frame.kind() == Kind.KEEP_SLOTS);
    }

    Frame frame(int shard, int index) {
      return source.wals().get(shard).get(index);
    }
  }

  @Override
  public State initial() {
    ChangeSource source = ChangeSource.initial(requests);
    return new State(source, List.of(0, 0, 0), source.values(), false);
  }

  /// The WALs only grow, so no behavior is lost if the source stops when the reader starts.
  @Override
  public void forEachNext(State state, Sink<State, String> out) {
    if (state.marks.stream().allMatch(mark -> mark == 0)) {
      state.source.forEachNext(
          (next, step) -> out.add(new State(next, state.marks, state.target, false), step, 0));
    }
    for (int shard = 0; shard < state.source.wals().size(); shard++) {
      if (state.hasNext(shard) && reads(state, shard)) {
        Frame frame = state.frame(shard, state.marks.get(shard));
        if (isReady(state, frame)) {
          out.add(deliver(state, shard, changeOf(state, frame)), "deliver", shard);
        }
      }
    }
  }

  private boolean reads(State state, int shard) {
    return bug == Bug.NEVER_READS_CHILD
        ? shard != ChangeSource.CHILD
        : state.knows(shard) || bug == Bug.READS_CHILD_BEFORE_SPLIT;
  }

  private boolean isReady(State state, Frame frame) {
    Position needed = frame.dependsOn();
    return needed == null
        || needed.index() < state.marks.get(needed.shard())
        || (bug == Bug.DECISION_PASSES_PREPARE && frame.kind() == Kind.DECISION)
        || (bug == Bug.FINISH_PASSES_DECISION && frame.kind() == Kind.FINISH)
        || (bug == Bug.IGNORES_DEPENDENCY_ON_UNKNOWN_SHARD && !state.knows(needed.shard()));
  }

  private List<Effect> changeOf(State state, Frame frame) {
    return switch (frame.kind()) {
      case PREPARE, KEEP_SLOTS -> List.of();
      case WRITE -> frame.effects();
      case DECISION -> transactionOf(state, frame);
      case FINISH -> {
        if (bug == Bug.REPEATS_DRAFT_AT_FINISH) {
          yield Stream.concat(frame.draft().stream(), frame.effects().stream()).toList();
        }
        yield bug == Bug.SKIPS_POPS ? List.of() : frame.effects();
      }
    };
  }

  private List<Effect> transactionOf(State state, Frame decision) {
    Position prepare = Objects.requireNonNull(decision.dependsOn());
    List<Effect> effects = new ArrayList<>(decision.effects());
    if (bug != Bug.OMITS_LATER_BATCHES) {
      effects.addAll(decision.draft());
    }
    effects.addAll(state.frame(prepare.shard(), prepare.index()).draft());
    if (bug != Bug.MOVES_KEYS_IN_SHARD_ORDER) {
      effects.sort(Comparator.comparing(effect -> effect.after() != ChangeSource.ABSENT));
    }
    return effects;
  }

  private static State deliver(State state, int shard, List<Effect> change) {
    List<Integer> target = state.target;
    boolean isMisapplied = false;
    for (Effect effect : change) {
      isMisapplied |= target.get(effect.key()) != effect.before();
      target = replaced(target, effect.key(), effect.after());
    }
    List<Integer> marks = replaced(state.marks, shard, state.marks.get(shard) + 1);
    return new State(state.source, marks, target, isMisapplied);
  }

  @Override
  public @Nullable String brokenIn(State state) {
    if (state.isMisapplied) {
      return "M3";
    }
    return state.isCaughtUp() && !state.target.equals(state.source.values()) ? "M4" : null;
  }

  @Override
  public List<Goal<State, String>> goals() {
    return List.of(new Goal<>("the reader catches up", State::isCaughtUp, Set.of("deliver")));
  }
}
