package io.trivet.server.receipt;

import io.trivet.server.reply.Reply;

/// The receipt of a forwarded request that takes effect later or on another thread, such as a
/// blocking command or a transaction across shards.
///
/// Threads: any, one at a time.
public interface Receipt {
  /// For a request that no node will ask about.
  Receipt NONE =
      new Receipt() {
        @Override
        public void suspend() {}

        @Override
        public void resume() {}

        @Override
        public void complete(Reply reply, long sequence) {}
      };

  /// The request has had no effect, and must have none before [#resume].
  void suspend();

  /// The request's frame is about to be appended.
  void resume();

  /// The request has this reply, provided that the WAL keeps the frames up to `sequence`.
  void complete(Reply reply, long sequence);
}
