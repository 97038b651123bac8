package io.trivet.storage.txn;

import io.trivet.storage.effect.EffectWriter;
import io.trivet.storage.frame.FrameDescriptor;
import io.trivet.storage.frame.FrameWriter;
import io.trivet.storage.log.LogAppender;
import io.trivet.storage.memory.Native;
import io.trivet.storage.value.Bytes;
import org.jspecify.annotations.Nullable;

/// The frame that a transaction writes. An effect is written before memory is changed: so a change
/// that does not fit is refused while nothing has happened, and one that breaks off shows here.
///
/// Threads: the transaction's.
final class FrameDraft implements AutoCloseable {

  private static final int EXPECTED_BYTES = 64;

  /// Much is this part of what a frame may have.
  private static final int MUCH = 4;

  private final @Nullable LogAppender appender;
  private final FrameWriter frame;
  private final EffectWriter effects;
  private boolean isBegun;
  private int disownedBytes;

  /// @param appender null for a transaction that only applies what is logged already
  FrameDraft(@Nullable LogAppender appender) {
    this.appender = appender;
    this.frame = appender == null ? new FrameWriter() : appender.writer();
    this.effects = new EffectWriter(frame);
  }

  /// The effects of this transaction; starts its frame.
  EffectWriter effects() {
    if (!isBegun) {
      appender().begin(EXPECTED_BYTES);
      effects.begin();
      isBegun = true;
      disownedBytes = 0;
    }
    return effects;
  }

  boolean hasEffects() {
    return isBegun && frame.payloadBytes() > 0;
  }

  /// Bytes of the effects that are whole only together.
  int ownBytes() {
    return isBegun ? frame.payloadBytes() - disownedBytes : 0;
  }

  /// What was written since there were so many [#ownBytes] stands for itself.
  void disownSince(int ownBytesBefore) {
    disownedBytes += ownBytes() - ownBytesBefore;
  }

  /// The end of what is written, for [EffectWriter#takeBack].
  long mark() {
    return isBegun ? effects.mark() : 0;
  }

  /// A copy of the effects that are written.
  Bytes payload() {
    byte[] payload = new byte[payloadBytes()];
    Native.copyOut(frame.address() + FrameDescriptor.HEADER_BYTES, payload, 0, payload.length);
    return Bytes.of(payload);
  }

  /// Drops all effects, though memory keeps their changes: an undo must follow.
  void clear(EntrySet entries) {
    if (isBegun) {
      effects.takeBack(0);
      for (int i = 0; i < entries.size(); i++) {
        effects.takeBack(0, entries.get(i));
      }
      disownedBytes = 0;
    }
  }

  int maxBytes() {
    return frame.maxBytes();
  }

  /// True if so many bytes more are much for a frame.
  boolean mayBeTooSmallFor(long bytes) {
    return payloadBytes() + bytes > frame.maxBytes() / MUCH;
  }

  /// True if everything that is written could be written again, for a request of so many bytes.
  boolean canRepeat(long requestBytes) {
    return 2L * payloadBytes() + requestBytes <= frame.maxBytes();
  }

  /// Appends the frame, if there are effects; returns its sequence, or 0.
  long append(int epoch, long nowMs) {
    boolean hasEffects = hasEffects();
    isBegun = false;
    return hasEffects ? appender().append(epoch, nowMs) : 0;
  }

  /// The frame will never be appended, though memory has been changed.
  void fail(Throwable cause) {
    isBegun = false;
    if (appender != null) {
      appender.fail(cause);
    }
  }

  long appendedSequence() {
    return appender == null ? 0 : appender.appendedSequence();
  }

  @Override
  public void close() {
    if (appender == null) {
      frame.close();
    } else {
      appender.close();
    }
  }

  private int payloadBytes() {
    return isBegun ? frame.payloadBytes() : 0;
  }

  private LogAppender appender() {
    if (appender == null) {
      throw new IllegalStateException("a change in a transaction for replay");
    }
    return appender;
  }
}
