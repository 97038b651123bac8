package io.trivet.server.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.trivet.server.replication.LinkChannel.Fault;
import io.trivet.storage.time.SettableClock;
import io.trivet.storage.value.Bytes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// When one end takes the other for gone.
final class LinkChannelTest {
  private static final LinkSettings SETTINGS = LinkSettings.of("main");

  private final SettableClock clock = new SettableClock();
  private final EmbeddedChannel channel = new EmbeddedChannel();
  private final LinkChannel link = new LinkChannel(channel, SETTINGS, clock, new LinkCodec());

  @AfterEach
  void close() {
    channel.flush();
    channel.finishAndReleaseAll();
  }

  @Test
  void beatsComeSoonerThanTheShortestPromiseEnds() {
    assertThat(SETTINGS.heardWithin(100).beatMs()).isEqualTo(50);
    assertThat(SETTINGS.heardWithin(500)).isEqualTo(SETTINGS);
  }

  /// The primary waits three promises for a standby whose node is there.
  @Test
  void timeoutsOutlastWhatTheGroupWaitsFor() {
    LinkSettings patient = SETTINGS.heardWithin(10_000);
    assertThat(patient.silenceMs()).isGreaterThan(30_000);
    assertThat(patient.stallMs()).isGreaterThan(30_000);
    assertThat(patient.helloMs()).isGreaterThan(10_000);
    assertThat(SETTINGS.heardWithin(100).silenceMs()).isEqualTo(SETTINGS.silenceMs());
  }

  @Test
  void otherEndThatSaysNothingIsGone() {
    assertThat(looksFor(SETTINGS.silenceMs())).isNull();
    assertThat(looksFor(SETTINGS.beatMs())).isEqualTo(Fault.SAYS_NOTHING);
  }

  @Test
  void otherEndThatTakesNothingIsGone() {
    channel.unsafe().outboundBuffer().setUserDefinedWritability(1, false);
    assertThat(looksFor(SETTINGS.stallMs())).isNull();
    link.heard();
    assertThat(looksFor(SETTINGS.beatMs())).isEqualTo(Fault.TAKES_NOTHING);
  }

  @Test
  void channelThatIsRefilledBetweenTheLooksIsNotStalled() {
    assertNoStallWhile(() -> {
      link.flush();
      link.write(new LinkMessage.ImageOffer(1, 1, Bytes.of(new byte[600_000])));
      channel.releaseOutbound();
    });
  }

  @Test
  void otherEndThatTakesALargeMessageSlowlyIsNotStalled() {
    link.write(new LinkMessage.ImageOffer(1, 1, Bytes.of(new byte[600_000])));
    channel.unsafe().outboundBuffer().addFlush();

    assertNoStallWhile(() -> channel.unsafe().outboundBuffer().removeBytes(1_000));
  }

  @Test
  void otherEndThatAcknowledgesIsNotStalled() {
    channel.unsafe().outboundBuffer().setUserDefinedWritability(1, false);

    assertNoStallWhile(link::acknowledged);
  }

  @Test
  void messagesThatOnlyPileUpAreNoProgress() {
    channel.unsafe().outboundBuffer().setUserDefinedWritability(1, false);
    looksFor(SETTINGS.stallMs());
    link.heard();
    link.write(new LinkMessage.ImageDone(1, 1));

    assertThat(looksFor(SETTINGS.beatMs())).isEqualTo(Fault.TAKES_NOTHING);
  }

  /// An event loop that was busy with one command looks before it reads what came meanwhile.
  @Test
  void timeInWhichNobodyLookedIsNoSilence() {
    channel.unsafe().outboundBuffer().setUserDefinedWritability(1, false);
    clock.advanceMs(10 * SETTINGS.silenceMs());
    assertThat(link.fault()).isNull();
  }

  @Test
  void aMessageWithoutMemoryEndsTheLinkAndNotTheNode() {
    refuseMemory("Cannot reserve 4194304 bytes of direct buffer memory");
    link.send(new LinkMessage.ImageDone(1, 1));
    assertThat(channel.isOpen()).isFalse();
  }

  @Test
  void aLackOfHeapIsNotKeptFromTheThread() {
    refuseMemory("Java heap space");
    assertThatThrownBy(() -> link.send(new LinkMessage.ImageDone(1, 1)))
        .isInstanceOf(OutOfMemoryError.class);
  }

  private void assertNoStallWhile(Runnable betweenLooks) {
    for (int ms = 0; ms < 2 * SETTINGS.stallMs(); ms += SETTINGS.beatMs()) {
      betweenLooks.run();
      link.heard();
      assertThat(link.isWritable()).isFalse();
      assertThat(looksFor(SETTINGS.beatMs())).isNull();
    }
  }

  private void refuseMemory(String reason) {
    channel
        .config()
        .setAllocator(
            new PooledByteBufAllocator() {
              @Override
              public ByteBuf directBuffer(int bytes) {
                throw new OutOfMemoryError(reason);
              }
            });
  }

  /// Looks at each beat for so long, and says what the last look said.
  private Fault looksFor(int ms) {
    Fault fault = null;
    for (int passedMs = 0; passedMs < ms; passedMs += SETTINGS.beatMs()) {
      clock.advanceMs(SETTINGS.beatMs());
      fault = link.fault();
    }
    return fault;
  }
}
