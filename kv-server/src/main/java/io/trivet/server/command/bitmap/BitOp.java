package io.trivet.server.command.bitmap;

import static io.trivet.server.command.Arguments.key;
import static io.trivet.server.command.Arguments.keys;
import static io.trivet.server.command.Arguments.oneOf;
import static io.trivet.server.command.CommandFlag.DENY_OOM;
import static io.trivet.server.command.CommandFlag.WRITE;
import static io.trivet.server.command.CommandGroup.BITMAP;
import static io.trivet.server.command.KeyFlag.ACCESS;
import static io.trivet.server.command.KeyFlag.OW;
import static io.trivet.server.command.KeyFlag.RO;
import static io.trivet.server.command.KeyFlag.UPDATE;
import static io.trivet.server.command.ShardStrategy.Plain.BORROW;

import io.trivet.server.command.Call;
import io.trivet.server.command.ChunkedCommand;
import io.trivet.server.command.ChunkedHandler;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.KeyArg;
import io.trivet.server.command.Repeated;
import io.trivet.server.command.RequiredChoice;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.storage.event.KeyEvent;
import io.trivet.storage.memory.Native;
import io.trivet.storage.merge.SourceCell;
import io.trivet.storage.txn.HeapStrings;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.ChunkCell;
import io.trivet.storage.value.ValueType;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;

/// BITOP: combines strings bit by bit and stores the result.
public final class BitOp {
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  /// Longer strings are not loaded above the memory limit.
  private static final int SMALL_STRING_BYTES = 1 << 20;

  private static final RequiredChoice<Operation> OPERATION =
      oneOf("operation", Operation.class).required();
  private static final KeyArg TARGET = key("destkey", OW, UPDATE);
  private static final Repeated SOURCES = keys("key", RO, ACCESS);

  /// The declaration of BITOP.
  public static final CommandSpec SPEC =
      CommandSpec.named("BITOP")
          .since("2.6.0")
          .group(BITMAP)
          .summary("Combines strings bit by bit and stores the result at a key.")
          .complexity("O(N), N being the sum of the lengths")
          .history("8.2.0", "DIFF, DIFF1, ANDOR and ONE.")
          .flags(WRITE, DENY_OOM)
          .arguments(OPERATION, TARGET, SOURCES)
          .acrossShards(BORROW)
          .handler(new ChunkedHandler(BitOp::execute, BitOp::chunked));

  private BitOp() {}

  /// DIFF, DIFF1 and ANDOR combine the OR of all later sources (`one`) with the first (`other`).
  private enum Operation {
    AND,
    OR,
    XOR,
    NOT,
    DIFF,
    DIFF1,
    ANDOR,
    ONE;

    long apply(long one, long other) {
      return switch (this) {
        case AND, ANDOR -> one & other;
        case OR -> one | other;
        case XOR -> one ^ other;
        case NOT -> ~one;
        case DIFF -> ~one & other;
        case DIFF1 -> one & ~other;
        case ONE -> throw new IllegalStateException("ONE cannot be computed pairwise");
      };
    }

    boolean singlesOutFirst() {
      return this == DIFF || this == DIFF1 || this == ANDOR;
    }
  }

  /// Replies with the length of the result, which is that of the longest string; an empty result
  /// deletes the key. Shorter strings count as padded with zeros.
  private static Reply execute(Call call, KeyspaceTxn txn) {
    Operation operation = call.get(OPERATION);
    List<Bytes> sources = sources(call, operation);
    int length = longest(sources, txn);
    txn.raiseMisses(false); // each source has been looked for
    requireRoom(length, sources, txn);
    byte[] result = HeapStrings.allocate(length);
    compute(operation, sources, result, txn);
    Bytes target = call.get(TARGET);
    if (result.length == 0) {
      txn.remove(target);
    } else {
      txn.putString(target, Bytes.of(result));
    }
    txn.raise(KeyEvent.SET, target);
    return Reply.integer(result.length);
  }

  private static List<Bytes> sources(Call call, Operation operation) {
    List<Bytes> sources = call.all(SOURCES);
    if (operation == Operation.NOT && sources.size() != 1) {
      throw new CommandError(ErrorText.BITOP_NOT_SOURCES);
    }
    if (operation.singlesOutFirst() && sources.size() < 2) {
      throw new CommandError(ErrorText.BITOP_TWO_SOURCES, operation);
    }
    return sources;
  }

  private static int longest(List<Bytes> keys, KeyspaceTxn txn) {
    int longest = 0;
    for (Bytes key : keys) {
      longest = Math.max(longest, txn.stringLength(key));
    }
    return longest;
  }

  /// Small sources may be loaded above the memory limit, and cannot be evicted until the command
  /// has run. If they account for the excess, waiting for room would never succeed.
  private static void requireRoom(int length, List<Bytes> sources, KeyspaceTxn txn) {
    long excessBytes = length < SMALL_STRING_BYTES ? txn.keyspace().excessBytes() : 0;
    if (excessBytes == 0
        || excessBytes > sources.stream().distinct().mapToLong(txn::stringLength).sum()) {
      txn.keyspace().requireRoom(length, false);
    }
  }

