package io.trivet.server.crossshard.protocol;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;

/// What a simulated request does in each attempt.
///
/// @param declared the operations whose keys are known in advance
/// @param rounds each gets the attempt's completed operations and its ranges, and returns the next
/// @param isScript whether it pauses between rounds, and does not know which is the last
/// @param commits false to roll back at the end
record SimProgram(
    List<SimOperation> declared,
    List<Watch> watches,
    List<BiFunction<List<SimOperation>, ShardRanges, List<SimOperation>>> rounds,
    boolean isScript,
    boolean commits) {

  /// Independent operations, like MSET or EXEC.
  static SimProgram batch(List<SimOperation> operations) {
    return new SimProgram(operations, List.of(), List.of((_, _) -> operations), false, true);
  }

  static SimProgram batch(SimOperation... operations) {
    return batch(List.of(operations));
  }

  /// One operation per round, of which the first so many are declared.
  static SimProgram script(List<SimOperation> operations, int declared) {
    List<BiFunction<List<SimOperation>, ShardRanges, List<SimOperation>>> rounds =
        new ArrayList<>();
    operations.forEach(operation -> rounds.add((_, _) -> List.of(operation)));
    return new SimProgram(operations.subList(0, declared), List.of(), rounds, true, true);
  }

  /// Reads two balances and then writes both, like LMOVE.
  static SimProgram transfer(int from, int to, long amount) {
    List<SimOperation> reads =
        List.of(SimOperation.readForUpdate(from), SimOperation.readForUpdate(to));
    return new SimProgram(
        reads, List.of(), List.of((_, _) -> reads, (done, _) -> moved(done, amount)), false, true);
  }

  /// The writes that move an amount between two accounts that have been read.
  static List<SimOperation> moved(List<SimOperation> reads, long amount) {
    SimOperation from = reads.get(0);
    SimOperation to = reads.get(1);
    return List.of(
        SimOperation.append(from.key(), from.balance() - amount),
        SimOperation.append(to.key(), to.balance() + amount));
  }

  /// Adds up all accounts under a shared claim on every shard, like KEYS.
  static SimProgram audit() {
    return new SimProgram(
        List.of(SimOperation.sum(0)),
        List.of(),
        List.of((_, ranges) -> ranges.shards().stream().map(SimOperation::sum).toList()),
        false,
        true);
  }

  SimProgram watching(List<Watch> watched) {
    return new SimProgram(declared, watched, rounds, isScript, commits);
  }

  SimProgram rollingBack() {
    return new SimProgram(declared, watches, rounds, isScript, false);
  }
}
