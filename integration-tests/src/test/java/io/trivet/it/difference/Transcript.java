package io.trivet.it.difference;

import io.trivet.it.process.Reference;
import io.trivet.it.wire.WireReply;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What was said so far on two connections, request by request; knows which requests the elements
/// of EXEC's reply belong to, and those of a script's.
final class Transcript {
  private static final WireReply QUEUED = new WireReply.Leaf('+', "QUEUED");
  private static final WireReply NOTHING = new WireReply.Leaf('_', "");

  private final Reference reference;
  private final Coverage coverage;
  private final List<List<String>> queued = new ArrayList<>();
  private List<WireReply> last = List.of(NOTHING, NOTHING);
  private final List<Exchange> twoFaults = new ArrayList<>();
  private boolean isOver;

  Transcript(Reference reference, Coverage coverage) {
    this.reference = reference;
    this.coverage = coverage;
  }

  /// Takes the next request and its replies. Tells a difference, or null.
  @Nullable Difference add(List<String> request, WireReply redis, WireReply ours) {
    Exchange exchange = new Exchange(reference, request, redis, ours, last);
    if (redis.equals(QUEUED) && ours.equals(QUEUED)) {
      queued.add(request);
      return null;
    }
    if (exchange.command().equals("exec")
        && redis.children().size() == queued.size()
        && ours.children().size() == queued.size()
        && redis.type() == ours.type()) {
      coverage.count(exchange);
      return addAll(List.copyOf(queued), redis.children(), ours.children());
    }
    if (exchange.command().equals("exec") || exchange.command().equals("discard")) {
      queued.clear();
    }
    return compare(exchange);
  }

  /// Whether what the servers hold may differ for a reviewed reason: nothing more can be compared.
  boolean isOver() {
    return isOver;
  }

  /// Where both servers told a fault, but not the same: to be looked into.
  List<Exchange> twoFaults() {
    return twoFaults;
  }

  private @Nullable Difference addAll(
      List<List<String>> requests, List<WireReply> redis, List<WireReply> ours) {
    queued.clear();
    for (int i = 0; i < requests.size() && !isOver; i++) {
      Difference difference =
          compare(new Exchange(reference, requests.get(i), redis.get(i), ours.get(i), last));
      if (difference != null) {
        return difference;
      }
    }
    return null;
  }

  private @Nullable Difference compare(Exchange exchange) {
    List<List<String>> calls = ScriptedCalls.in(exchange.request());
    return calls.isEmpty() ? compareReplies(exchange) : compareScript(exchange, calls);
  }

  /// What Lua made of two replies is compared only where they are the same to the byte.
  private @Nullable Difference compareScript(Exchange script, List<List<String>> calls) {
    if (!ScriptedCalls.isWhole(script.redis(), calls.size())
        || !ScriptedCalls.isWhole(script.ours(), calls.size())) {
      return calls.size() == 1 ? compareEnded(script, calls.getFirst()) : compareReplies(script);
    }
    coverage.count(script);
    for (int i = 0; i < calls.size() && !isOver; i++) {
      List<WireReply> redis = script.redis().children().get(i).children();
      List<WireReply> ours = script.ours().children().get(i).children();
      if (redis.getFirst().equals(ours.getFirst()) && !redis.equals(ours)) {
        return Difference.of(script);
      }
      Difference difference =
          compareReplies(
              new Exchange(reference, calls.get(i), redis.getFirst(), ours.getFirst(), last));
      if (difference != null) {
        return difference;
      }
    }
    return null;
  }

  /// A script that its only call has ended, on one server at least.
  private @Nullable Difference compareEnded(Exchange script, List<String> call) {
    WireReply redis = script.redis();
    WireReply ours = script.ours();
    if (redis.equals(ours)) {
      return compareReplies(script);
    }
    if (reference == Reference.REDIS
        && redis.isError()
        && ours.isError()
        && !ScriptedCalls.place(redis).equals(ScriptedCalls.place(ours))) {
      return Difference.of(script);
    }
    return compareReplies(
        new Exchange(
            reference,
            call,
            ScriptedCalls.ofOnlyCall(redis),
            ScriptedCalls.ofOnlyCall(ours),
            last));
  }

  private @Nullable Difference compareReplies(Exchange exchange) {
    last = List.of(exchange.redis(), exchange.ours());
    isOver |= Reviewed.leavesDoubt(exchange);
    if (Canonical.isSame(exchange)) {
      coverage.count(exchange);
      return null;
    }
    Reviewed reviewed = Reviewed.of(exchange);
    if (reviewed == null && Reviewed.areTwoFaults(exchange)) {
      twoFaults.add(exchange);
      return null;
    }
    if (reviewed == null) {
      return Difference.of(exchange);
    }
    coverage.count(reviewed, exchange);
    isOver |= reviewed.parts();
    return null;
  }
}
