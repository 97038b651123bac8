package io.trivet.server.crossshard.protocol;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// The reservation table of one primary, by the contract of [LocalBranch#reserve].
final class SimReservations {

  /// A call of [LocalBranch#reserve].
  record Request(
      SimBranch branch, List<Claim> claims, Runnable granted, Consumer<Refusal> refused) {}

  final List<SimBranch> holders = new ArrayList<>();
  private final List<Request> queue = new ArrayList<>();

  /// @return whether it has to wait
  boolean reserve(Request request, boolean mayWait) {
    List<Request> ahead = request.branch.claims.isEmpty() ? queue : List.of();
    Runnable answer = tryAnswer(request, ahead);
    if (answer != null) {
      answer.run();
    } else if (mayWait) {
      queue.add(request);
    } else {
      request.refused.accept(new Refusal.Conflict());
    }
    return answer == null && mayWait;
  }

  /// Grants or refuses a request, and returns the call that says so; null if it must wait.
  private Runnable tryAnswer(Request request, List<Request> ahead) {
    boolean isBlocked = ahead.stream().anyMatch(other -> conflict(other.claims, request.claims));
    for (SimBranch holder : holders) {
      if (holder != request.branch && conflict(holder.claims, request.claims)) {
        if (holder.overdueShard != LocalBranch.NOT_OVERDUE) {
          return () -> request.refused.accept(new Outcome.ShardDown(holder.overdueShard));
        }
        isBlocked = true;
      }
    }
    if (isBlocked) {
      return null;
    }
    hold(request.branch, request.claims);
    return request.granted;
  }

  void hold(SimBranch branch, List<Claim> claims) {
    if (!holders.contains(branch)) {
      holders.add(branch);
    }
    branch.claims.addAll(claims);
  }

  void release(SimBranch branch) {
    holders.remove(branch);
    queue.removeIf(request -> request.branch == branch);
    serveQueue();
  }

  void serveQueue() {
    List<Request> waiting = List.copyOf(queue);
    List<Runnable> answers = new ArrayList<>();
    queue.clear();
    for (Request request : waiting) {
      Runnable answer = tryAnswer(request, queue);
      if (answer == null) {
        queue.add(request);
      } else {
        answers.add(answer);
      }
    }
    answers.forEach(Runnable::run);
  }

  boolean isEmpty() {
    return holders.isEmpty() && queue.isEmpty();
  }

  private static boolean conflict(List<Claim> some, List<Claim> others) {
    for (Claim one : some) {
      for (Claim other : others) {
        if ((one.isExclusive() || other.isExclusive()) && overlap(one, other)) {
          return true;
        }
      }
    }
    return false;
  }

  static boolean overlap(Claim one, Claim other) {
    return !(one instanceof Claim.Key a && other instanceof Claim.Key b) || a.key().equals(b.key());
  }
}
