package io.trivet.server.history;

import io.trivet.server.history.RecordedTransaction.Result;
import io.trivet.server.history.Violation.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// All appends to one list and its acknowledged reads: whether they agree on one order, and the
/// dependencies that follow from it.
///
/// The longest read is the order. Committed appends that it lacks follow it in any order.
final class KeyHistory {
  private static final int UNOBSERVED = -1;

  private final String key;
  private final Map<String, Write> writes = new LinkedHashMap<>();
  private final List<Snapshot> snapshots = new ArrayList<>();
  private List<String> order = List.of();
  private @Nullable TransactionNode longestReader;
  private @Nullable Write lastAdded;

  /// An append, linked to the previous append of its transaction to this key.
  private static final class Write {
    final TransactionNode writer;
    final String element;
    final @Nullable Write previous;
    boolean isIntermediate;
    int position = UNOBSERVED;

    Write(TransactionNode writer, String element, @Nullable Write previous) {
      this.writer = writer;
      this.element = element;
      this.previous = previous;
    }
  }

  /// A read.
  ///
  /// @param ownWrite the reader's last append to this key before the read
  private record Snapshot(TransactionNode reader, List<String> elements, @Nullable Write ownWrite) {

    /// The length that the list had before the reader's transaction.
    int initialLength() {
      int length = elements.size();
      for (Write write = ownWrite; write != null; write = write.previous) {
        length--;
      }
      return length;
    }

    long invokedAt() {
      return reader.recorded().invokedAt();
    }
  }

  KeyHistory(String key) {
    this.key = key;
  }

  /// Adds an access. Those of one transaction must be added together and in order.
  void add(TransactionNode node, ListAccess access) {
    Write ownWrite = lastAdded != null && lastAdded.writer == node ? lastAdded : null;
    switch (access) {
      case ListAccess.Append append -> addWrite(new Write(node, append.element(), ownWrite));
      case ListAccess.Read read -> {
        if (node.isAcknowledged()) {
          addSnapshot(new Snapshot(node, read.elements(), ownWrite));
        }
      }
    }
  }

  private void addWrite(Write write) {
    if (writes.put(write.element, write) != null) {
      throw new IllegalArgumentException(write.element + " is appended to " + key + " twice");
    }
    if (write.previous != null) {
      write.previous.isIntermediate = true;
    }
    lastAdded = write;
  }

  private void addSnapshot(Snapshot snapshot) {
    snapshots.add(snapshot);
    if (snapshot.elements.size() > order.size()) {
      order = snapshot.elements;
      longestReader = snapshot.reader;
    }
  }

  /// Places the appends in the order, and tells their transactions when a read first showed them.
  /// Must be done for all keys before the methods below are called for any.
  void observeWriters() {
    long[] firstReadOfLength = new long[order.size() + 1];
    Arrays.fill(firstReadOfLength, Long.MAX_VALUE);
    for (Snapshot snapshot : snapshots) {
      int length = snapshot.elements.size();
      firstReadOfLength[length] =
          Math.min(firstReadOfLength[length], snapshot.reader.recorded().completedAt());
    }
    long observedAt = Long.MAX_VALUE;
    for (int position = order.size() - 1; position >= 0; position--) {
      observedAt = Math.min(observedAt, firstReadOfLength[position + 1]);
      Write write = writes.get(order.get(position));
      if (write != null) {
        write.position = position;
        write.writer.observe(observedAt);
      }
    }
  }

  /// The first violation that this key shows without a cycle. Each check relies on those before it.
  Optional<Violation> violation() {
    return incompatibleRead()
        .or(this::invalidElement)
        .or(this::inconsistentRead)
        .or(this::misplacedAppend)
        .or(this::intermediateRead)
        .or(this::lostAppend);
  }

  private Optional<Violation> incompatibleRead() {
    for (Snapshot snapshot : snapshots) {
      for (int i = 0; i < snapshot.elements.size(); i++) {
        String element = snapshot.elements.get(i);
        if (!element.equals(order.get(i))) {
          return found(
              Type.INCOMPATIBLE_ORDER,
              "%s read %s at index %d, but %s read %s"
                  .formatted(snapshot.reader, element, i, longestReader, order.get(i)));
        }
      }
    }
    return Optional.empty();
  }

  private Optional<Violation> invalidElement() {
    for (int position = 0; position < order.size(); position++) {
      Write write = writes.get(order.get(position));
      if (write == null) {
        return found(Type.UNWRITTEN_ELEMENT, readAt(position) + ", which was never appended");
      }
      if (write.position != position) {
        return found(Type.DUPLICATE_ELEMENT, readAt(position) + " twice");
      }
      if (write.writer.recorded().result() == Result.REFUSED) {
        return found(Type.ABORTED_READ, readAt(position) + " of the refused " + write.writer);
      }
    }
    return Optional.empty();
  }

  private String readAt(int position) {
    return longestReader + " read " + order.get(position);
  }

