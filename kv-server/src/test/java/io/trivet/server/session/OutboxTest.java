package io.trivet.server.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.trivet.server.commit.CommitWatermark;
import io.trivet.server.commit.ReleasePermit;
import io.trivet.server.commit.ReplyGate;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Replies leave in the order of their requests, those of this node when they are committed, those
/// of other nodes when they come.
final class OutboxTest {
  private final UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(true);
  private final ArrayDeque<Runnable> loop = new ArrayDeque<>();
  private final CommitWatermark watermark = new CommitWatermark(0, ReleasePermit.ALWAYS);
  private final StringBuilder sent = new StringBuilder();
  private final ReplyGate gate = new ReplyGate(loop::add, watermark);
  private Outbox outbox = newOutbox();

  private Outbox newOutbox() {
    return new Outbox(allocator, gate, this::take);
  }

  @Test
  void aPlaceHoldsWhatStandsBehindItAndNothingElse() {
    put("a", 0);
    Outbox.Place place = outbox.reserve();
    put("c", 0);
    outbox.seal();
    assertThat(sent).hasToString("a");
    place.put(bytes("b1"));
    place.put(bytes("b2"));
    assertThat(sent).hasToString("a");
    place.close();
    assertThat(sent).hasToString("ab1b2c");
    assertThat(outbox.heldBytes()).isZero();
  }

  @Test
  void joinedWritesDoNotDependOnRoomInTheFirstBuffer() {
    outbox =
        new Outbox(
            allocator,
            gate,
            bytes -> {
              take(bytes);
              sent.append('|');
            });
    outbox.joinWrites();
    Outbox.Place place = outbox.reserve();
    put("b".repeat(1_000), 0);
    outbox.seal();
    put("c", 0);
    outbox.seal();
    place.put(bytes("a"));
    place.close();
    assertThat(sent).hasToString("a" + "b".repeat(1_000) + "c|");
    assertThat(outbox.heldBytes()).isZero();
    assertThat(allocator.metric().usedDirectMemory()).isZero();
  }

  @Test
  void placesThatOneReadCompletesShareAWrite() {
    outbox =
        new Outbox(
            allocator,
            gate,
            bytes -> {
              take(bytes);
              sent.append('|');
            });
    Outbox.Place first = outbox.reserve();
    put("b".repeat(1_000), 0);
    Outbox.Place second = outbox.reserve();
    Outbox.Place last = outbox.reserve();

    first.put(bytes("a"));
    first.close(loop::add);
    second.put(bytes("c"));
    second.close(loop::add);
    loop.remove().run();
    last.put(bytes("d"));
    last.close(loop::add);

    assertThat(sent).hasToString("a" + "b".repeat(1_000) + "c|d|");
    assertThat(loop).isEmpty();
    assertThat(outbox.heldBytes()).isZero();
    assertThat(allocator.metric().usedDirectMemory()).isZero();
  }

  @Test
  void requestsCountUntilTheyAreAnsweredButNotAsReplies() {
    Outbox.Place first = outbox.reserve();
    Outbox.Place second = outbox.reserve();
    first.asks(100);
    second.asks(10);
    second.put(bytes("late"));
    second.close();
    assertThat(outbox.heldBytes()).isEqualTo(4);
    assertThat(outbox.askedBytes()).isEqualTo(100);
    first.close();
    assertThat(outbox.heldBytes()).isZero();
    assertThat(outbox.askedBytes()).isZero();
    assertThat(sent).hasToString("late");
  }

  @Test
  void actionsKeepTheirOrderWhenACommitComesBetweenThem() {
    outbox.whenCommitted(5, () -> sent.append("a"));
    watermark.advance(5);
    outbox.whenCommitted(5, () -> sent.append("b"));
    gate.release();
    assertThat(sent).hasToString("ab");
    assertThat(outbox.holdsData()).isFalse();
  }

