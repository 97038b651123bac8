package io.trivet.it.nemesis;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Follows the nodes' logs until one announces a step of a move or a split. Some steps last only
/// milliseconds, which no request to a node could catch.
///
/// Threads: the test thread; any for [#isWaiting] and [#expectStep].
final class Aim {
  private static final long LOOK_MS = 3;

  /// From the first step that is seen; after that any step will do.
  private static final long INSISTS_FOR_NS = TimeUnit.SECONDS.toNanos(3);

  private static final long GIVES_UP_AFTER_NS = TimeUnit.SECONDS.toNanos(10);

  private final List<Member> members;
  private final Map<Member, Long> positions = new HashMap<>();
  private volatile boolean isWaiting;
  private volatile long givesUpNs;

  /// A step, and the number of the member that takes it.
  record Hit(ChangeStep step, int member) {}

  Aim(List<Member> members) {
    this.members = members;
  }

  /// Whether a step that began now would be seen.
  boolean isWaiting() {
    return isWaiting;
  }

  /// A change has just begun, so the wait for a step starts again.
  void expectStep() {
    givesUpNs = System.nanoTime() + GIVES_UP_AFTER_NS;
  }

  /// Waits for a step, if possible one of these. Null if none is taken for long.
  @Nullable Hit await(Set<ChangeStep> wanted) throws InterruptedException {
    members.forEach(member -> positions.put(member, member.logFile().toFile().length()));
    expectStep();
    isWaiting = true;
    try {
      long insistsUntilNs = Long.MAX_VALUE;
      while (System.nanoTime() < givesUpNs) {
        for (Member member : members) {
          String lines = newLines(member);
          for (ChangeStep step : ChangeStep.values()) {
            if (lines.isEmpty() || !step.isIn(lines)) {
              continue;
            }
            if (wanted.contains(step) || System.nanoTime() > insistsUntilNs) {
              return new Hit(step, member.number());
            }
            insistsUntilNs = Math.min(insistsUntilNs, System.nanoTime() + INSISTS_FOR_NS);
          }
        }
        Nemesis.last(LOOK_MS);
      }
      return null;
    } finally {
      isWaiting = false;
    }
  }

  private String newLines(Member member) {
    long position = positions.get(member);
    long length = member.logFile().toFile().length();
    if (length <= position) {
      return "";
    }
    try (RandomAccessFile file = new RandomAccessFile(member.logFile().toFile(), "r")) {
      byte[] bytes = new byte[Math.toIntExact(length - position)];
      file.seek(position);
      file.readFully(bytes);
      String text = new String(bytes, StandardCharsets.ISO_8859_1);
      int whole = text.lastIndexOf('\n') + 1;
      positions.put(member, position + whole);
      return text.substring(0, whole);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
