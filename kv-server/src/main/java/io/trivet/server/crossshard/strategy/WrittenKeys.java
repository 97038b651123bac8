package io.trivet.server.crossshard.strategy;

import io.trivet.server.command.Call;
import io.trivet.server.command.KeyFlag;
import io.trivet.storage.value.Bytes;
import java.nio.IntBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// The hash codes of the keys that some requests may write. A collision only delays a request.
///
/// Threads: immutable.
final class WrittenKeys {
  static final WrittenKeys NONE = new WrittenKeys(new int[0]);

  /// Ascending.
  private final int[] hashes;

  private WrittenKeys(int[] hashes) {
    Arrays.sort(hashes);
    this.hashes = hashes;
  }

  static WrittenKeys of(BatchMember member) {
    List<Bytes> keys = new ArrayList<>();
    for (Call call : member.calls()) {
      keys.addAll(call.spec().keys(call.request(), KeyFlag::writes));
    }
    int[] hashes = new int[keys.size()];
    for (int i = 0; i < hashes.length; i++) {
      hashes[i] = keys.get(i).hashCode();
    }
    return new WrittenKeys(hashes);
  }

  static WrittenKeys union(List<WrittenKeys> parts) {
    int count = 0;
    for (WrittenKeys part : parts) {
      count += part.hashes.length;
    }
    IntBuffer all = IntBuffer.allocate(count);
    for (WrittenKeys part : parts) {
      all.put(part.hashes);
    }
    return new WrittenKeys(all.array());
  }

  /// Takes a binary search for each key of `few`.
  boolean containsAny(WrittenKeys few) {
    for (int hash : few.hashes) {
      if (Arrays.binarySearch(hashes, hash) >= 0) {
        return true;
      }
    }
    return false;
  }
}