  /// All reads of a transaction must show the same initial list and then its appends so far.
  private Optional<Violation> inconsistentRead() {
    Snapshot previous = null;
    for (Snapshot snapshot : snapshots) {
      TransactionNode reader = snapshot.reader;
      int position = snapshot.elements.size();
      for (Write write = snapshot.ownWrite; write != null; write = write.previous) {
        if (position == 0 || write.position != --position) {
          return found(
              Type.INTERNAL_INCONSISTENCY,
              reader + " did not read its own " + write.element + " at the end of the list");
        }
      }
      if (position > 0 && writeAt(position - 1).writer == reader) {
        return found(
            Type.INTERNAL_INCONSISTENCY,
            reader + " read " + order.get(position - 1) + " before appending it");
      }
      if (previous != null && previous.reader == reader && previous.initialLength() != position) {
        return found(
            Type.INTERNAL_INCONSISTENCY, "the list changed between two reads of " + reader);
      }
      previous = snapshot;
    }
    return Optional.empty();
  }

  /// Appends of others between two of one transaction are left to the search for cycles.
  private Optional<Violation> misplacedAppend() {
    for (Write write : writes.values()) {
      Write previous = write.previous;
      if (previous == null || write.position == UNOBSERVED) {
        continue;
      }
      if (previous.position == UNOBSERVED) {
        return found(
            Type.PARTIAL_TRANSACTION,
            "%s of %s, but not its earlier %s"
                .formatted(readAt(write.position), write.writer, previous.element));
      }
      if (previous.position > write.position) {
        return found(
            Type.INTERNAL_INCONSISTENCY,
            "%s of %s before its earlier %s"
                .formatted(readAt(write.position), write.writer, previous.element));
      }
    }
    return Optional.empty();
  }

  private Optional<Violation> intermediateRead() {
    for (Snapshot snapshot : snapshots) {
      int length = snapshot.initialLength();
      Write last = length == 0 ? null : writeAt(length - 1);
      if (last != null && last.isIntermediate) {
        return found(
            Type.INTERMEDIATE_READ,
            "%s read up to %s, which is not the last append of %s"
                .formatted(snapshot.reader, last.element, last.writer));
      }
    }
    return Optional.empty();
  }

  /// An append that only an earlier read lacks is left to the search for cycles.
  private Optional<Violation> lostAppend() {
    Snapshot last =
        snapshots.stream().reduce((a, b) -> a.invokedAt() > b.invokedAt() ? a : b).orElse(null);
    if (last == null) {
      return Optional.empty();
    }
    for (Write write : writes.values()) {
      boolean isMissing = write.position == UNOBSERVED || write.position >= last.elements.size();
      if (isMissing && write.writer.isCommittedBefore(last.invokedAt())) {
        String text = "%s lacks %s of %s".formatted(last.reader, write.element, write.writer);
        if (write.writer.isAcknowledged()) {
          return found(Type.LOST_APPEND, text + ", which was acknowledged before");
        }
        if (write.position == UNOBSERVED) {
          return found(
              Type.PARTIAL_TRANSACTION, text + ", of which another append was read before");
        }
      }
    }
    return Optional.empty();
  }

  private Optional<Violation> found(Type type, String text) {
    return Optional.of(new Violation(type, "key " + key + ": " + text));
  }

  /// Adds the dependencies of a key that has no violation.
  void addDependencies(DependencyGraph graph) {
    for (int position = 1; position < order.size(); position++) {
      graph.add(writerAt(position - 1), writerAt(position), Dependency.WRITE_WRITE, key);
    }
    Set<Integer> readersOfAll = new LinkedHashSet<>();
    for (Snapshot snapshot : snapshots) {
      int reader = snapshot.reader.id();
      int length = snapshot.initialLength();
      if (length > 0) {
        graph.add(writerAt(length - 1), reader, Dependency.WRITE_READ, key);
      }
      if (length < order.size()) {
        graph.add(reader, writerAt(length), Dependency.READ_WRITE, key);
      } else {
        readersOfAll.add(reader);
      }
    }
    addUnobservedWriters(graph, readersOfAll);
  }

  /// They follow the last writer of the order and every reader of the whole order. One that is such
  /// a reader itself must be the first of them, and takes the place of the junction.
  private void addUnobservedWriters(DependencyGraph graph, Set<Integer> readersOfAll) {
    List<Integer> writers =
        writes.values().stream()
            .filter(write -> write.position == UNOBSERVED && write.writer.isCommitted())
            .map(write -> write.writer.id())
            .toList();
    int first =
        writers.stream().filter(readersOfAll::contains).findFirst().orElseGet(graph::addJunction);
    readersOfAll.forEach(reader -> graph.add(reader, first, Dependency.READ_WRITE, key));
    for (int writer : writers) {
      if (!order.isEmpty()) {
        graph.add(writerAt(order.size() - 1), writer, Dependency.WRITE_WRITE, key);
      }
      if (graph.isJunction(first)) {
        graph.extend(first, writer);
      } else {
        graph.add(first, writer, Dependency.READ_WRITE, key);
      }
    }
  }

  private int writerAt(int position) {
    return writeAt(position).writer.id();
  }

  private Write writeAt(int position) {
    return writes.get(order.get(position));
  }
}
