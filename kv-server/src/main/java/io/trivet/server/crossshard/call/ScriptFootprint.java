package io.trivet.server.crossshard.call;

import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.resp.Request;
import io.trivet.storage.value.Bytes;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Whether one pass of a script is small enough to share a transaction (ADR 0133).
///
/// Threads: the script's.
final class ScriptFootprint {
  static final int MAX_CALLS = 32;

  private static final long MAX_COMPUTE_NS = TimeUnit.MILLISECONDS.toNanos(2);

  /// Lua polls after 1,000 instructions at most. With fewer polls, a pass is slow only because its
  /// thread was preempted.
  private static final int MIN_POLLS = 2;

  /// The limit where time stands still.
  private static final int MAX_POLLS = 256;

  /// Of its commands, their replies, its messages and its own reply.
  static final long MAX_BYTES = 32 << 10;

  private final List<Bytes> declared;
  private int calls;
  private int checks;
  private long computeNs;
  private long sinceNs;
  private boolean isExcluded;

  ScriptFootprint(List<Bytes> declared, long startedNs) {
    this.sinceNs = startedNs;
    this.declared = declared;
  }

  /// Counts a check of the time. Each poll has one, and so does the start of each call.
  void addCheck(long nowNs) {
    computeNs += nowNs - sinceNs;
    sinceNs = nowNs;
    int polls = checks++ - calls;
    isExcluded |= polls > MAX_POLLS || (polls >= MIN_POLLS && computeNs > MAX_COMPUTE_NS);
  }

  /// A call has ended. Its wait does not count.
  void resume(long nowNs) {
    sinceNs = nowNs;
  }

  /// Counts a call.
  void add(CommandSpec spec, Request request) {
    isExcluded = isExcluded || ++calls > MAX_CALLS || !isSimple(spec, request);
  }

  /// A command without data runs on the event loop, so it must be quick.
  private boolean isSimple(CommandSpec spec, Request request) {
    return spec.usesKeyspace()
        ? spec.needsOneRound() && declared.containsAll(spec.keys(request, _ -> true))
        : spec.has(CommandFlag.FAST);
  }

  /// The script cannot share for another reason.
  void exclude() {
    isExcluded = true;
  }

  /// @param bytes that the script holds now
  boolean isSmall(long bytes) {
    return !isExcluded && bytes <= MAX_BYTES;
  }
}