  private static void compute(
      Operation operation, List<Bytes> sources, byte[] result, KeyspaceTxn txn) {
    if (operation == Operation.ONE) {
      exactlyOne(sources, result, txn);
    } else if (operation.singlesOutFirst()) {
      fold(Operation.OR, sources.subList(1, sources.size()), result, txn);
      combine(operation, sources.getFirst(), result, txn);
    } else {
      fold(operation, sources, result, txn);
      if (operation == Operation.NOT) {
        invert(result);
      }
    }
  }

  private static void fold(
      Operation operation, List<Bytes> sources, byte[] result, KeyspaceTxn txn) {
    if (txn.findString(sources.getFirst())) {
      Native.copyOut(txn.valueAddress(), result, 0, txn.valueLength());
    }
    for (Bytes source : sources.subList(1, sources.size())) {
      combine(operation, source, result, txn);
    }
  }

  private static void combine(Operation operation, Bytes source, byte[] result, KeyspaceTxn txn) {
    boolean found = txn.findString(source);
    long address = found ? txn.valueAddress() : 0;
    int length = found ? txn.valueLength() : 0;
    int at = 0;
    for (; at + Long.BYTES <= length; at += Long.BYTES) {
      long word = Native.getLong(address + at);
      LONG.set(result, at, operation.apply((long) LONG.get(result, at), word));
    }
    for (; at < length; at++) {
      result[at] = (byte) operation.apply(result[at], Native.getByte(address + at));
    }
    if (operation.apply(-1, 0) == 0) { // the padding clears what is left
      Arrays.fill(result, length, result.length, (byte) 0);
    }
  }

  /// The bits that any source has, without those that a second source has too.
  private static void exactlyOne(List<Bytes> sources, byte[] result, KeyspaceTxn txn) {
    byte[] repeated = HeapStrings.allocate(result.length);
    for (Bytes source : sources) {
      if (txn.findString(source)) {
        count(txn.valueAddress(), txn.valueLength(), result, repeated);
      }
    }
    for (int i = 0; i < result.length; i++) {
      result[i] = (byte) (result[i] & ~repeated[i]);
    }
  }

  private static void count(long address, int length, byte[] seen, byte[] repeated) {
    int at = 0;
    for (; at + Long.BYTES <= length; at += Long.BYTES) {
      long word = Native.getLong(address + at);
      long before = (long) LONG.get(seen, at);
      LONG.set(repeated, at, (long) LONG.get(repeated, at) | (before & word));
      LONG.set(seen, at, before | word);
    }
    for (; at < length; at++) {
      byte bits = Native.getByte(address + at);
      repeated[at] = (byte) (repeated[at] | (seen[at] & bits));
      seen[at] = (byte) (seen[at] | bits);
    }
  }

  private static void invert(byte[] result) {
    for (int i = 0; i < result.length; i++) {
      result[i] = (byte) Operation.NOT.apply(result[i], 0);
    }
  }

  private static ChunkedCommand chunked(Call call) {
    Operation operation = call.get(OPERATION);
    List<Bytes> sources = sources(call, operation);
    return new ChunkedCommand.Combination(
        ValueType.STRING,
        sources,
        ChunkedCommand.Join.UNION,
        blocks -> combineBlocks(operation, blocks, sources.size()),
        null,
        new ChunkedCommand.Store(call, TARGET, KeyEvent.SET));
  }

  /// @param blocks of the sources that reach this far
  private static ChunkCell combineBlocks(
      Operation operation, List<SourceCell> blocks, int sourceCount) {
    int length = blocks.stream().mapToInt(each -> each.cell().payload().length()).max().orElse(0);
    byte[][] padded = new byte[sourceCount][];
    Arrays.fill(padded, new byte[ChunkCell.BLOCK_BYTES]);
    blocks.forEach(each ->
        padded[each.source()] =
            Arrays.copyOf(each.cell().payload().array(), ChunkCell.BLOCK_BYTES));
    byte[] result = new byte[ChunkCell.BLOCK_BYTES];
    for (int at = 0; at < length; at += Long.BYTES) {
      LONG.set(result, at, combineWords(operation, padded, at));
    }
    return new ChunkCell(
        blocks.getFirst().cell().key(), Bytes.EMPTY, Bytes.copyOf(result, 0, length), 0);
  }

  private static long combineWords(Operation operation, byte[][] sources, int at) {
    long first = (long) LONG.get(sources[0], at);
    long all = first;
    long odd = first;
    long later = 0;
    long repeated = 0;
    for (int i = 1; i < sources.length; i++) {
      long word = (long) LONG.get(sources[i], at);
      repeated |= (first | later) & word;
      later |= word;
      all &= word;
      odd ^= word;
    }
    return switch (operation) {
      case AND -> all;
      case XOR -> odd;
      case NOT -> ~first;
      case ONE -> odd & ~repeated;
      case OR, DIFF, DIFF1, ANDOR -> operation.apply(later, first);
    };
  }
}