  @Test
  void onlyActionsForOthersOutliveTheClient() {
    outbox.whenCommitted(5, () -> sent.append("reply"));
    outbox.whenCommittedForOthers(5, () -> sent.append("message"));
    outbox.close();
    watermark.advance(5);
    gate.release();
    assertThat(sent).hasToString("message");
  }

  @Test
  void noActionFollowsAFrameThatWasRolledBack() {
    outbox.whenCommittedForOthers(5, () -> sent.append("message"));
    outbox.close();
    watermark.restart(2, 3);
    watermark.advance(2, 5);
    gate.release();
    assertThat(sent).isEmpty();
  }

  /// As the message of a client that wants no replies, and leaves.
  @Test
  void theEndWaitsForActions() {
    outbox.whenCommitted(5, () -> sent.append("message"));
    outbox.whenEmpty(() -> sent.append(", end"));
    watermark.advance(5);
    gate.release();
    assertThat(sent).hasToString("message, end");
  }

  @Test
  void muchIsSentBeforeTheRestIsThere() {
    Outbox.Place place = outbox.reserve();
    place.put(bytes("a".repeat(100_000)));
    assertThat(sent).hasSize(100_000);
    assertThat(outbox.heldBytes()).isZero();
    place.put(bytes("b"));
    place.close();
    assertThat(sent).hasSize(100_001);
  }

  @Test
  void aClientThatLeavesFreesAll() {
    put("a", 5);
    Outbox.Place first = outbox.reserve();
    Outbox.Place second = outbox.reserve();
    first.asks(100);
    second.put(bytes("b"));
    second.put(bytes("c"));
    put("d", 0);
    outbox.close();
    first.put(bytes("too late"));
    first.close();
    outbox.reserve().put(bytes("too late"));
    assertThat(outbox.heldBytes()).isZero();
    assertThat(outbox.askedBytes()).isZero();
    assertThat(allocator.metric().usedDirectMemory()).isZero();
    assertThat(sent).isEmpty();
  }

  @Test
  void theLastWordWaitsForReplies() {
    Outbox.Place place = outbox.reserve();
    outbox.whenEmpty(() -> sent.append("<end>"));
    place.put(bytes("a"));
    assertThat(sent).isEmpty();
    place.close();
    assertThat(sent).hasToString("a<end>");
  }

  /// With so many batches, the later ones are put together.
  @Test
  void errorsTakeThePlaceOfUncommittedRepliesAndOfNothingElse() {
    outbox.noteDataReplies();
    StringBuilder expected = new StringBuilder();
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < 1_000; i++) {
      boolean isData = random.nextBoolean();
      int before = outbox.openBytes();
      outbox.open().writeCharSequence("<" + i + ">", StandardCharsets.US_ASCII);
      outbox.replied(before, isData ? 5 : 0);
      expected.append(isData ? "?" : "<" + i + ">");
      if (random.nextInt(4) == 0) {
        outbox.seal();
      }
    }
    outbox.seal();

    outbox.replaceUncommitted(gate, new byte[] {'?'});

