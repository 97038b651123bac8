package io.trivet.server.script;

import io.trivet.server.reply.Reply;
import io.trivet.server.reply.ReplySize;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The last reply at each call site of the scripts that ran across shards, from which the next is
/// predicted (ADR 0098). A wrong hint costs time and never changes a result.
///
/// Threads: any. Bounded (I36): at the limit all hints are forgotten.
public final class ReplyHints {
  private static final int MOST_SITES = 4096;
  private static final int MOST_REPLY_BYTES = 1024;

  /// Calls that tend to get the same reply.
  ///
  /// @param user so that no script sees another user's data, even tentatively
  /// @param key the index of the first argument in `KEYS`, or -1
  public record Site(String sha, String user, String command, int key, int arguments) {
    /// Written out, because the generated methods are slow until they are fully compiled.
    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Site that
          && key == that.key
          && arguments == that.arguments
          && sha.equals(that.sha)
          && user.equals(that.user)
          && command.equals(that.command);
    }

    @Override
    public int hashCode() {
      return 31 * (31 * (sha.hashCode() + user.hashCode() + command.hashCode()) + key) + arguments;
    }
  }

  /// [Reply#NONE] marks an excluded site.
  private final Map<Site, Reply> replies = new ConcurrentHashMap<>();

  /// The expected reply, or null if the script must wait for the real one.
  public @Nullable Reply predict(Site site) {
    Reply last = replies.get(site);
    return Reply.NONE.equals(last) ? null : last;
  }

  /// Notes a real reply. After an error or a large one, the next is not predicted.
  public void record(Site site, Reply reply) {
    if (replies.size() >= MOST_SITES) {
      replies.clear();
    }
    boolean isUsable =
        !(reply instanceof Reply.Failure) && ReplySize.bytes(reply) <= MOST_REPLY_BYTES;
    replies.compute(site, (_, last) -> Reply.NONE.equals(last) ? last : isUsable ? reply : null);
  }

  /// Stops predictions for a site whose reply varies and decides what the script calls next.
  public void exclude(Site site) {
    replies.put(site, Reply.NONE);
  }
}
