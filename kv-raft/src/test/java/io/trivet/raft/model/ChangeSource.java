package io.trivet.raft.model;

import static io.trivet.raft.model.ValueModel.appended;
import static io.trivet.raft.model.ValueModel.replaced;

import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// The cluster whose durable frames [ChangeReaderModel] reads.
///
/// Shard 0 starts with keys 0 and 1, and shard 1 with key 2. A split gives key 1 to shard 2, and a
/// rule change moves it to another shard. A key's value counts its changes.
///
/// @param owners the shard of each key
/// @param values the committed value of each key
/// @param requestsLeft bounds the writes, pops, transactions and rule changes
record ChangeSource(
    List<List<Frame>> wals,
    List<Integer> owners,
    List<Integer> values,
    List<Pending> pending,
    int requestsLeft) {
  static final int ABSENT = -1;
  static final int CHILD = 2;
  private static final int MOVING_KEY = 1;

  /// The kinds of frames. FINISH also stands for the later batches of home's draft.
  enum Kind {
    WRITE,
    PREPARE,
    DECISION,
    FINISH,
    KEEP_SLOTS
  }

  /// Like a list effect, it is correct only on the value from which it was computed.
  record Effect(int key, int before, int after) {}

  /// Names a frame.
  record Position(int shard, int index) {}

  /// @param draft which a prepare or a decision stores, and a finish applies
  /// @param effects all others; in a finish, the pops of blocked clients
  record Frame(Kind kind, List<Effect> draft, List<Effect> effects, @Nullable Position dependsOn) {}

  /// One shard's share of a transaction.
  record Part(int shard, Effect effect) {
    boolean reserves(int owner, int key) {
      return shard == owner && effect.key == key;
    }
  }

  /// A transaction that still reserves keys.
  sealed interface Pending {
    /// The parts that hold reservations.
    List<Part> parts();
  }

  private record Prepared(Part home, Part writer, Position prepare) implements Pending {
    @Override
    public List<Part> parts() {
      return List.of(home, writer);
    }
  }

  private record Decided(Part part, Position decision) implements Pending {
    @Override
    public List<Part> parts() {
      return List.of(part);
    }
  }

  /// Two shards with empty WALs.
  static ChangeSource initial(int requests) {
    return new ChangeSource(
        List.of(List.of(), List.of()), List.of(0, 0, 1), List.of(0, 0, 0), List.of(), requests);
  }

  /// Passes each successor with the name of its step.
  void forEachNext(BiConsumer<ChangeSource, String> out) {
    for (int key = 0; key < values.size() && requestsLeft > 0; key++) {
      if (isFree(key)) {
        request(change(key), out);
      }
    }
    for (Pending each : pending) {
      ChangeSource rest = withPending(pending.stream().filter(it -> !it.equals(each)).toList());
      switch (each) {
        case Prepared prepared -> rest.decide(prepared, out);
        case Decided decided -> rest.finish(decided, out);
      }
    }
    boolean isParentIdle = reservations().stream().noneMatch(part -> part.shard == 0);
    if (wals.size() == CHILD && owners.get(MOVING_KEY) == 0 && isParentIdle) {
      List<Integer> divided = replaced(owners, MOVING_KEY, CHILD);
      out.accept(
          new ChangeSource(appended(wals, List.of()), divided, values, pending, requestsLeft)
              .append(0, new Frame(Kind.KEEP_SLOTS, List.of(), List.of(), null)),
          "split");
    }
  }

  private void request(Part part, BiConsumer<ChangeSource, String> out) {
    Frame write = new Frame(Kind.WRITE, List.of(), List.of(part.effect), null);
    out.accept(counted().commit(part).append(part.shard, write), "write");
    for (int other = 0; other < values.size(); other++) {
      if (isFree(other) && owners.get(other) != part.shard) {
        out.accept(prepare(part, change(other)), "prepare");
      }
    }
    if (part.effect.key == MOVING_KEY && pending.isEmpty()) {
      int value = part.effect.before;
      Part leaving = new Part(part.shard, new Effect(MOVING_KEY, value, ABSENT));
      Part arriving = new Part(part.shard == 1 ? 0 : 1, new Effect(MOVING_KEY, ABSENT, value));
      out.accept(prepare(leaving, arriving), "change rules");
      out.accept(prepare(arriving, leaving), "change rules");
    }
  }

  private ChangeSource prepare(Part home, Part writer) {
    return counted()
        .await(new Prepared(home, writer, end(writer.shard)))
        .append(writer.shard, new Frame(Kind.PREPARE, List.of(writer.effect), List.of(), null));
  }

  private void decide(Prepared txn, BiConsumer<ChangeSource, String> out) {
    int home = txn.home.shard;
    List<Effect> own = List.of(txn.home.effect);
    ChangeSource next =
        commit(txn.home).commit(txn.writer).await(new Decided(txn.writer, end(home)));
    out.accept(this, "abort");
    out.accept(next.append(home, new Frame(Kind.DECISION, List.of(), own, txn.prepare)), "decide");
    out.accept(
        next.await(new Decided(txn.home, end(home)))
            .append(home, new Frame(Kind.DECISION, own, List.of(), txn.prepare)),
        "decide in batches");
  }

  private void finish(Decided txn, BiConsumer<ChangeSource, String> out) {
    int shard = txn.part.shard;
    List<Effect> draft = List.of(txn.part.effect);
    out.accept(append(shard, new Frame(Kind.FINISH, draft, List.of(), txn.decision)), "finish");
    if (requestsLeft > 0 && txn.part.effect.after != ABSENT) {
      Part pop = change(txn.part.effect.key);
      Frame frame = new Frame(Kind.FINISH, draft, List.of(pop.effect), txn.decision);
      out.accept(counted().commit(pop).append(shard, frame), "finish and pop");
    }
  }

  private boolean isFree(int key) {
    return reservations().stream().noneMatch(part -> part.reserves(owners.get(key), key));
  }

  private List<Part> reservations() {
    return pending.stream().flatMap(each -> each.parts().stream()).toList();
  }

  private Part change(int key) {
    return new Part(owners.get(key), new Effect(key, values.get(key), values.get(key) + 1));
  }

  private Position end(int shard) {
    return new Position(shard, wals.get(shard).size());
  }

  private ChangeSource commit(Part part) {
    if (part.effect.after == ABSENT) {
      return this;
    }
    List<Integer> newOwners = replaced(owners, part.effect.key, part.shard);
    List<Integer> newValues = replaced(values, part.effect.key, part.effect.after);
    return new ChangeSource(wals, newOwners, newValues, pending, requestsLeft);
  }

  private ChangeSource append(int shard, Frame frame) {
    List<List<Frame>> longer = replaced(wals, shard, appended(wals.get(shard), frame));
    return new ChangeSource(longer, owners, values, pending, requestsLeft);
  }

  private ChangeSource await(Pending txn) {
    return withPending(appended(pending, txn));
  }

  private ChangeSource withPending(List<Pending> txns) {
    return new ChangeSource(wals, owners, values, txns, requestsLeft);
  }

  private ChangeSource counted() {
    return new ChangeSource(wals, owners, values, pending, requestsLeft - 1);
  }
}
