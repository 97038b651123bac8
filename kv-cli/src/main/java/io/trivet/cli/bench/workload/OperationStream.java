package io.trivet.cli.bench.workload;

import io.trivet.cli.bench.workload.CommandTemplate.Hole;
import io.trivet.cli.bench.workload.Step.Trigger;
import java.util.Arrays;
import java.util.SplittableRandom;

/// The operations of one connection, without end: each call of [#write] encodes the next.
///
/// Threads: one.
public final class OperationStream {
  private static final int INITIAL_MISSES = 16;

  private final CommandMix mix;
  private final KeySequence keys;
  private final ValuePool values;
  private final SplittableRandom random;
  private final int keyDigits;
  private int command;
  private long key;

  /// Whether the next command is the one after `command`.
  private boolean isContinued;

  /// The commands that misses have triggered, with their keys. Nothing is drawn while any wait, so
  /// they stay about as few as the operations of a batch.
  private int[] missCommands = new int[INITIAL_MISSES];

  private long[] missKeys = new long[INITIAL_MISSES];
  private int misses;

  OperationStream(
      CommandMix mix,
      KeyLayout layout,
      KeySequence keys,
      ValuePool values,
      SplittableRandom random) {
    this.mix = mix;
    this.keys = keys;
    this.values = values;
    this.random = random;
    this.keyDigits = layout.digits();
  }

  /// Writes the next operation from `at` on, which must have room for [Workload#maxOperationBytes],
  /// and returns where it ends.
  public int write(byte[] target, int at) {
    boolean isDrawn = advance();
    CommandTemplate template = mix.template(command);
    int end = template.write(target, at);
    for (Hole hole : template.holes()) {
      fill(hole, target, at + hole.from(), isDrawn);
    }
    return end;
  }

  /// The number of the command that was written last.
  public int command() {
    return command;
  }

  /// The number of the key that was written last.
  public long key() {
    return key;
  }

  /// The replies that a command may get.
  public ReplyShape expectedReply(int sentCommand) {
    return mix.reply(sentCommand);
  }

  /// Notes that an operation has got a null reply, which may trigger another.
  public void noteMiss(int sentCommand, long sentKey) {
    if (!mix.isFollowedBy(sentCommand, Trigger.MISS)) {
      return;
    }
    if (misses == missKeys.length) {
      missCommands = Arrays.copyOf(missCommands, 2 * misses);
      missKeys = Arrays.copyOf(missKeys, 2 * misses);
    }
    missCommands[misses] = sentCommand + 1;
    missKeys[misses] = sentKey;
    misses++;
  }

  /// Chooses the next command, and returns whether it was drawn.
  private boolean advance() {
    boolean isDrawn = !isContinued && misses == 0;
    if (isDrawn) {
      command = mix.next(random);
    } else if (isContinued) {
      command++;
    } else {
      misses--;
      command = missCommands[misses];
      key = missKeys[misses];
    }
    isContinued = mix.isFollowedBy(command, Trigger.THEN);
    return isDrawn;
  }

  private void fill(Hole hole, byte[] target, int from, boolean drawsKeys) {
    int end = from + hole.length();
    switch (hole.kind()) {
      case KEY -> {
        key = drawsKeys ? keys.next() : key;
        KeyLayout.writeDigits(target, end, keyDigits, key);
      }
      case VALUE -> values.write(target, from, hole.length(), random);
      case NUMBER ->
          KeyLayout.writeDigits(
              target, end, hole.length(), hole.least() + random.nextLong(hole.choices()));
    }
  }
}
