package io.trivet.server.session;

import io.netty.buffer.ByteBuf;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Where the replies that depend on data stand in an [Outbox]'s open buffer, so that each can be
/// replaced by an error if its commit never comes. All other bytes must stay: the client has to
/// learn that MULTI or SELECT took effect.
///
/// A run of adjacent replies is three numbers: its first byte, the byte behind it, and how many
/// replies it has. A pipeline of data commands is one run.
///
/// Threads: those of its outbox.
final class DataReplies {

  private static final int RUN = 3;

  private int[] runs = new int[RUN];
  private int size;
  private boolean isIrreplaceable;
  private boolean isNextIrreplaceable;

  /// A reply stands in `[from, to)`. No error can stand for one that the client did not want.
  void add(int from, int to) {
    if (from == to || isNextIrreplaceable) {
      isNextIrreplaceable = false;
      isIrreplaceable = true;
    } else if (size > 0 && runs[size - 2] == from) {
      runs[size - 2] = to;
      runs[size - 1]++;
    } else {
      if (size == runs.length) {
        runs = Arrays.copyOf(runs, 2 * size);
      }
      runs[size++] = from;
      runs[size++] = to;
      runs[size++] = 1;
    }
  }

  /// The buffer depends on data in a way that no error can express.
  void forbid() {
    isIrreplaceable = true;
  }

  /// The same for the buffer that gets the next reply.
  void forbidNext() {
    isNextIrreplaceable = true;
  }

  /// The runs so far; null if the buffer cannot be rewritten.
  int @Nullable [] runs() {
    return isIrreplaceable ? null : Arrays.copyOf(runs, size);
  }

  /// What is in the buffer is sealed or committed.
  void clear() {
    size = 0;
    isIrreplaceable = false;
  }

  /// The runs of two buffers, of which the second is appended at `offset`.
  static int @Nullable [] joined(int @Nullable [] first, int @Nullable [] second, int offset) {
    if (first == null || second == null) {
      return null;
    }
    int[] all = Arrays.copyOf(first, first.length + second.length);
    for (int i = 0; i < second.length; i++) {
      all[first.length + i] = second[i] + (i % RUN == RUN - 1 ? 0 : offset);
    }
    return all;
  }

  /// How many replies these runs have.
  static long count(int[] runs) {
    long count = 0;
    for (int i = 0; i < runs.length; i += RUN) {
      count += runs[i + 2];
    }
    return count;
  }

  /// Copies a buffer, with `error` in the place of each reply in its runs.
  static void replace(ByteBuf from, int[] runs, byte[] error, ByteBuf to) {
    int copied = 0;
    for (int i = 0; i < runs.length; i += RUN) {
      to.writeBytes(from, copied, runs[i] - copied);
      for (int reply = 0; reply < runs[i + 2]; reply++) {
        to.writeBytes(error);
      }
      copied = runs[i + 1];
    }
    to.writeBytes(from, copied, from.writerIndex() - copied);
  }
}