    assertThat(sent).hasToString(expected.toString());
    assertThat(outbox.holdsData()).isFalse();
    assertThat(outbox.heldBytes()).isZero();
    assertThat(allocator.metric().usedDirectMemory()).isZero();
  }

  /// Against a list of all that was put, with what each part waits for.
  @ParameterizedTest
  @ValueSource(ints = {3, 40, 400})
  void sendsAllThatMayLeaveInOrder(int steps) {
    for (int seed = 0; seed < 300; seed++) {
      sent.setLength(0);
      new RandomRun(new SplittableRandom(seed)).run(steps);
      assertThat(allocator.metric().usedDirectMemory()).as("seed " + seed).isZero();
    }
  }

  /// What has passed the gate behind a place that is still open, and nothing else.
  @ParameterizedTest
  @ValueSource(ints = {3, 40})
  void sendsWhatMightHaveLeftBeforeTheEnd(int steps) {
    for (int seed = 0; seed < 300; seed++) {
      sent.setLength(0);
      outbox = newOutbox();
      new RandomRun(new SplittableRandom(seed)).runToEnd(steps);
      assertThat(allocator.metric().usedDirectMemory()).as("seed " + seed).isZero();
    }
  }

  private void put(String text, long sequence) {
    outbox.open().writeCharSequence(text, StandardCharsets.US_ASCII);
    outbox.need(sequence);
  }

  private ByteBuf bytes(String text) {
    return allocator.directBuffer().writeBytes(text.getBytes(StandardCharsets.US_ASCII));
  }

  private void take(ByteBuf bytes) {
    sent.append(bytes.toString(StandardCharsets.US_ASCII));
    bytes.release();
  }

  private void turn() {
    for (Runnable task = loop.poll(); task != null; task = loop.poll()) {
      task.run();
    }
  }

  /// A part of the output: a batch of this node, or a place.
  private static final class Part {
    final StringBuilder text = new StringBuilder();
    final Outbox.Place place;
    long sequence;
    boolean isClosed;

    Part(Outbox.Place place) {
      this.place = place;
    }
  }

  private final class RandomRun {
    private final SplittableRandom random;
    private final List<Part> parts = new ArrayList<>();
    private Part open = new Part(null);
    private long committed = watermark.committedSequence();
    private int next;

    RandomRun(SplittableRandom random) {
      this.random = random;
    }

    void run(int steps) {
      for (int i = 0; i < steps; i++) {
        step();
        turn();
        check(i < 60);
      }
      seal();
      finish();
      check(true);
    }

    void runToEnd(int steps) {
      for (int i = 0; i < steps; i++) {
        step();
        turn();
      }
      outbox.end();
      sealed();
      parts.stream()
          .filter(part -> part.place == null && part.sequence > committed)
          .findFirst()
          .ifPresent(first -> parts.subList(parts.indexOf(first), parts.size()).clear());
      put("too late", 0);
      outbox.seal();
      finish();
      check(true);
    }

    /// Everything is committed, and all answers are there.
    private void finish() {
      for (Part part : parts) {
        if (part.place != null) {
          part.place.close();
          part.isClosed = true;
        }
      }
      commit(1_000);
      turn();
      assertThat(outbox.heldBytes()).isZero();
    }

    private void step() {
      switch (random.nextInt(6)) {
        case 0 -> {
          long sequence = random.nextBoolean() ? 0 : committed + random.nextInt(20);
          String text = text();
          put(text, sequence);
          open.text.append(text);
          open.sequence = Math.max(open.sequence, sequence);
        }
        case 1 -> seal();
        case 2 -> {
          sealed();
          parts.add(new Part(outbox.reserve()));
        }
        case 3 -> commit(random.nextInt(10));
        default -> answer();
      }
    }

    private void answer() {
      List<Part> waiting =
          parts.stream().filter(part -> part.place != null && !part.isClosed).toList();
      if (waiting.isEmpty()) {
        return;
      }
      Part part = waiting.get(random.nextInt(waiting.size()));
      if (random.nextBoolean()) {
        String text = text();
        part.text.append(text);
        part.place.put(bytes(text));
      } else {
        part.isClosed = true;
        part.place.close();
      }
    }

    private void seal() {
      outbox.seal();
      sealed();
    }

    private void sealed() {
      parts.add(open);
      open = new Part(null);
    }

    private void commit(int more) {
      committed += more;
      watermark.advance(committed);
    }

    private String text() {
      return "<" + next++ + ">";
    }

    /// @param isAll whether so little waits that batches have not been put together
    private void check(boolean isAll) {
      StringBuilder may = new StringBuilder();
      for (Part part : parts) {
        if (part.place == null ? part.sequence > committed : !part.isClosed) {
          break;
        }
        may.append(part.text);
      }
      if (isAll) {
        assertThat(sent).hasToString(may.toString());
      } else {
        assertThat(may.toString()).startsWith(sent.toString());
      }
    }
  }
}
