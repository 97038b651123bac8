package io.trivet.server.command.set;

import io.trivet.server.command.ChunkedCommand;
import io.trivet.server.reply.ReplySize;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.BytesVisitor;
import io.trivet.storage.value.SetValue;
import io.trivet.storage.value.ValueType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What the members of several sets combine to. A missing set is an empty one.
enum SetOperation {
  UNION {
    @Override
    void forEach(List<@Nullable SetValue> sets, BytesVisitor visitor) {
      for (SetValue set : sets) {
        if (set != null) {
          set.forEach(visitor);
        }
      }
    }
  },

  INTERSECTION {
    @Override
    void forEach(List<@Nullable SetValue> sets, BytesVisitor visitor) {
      forEachCommon(sets, Integer.MAX_VALUE, visitor);
    }
  },

  DIFFERENCE {
    @Override
    void forEach(List<@Nullable SetValue> sets, BytesVisitor visitor) {
      SetValue first = sets.getFirst();
      if (first == null) {
        return;
      }
      List<@Nullable SetValue> others = sets.subList(1, sets.size());
      first.forEach((array, from, to) -> {
        if (!isInAny(others, array, from, to)) {
          visitor.visit(array, from, to);
        }
      });
    }
  };

  /// A walk with a limit looks at it again after so many members.
  private static final int STEP_MEMBERS = 1024;

  /// Shows the members of the result; those of a union once for each set that has them. There is at
  /// least one set.
  abstract void forEach(List<@Nullable SetValue> sets, BytesVisitor visitor);

  /// The same operation in chunks.
  ChunkedCommand chunked(List<Bytes> keys, ChunkedCommand.Output output) {
    ChunkedCommand.Join join =
        switch (this) {
          case UNION -> ChunkedCommand.Join.UNION;
          case INTERSECTION -> ChunkedCommand.Join.INTERSECTION;
          case DIFFERENCE -> ChunkedCommand.Join.DIFFERENCE;
        };
    return new ChunkedCommand.Combination(
        ValueType.SET, keys, join, cells -> cells.getFirst().cell(), null, output);
  }

  /// The members of the result, each once, for an answer.
  ///
  /// @throws io.trivet.server.reply.CommandError if they take too much
  Collection<Bytes> of(List<@Nullable SetValue> sets) {
    boolean mayRepeat = this == UNION;
    Collection<Bytes> members = mayRepeat ? new HashSet<>() : new ArrayList<>();
    forEach(sets, new ReplySize(mayRepeat ? 2 : 1).into(members));
    return members;
  }

  /// Shows up to `limit` members that all sets have. The smallest set is walked through and the
  /// others are asked, the smaller ones first.
  static void forEachCommon(List<@Nullable SetValue> sets, int limit, BytesVisitor visitor) {
    List<SetValue> bySize = new ArrayList<>();
    for (SetValue set : sets) {
      if (set == null) {
        return;
      }
      bySize.add(set);
    }
    bySize.sort(Comparator.comparingInt(SetValue::size));
    List<SetValue> others = bySize.subList(1, bySize.size());
    int[] left = {limit};
    BytesVisitor common =
        (array, from, to) -> {
          if (left[0] > 0 && isInAll(others, array, from, to)) {
            left[0]--;
            visitor.visit(array, from, to);
          }
        };
    long cursor = 0;
    do {
      cursor = bySize.getFirst().scan(cursor, STEP_MEMBERS, common);
    } while (cursor != 0 && left[0] > 0);
  }

  private static boolean isInAll(List<SetValue> sets, byte[] array, int from, int to) {
    for (SetValue set : sets) {
      if (!set.contains(array, from, to)) {
        return false;
      }
    }
    return true;
  }

  private static boolean isInAny(List<@Nullable SetValue> sets, byte[] array, int from, int to) {
    for (SetValue set : sets) {
      if (set != null && set.contains(array, from, to)) {
        return true;
      }
    }
    return false;
  }
}
