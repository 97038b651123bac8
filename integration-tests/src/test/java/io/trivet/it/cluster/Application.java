package io.trivet.it.cluster;

import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// One client, with a caller that writes and one that reads for each of three shards, so that none
/// is held up by another one's shard.
///
/// Threads: the test's.
///
/// @param name is part of all its keys
record Application(
    String name,
    ClientMode mode,
    List<ShardKeys> keys,
    List<Caller> writers,
    List<Caller> readers) {
  /// Of slots 3300, 7365 and 15495.
  private static final List<String> TAGS = List.of("{b}", "{c}", "{a}");

  /// Libraries go on with keys and connections, which differ from one error to the next.
  private static final int ERROR_CHARS = 70;

  /// One whose callers have yet to be started.
  static Application of(String library, ClientMode mode, ClusterClient client) {
    String name = library + "/" + mode;
    List<ShardKeys> keys =
        TAGS.stream().map(tag -> new ShardKeys(client, mode, tag + name)).toList();
    return new Application(
        name,
        mode,
        keys,
        keys.stream().map(shard -> new Caller(name + " writer", shard::write)).toList(),
        keys.stream().map(shard -> new Caller(name + " reader", shard::read)).toList());
  }

  /// Those that write and those that read.
  Stream<Caller> callers() {
    return Stream.concat(writers.stream(), readers.stream());
  }

  /// Two lines: the longest gap for each shard and the errors, of writes and of reads.
  String report() {
    return line("writes", writers) + line("reads", readers);
  }

  private String line(String calls, List<Caller> callers) {
    return "%-24s %-6s gaps in ms %-20s errors %s%n"
        .formatted(
            name,
            calls,
            callers.stream().map(Caller::longestGapMs).toList(),
            callers.stream()
                .flatMap(caller -> caller.errors().stream())
                .collect(
                    Collectors.groupingBy(
                        error -> error.substring(0, Math.min(error.length(), ERROR_CHARS)),
                        TreeMap::new,
                        Collectors.counting())));
  }
}
