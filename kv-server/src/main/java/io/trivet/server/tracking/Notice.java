package io.trivet.server.tracking;

import io.trivet.storage.value.Bytes;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a client that tracks keys is told.
///
/// ```
/// RESP3                            RESP2, redirected to a subscriber
/// >2 invalidate KEYS               *3 message __redis__:invalidate KEYS
/// >2 tracking-redir-broken ID
/// ```
public sealed interface Notice {

  /// Keys have changed.
  ///
  /// @param keys null for all
  /// @param isRedirected whether another client has read them
  record Invalidation(@Nullable List<Bytes> keys, boolean isRedirected) implements Notice {}

  /// The client to which invalidations were redirected is gone.
  record BrokenRedirect(long id) implements Notice {}

  /// What its keys take of the heap, about.
  default long heapBytes() {
    return this instanceof Invalidation(List<Bytes> keys, boolean _) && keys != null
        ? keys.stream().mapToLong(key -> key.length() + 48L).sum()
        : 0;
  }

  /// Its bytes; none for a client that could not tell them from a reply.
  default byte[] encode(boolean takesPushes, boolean isSubscriber) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    switch (this) {
      case BrokenRedirect(long id) -> {
        if (takesPushes) {
          put(out, ">2\r\n$21\r\ntracking-redir-broken\r\n:" + id + "\r\n");
        }
      }
      case Invalidation(List<Bytes> keys, boolean isRedirected) -> {
        if (takesPushes) {
          put(out, ">2\r\n$10\r\ninvalidate\r\n");
          put(out, keys, "_\r\n");
        } else if (isRedirected && isSubscriber) {
          put(out, "*3\r\n$7\r\nmessage\r\n$20\r\n__redis__:invalidate\r\n");
          put(out, keys, "$-1\r\n");
        }
      }
    }
    return out.toByteArray();
  }

  /// The keys of an invalidation that another member has pushed; null for all.
  ///
  /// @param push with a character for each byte
  static @Nullable List<Bytes> keysOf(String push) {
    int array = push.indexOf('*');
    if (array < 0) {
      return null;
    }
    List<Bytes> keys = new ArrayList<>();
    for (int at = push.indexOf('\n', array) + 1; at < push.length(); ) {
      int from = push.indexOf('\n', at) + 1;
      int to = from + Integer.parseInt(push, at + 1, from - 2, 10);
      keys.add(Bytes.of(push.substring(from, to).getBytes(StandardCharsets.ISO_8859_1)));
      at = to + 2;
    }
    return keys;
  }

  private static void put(ByteArrayOutputStream out, @Nullable List<Bytes> keys, String absent) {
    if (keys == null) {
      put(out, absent);
      return;
    }
    put(out, "*" + keys.size() + "\r\n");
    for (Bytes key : keys) {
      put(out, "$" + key.length() + "\r\n");
      out.writeBytes(key.array());
      put(out, "\r\n");
    }
  }

  private static void put(ByteArrayOutputStream out, String text) {
    out.writeBytes(Bytes.utf8(text).array());
  }
}
