package io.trivet.server.member;

import io.trivet.server.view.Checkpoints;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;

/// The checkpoints of all members that keep data on one node, as if they were one: the node's
/// folder is saved when each of them is.
///
/// Threads: any.
final class AllCheckpoints implements Checkpoints {

  private final List<Checkpoints> members = new CopyOnWriteArrayList<>();

  void add(Checkpoints member) {
    members.add(member);
  }

  void remove(Checkpoints member) {
    members.remove(member);
  }

  boolean isEmpty() {
    return members.isEmpty();
  }

  @Override
  public CompletionStage<?> save() {
    return CompletableFuture.allOf(
        members.stream()
            .map(member -> member.save().toCompletableFuture())
            .toArray(CompletableFuture<?>[]::new));
  }

  @Override
  public long completed() {
    return each(Checkpoints::completed).sum();
  }

  @Override
  public long failuresInARow() {
    return each(Checkpoints::failuresInARow).max().orElse(0);
  }

  @Override
  public long savingMs() {
    return each(Checkpoints::savingMs).max().orElse(-1);
  }

  @Override
  public long lastSaveMs() {
    return each(Checkpoints::lastSaveMs).min().orElse(0);
  }

  @Override
  public long changedKeys() {
    return each(Checkpoints::changedKeys).sum();
  }

  private LongStream each(ToLongFunction<Checkpoints> figure) {
    return members.stream().mapToLong(figure);
  }
}
