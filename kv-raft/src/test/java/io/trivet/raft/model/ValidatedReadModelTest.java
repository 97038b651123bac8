package io.trivet.raft.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// T15: a validated read sees all of a transaction or none of it.
///
/// Each shard has one bit. Transactions flip all bits in two phases, and each primary may be
/// deposed once. Its successor has its reservations (T7).
final class ValidatedReadModelTest {
  private static final int SHARDS = 3;
  private static final int TRANSACTIONS = 2;
  private static final int NONE = -1;

  enum Bug {
    NONE,
    IGNORES_RESERVATIONS,
    COMPARES_VALUES,
    VALIDATES_BEFORE_ALL_HAVE_READ,
    IGNORES_LEASE
  }

  @Test
  void noValidatedReadIsTorn() {
    Search.Result<String> result = new Search<>(new Model(Bug.NONE)).run();

    assertThat(result.counterExample()).isEmpty();
    assertThat(result.steps()).contains("finish", "depose", "validate");
  }

  @ParameterizedTest
  @EnumSource(names = "NONE", mode = EnumSource.Mode.EXCLUDE)
  void catchesAPlantedBug(Bug bug) {
    assertThat(new Search<>(new Model(bug)).run().counterExample()).endsWith("T15");
  }

  /// @param version the number of finished transactions
  /// @param stale the version on the deposed primary
  /// @param read the version of the first round
  private record Shard(int version, boolean isReserved, int stale, int read, boolean isValid) {
    Shard withKey(int newVersion, boolean nowReserved) {
      return new Shard(newVersion, nowReserved, stale, read, isValid);
    }

    Shard withRead(int seen, boolean nowValid) {
      return new Shard(version, isReserved, stale, seen, nowValid);
    }

    Shard deposed() {
      return new Shard(version, isReserved, version, read, isValid);
    }
  }

  private record State(int committed, List<Shard> shards) {
    State with(int index, Shard shard) {
      List<Shard> next = new ArrayList<>(shards);
      next.set(index, shard);
      return new State(committed, next);
    }
  }

  private record Model(Bug bug) implements StateSpace<State, String> {
    @Override
    public State initial() {
      return new State(0, Collections.nCopies(SHARDS, new Shard(0, false, NONE, NONE, false)));
    }

    @Override
    public void forEachNext(State state, Sink<State, String> out) {
      if (state.shards.stream()
          .allMatch(each -> each.isReserved && each.version == state.committed)) {
        out.add(new State(state.committed + 1, state.shards), "decide", 0);
      }
      for (int i = 0; i < SHARDS; i++) {
        Shard shard = state.shards.get(i);
        if (shard.version < state.committed) {
          out.add(state.with(i, shard.withKey(state.committed, false)), "finish", i);
        } else if (!shard.isReserved && shard.version < TRANSACTIONS) {
          out.add(state.with(i, shard.withKey(shard.version, true)), "reserve", i);
        }
        if (shard.stale == NONE) {
          out.add(state.with(i, shard.deposed()), "depose", i);
        } else if (bug == Bug.IGNORES_LEASE) {
          answer(state, i, shard.stale, out);
        }
        if (!shard.isReserved || bug == Bug.IGNORES_RESERVATIONS) {
          answer(state, i, shard.version, out);
        }
      }
    }

    private void answer(State state, int index, int version, Sink<State, String> out) {
      Shard shard = state.shards.get(index);
      boolean isSecondRound =
          bug == Bug.VALIDATES_BEFORE_ALL_HAVE_READ
              || state.shards.stream().allMatch(each -> each.read != NONE);
      boolean isSame =
          bug == Bug.COMPARES_VALUES ? version % 2 == shard.read % 2 : version == shard.read;
      if (shard.read == NONE) {
        out.add(state.with(index, shard.withRead(version, false)), "read", index);
      } else if (isSecondRound && isSame) {
        out.add(state.with(index, shard.withRead(shard.read, true)), "validate", index);
      }
    }

    @Override
    public long fingerprint(State state) {
      long digits = 1L + state.committed;
      for (Shard shard : state.shards) {
        digits = 64 * digits + 16L * shard.version + 4L * (shard.stale + 1) + shard.read + 1;
        digits = 4 * digits + (shard.isReserved ? 2 : 0) + (shard.isValid ? 1 : 0);
      }
      return Long.rotateLeft(digits * 0x9E3779B97F4A7C15L, 32);
    }

    @Override
    public @Nullable String brokenIn(State state) {
      return state.shards.stream().allMatch(Shard::isValid)
              && state.shards.stream().map(each -> each.read % 2).distinct().count() > 1
          ? "T15"
          : null;
    }

    @Override
    public String describe(State reached, String step, int actor) {
      return step + " " + actor + "  " + reached;
    }
  }
}
