package io.trivet.storage.replay;

import io.trivet.storage.effect.FirstKeyReader;
import io.trivet.storage.frame.FrameDescriptor;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.keyspace.Prefetcher;

/// Brings the first key of several frames into the processor's cache together, with its field or
/// member. Applying a frame otherwise spends most of its time waiting for memory.
///
/// Threads: one at a time.
final class FramePrefetcher {

  private final Keyspace keyspace;
  private final Prefetcher keys;
  private final FirstKeyReader first = new FirstKeyReader();

  FramePrefetcher(Keyspace keyspace) {
    this.keyspace = keyspace;
    this.keys = new Prefetcher(keyspace);
  }

  /// Fetches for the first few of the frames at an address, and returns their bytes. The thread
  /// holds no slot.
  int fetch(long frames, int bytes) {
    if (FrameDescriptor.length(frames) == bytes) {
      return bytes; // nothing to overlap with
    }
    int at = 0;
    while (at < bytes && keys.room() > 0) {
      add(frames + at);
      at += FrameDescriptor.length(frames + at);
    }
    keys.fetch();
    return at;
  }

  /// Notes a frame for [#fetchHeld], of at most [Prefetcher#MOST_KEYS].
  void add(long frame) {
    int payloadBytes = FrameDescriptor.length(frame) - FrameDescriptor.HEADER_BYTES;
    boolean hasKey = first.read(frame + FrameDescriptor.HEADER_BYTES, payloadBytes);
    int database = hasKey ? keyspace.databaseOf(first.space()) : -1;
    if (database >= 0) {
      keys.useDatabase(database);
      keys.add(first.keyAddress(), first.keyLength());
      if (first.hasElement()) {
        keys.addElement(first.elementAddress(), first.elementLength());
      }
    }
  }

  /// Fetches for the noted frames, whose slots are locked.
  void fetchHeld() {
    keys.fetchHeld();
  }
}
