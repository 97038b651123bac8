package io.trivet.server.session;

import io.trivet.server.crossshard.protocol.Watch;
import io.trivet.server.resp.Request;
import io.trivet.storage.value.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The arguments with which a forwarded request says that it is meant for the whole cluster (ADR
/// 0096). They follow the database, and precede the user.
///
/// ```
/// CROSS-SHARD  watches  the arguments of the request...
///
/// each watch, big-endian:  | database u32 | epoch u32 | key length u32 | key | state |
/// ```
///
/// Only EXEC has watches. A WATCH with this prefix leaves nothing in the session, and answers with
/// the watches of its keys. Persistent: never change, never reuse.
public final class CrossShardPrefix {
  /// Before those of the request.
  static final int WORDS = 2;

  private static final Bytes MARK = Bytes.utf8("CROSS-SHARD");
  private static final int FIXED_BYTES = 3 * Integer.BYTES + Transaction.Watched.STATE_BYTES;

  private CrossShardPrefix() {}

  /// A request with the prefix, which owns its arguments.
  public static Request of(Request request) {
    return of(List.of(), request);
  }

  /// The same for an EXEC.
  public static Request of(List<Transaction.Watched> watches, Request request) {
    List<Bytes> words = new ArrayList<>(List.of(MARK, encode(watches)));
    words.addAll(request.words(0, request.count()));
    return Request.of(words);
  }

  /// Whether a request has the prefix.
  public static boolean isOn(Request request) {
    return request.count() > WORDS && request.isWord(0, MARK.array());
  }

  /// A request without the prefix, if it has one. It is valid as long as the given one.
  public static Request inner(Request request) {
    return isOn(request) ? request.view(WORDS) : request;
  }

  /// Watches as one argument, or as the reply to WATCH.
  public static Bytes encode(List<Transaction.Watched> watches) {
    long bytes = watches.stream().mapToLong(each -> FIXED_BYTES + each.key().length()).sum();
    ByteBuffer out = ByteBuffer.allocate(Math.toIntExact(bytes));
    for (Transaction.Watched each : watches) {
      out.putInt(each.databaseIndex()).putInt(each.epoch()).putInt(each.key().length());
      out.put(each.key().array()).put(each.toWatch().state().array());
    }
    return Bytes.of(out.array());
  }

  /// Reverses [#encode]; null if the bytes are malformed.
  public static @Nullable List<Transaction.Watched> decode(Bytes encoded) {
    ByteBuffer in = ByteBuffer.wrap(encoded.array());
    List<Transaction.Watched> watches = new ArrayList<>();
    while (in.remaining() >= FIXED_BYTES) {
      int database = in.getInt();
      int epoch = in.getInt();
      int keyBytes = in.getInt();
      if (database < 0
          || keyBytes < 0
          || keyBytes > in.remaining() - Transaction.Watched.STATE_BYTES) {
        return null;
      }
      Bytes key = take(in, keyBytes);
      Bytes state = take(in, Transaction.Watched.STATE_BYTES);
      watches.add(Transaction.Watched.of(new Watch(database, key, epoch, state)));
    }
    return in.hasRemaining() ? null : watches;
  }

  private static Bytes take(ByteBuffer in, int length) {
    byte[] bytes = new byte[length];
    in.get(bytes);
    return Bytes.of(bytes);
  }
}
