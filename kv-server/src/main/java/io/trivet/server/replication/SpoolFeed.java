package io.trivet.server.replication;

import io.trivet.server.replication.LinkMessage.Spooled;
import io.trivet.storage.frame.FrameDescriptor;
import java.util.function.Function;
import java.util.function.LongSupplier;

/// Sends the committed log to a standby that spools it while its image arrives, and moves the
/// image's pin as the spool becomes durable (ADR-0066).
///
/// No commit waits for a spool. So commands do not wake this feed: it sends what has been committed
/// at each [#tick], in few messages. It is not throttled, because the spool must keep up with the
/// writes whatever the rate of the image is.
///
/// Threads: the event loop of its channel.
final class SpoolFeed {
  private final PrimaryNode node;
  private final ImageFeed image;
  private final Feed feed;
  private volatile long limitSequence; // the disk reader asks too

  /// @param feeds makes a feed that sends up to a limit
  SpoolFeed(
      PrimaryNode node, ImageFeed image, long fromSequence, Function<LongSupplier, Feed> feeds) {
    this.node = node;
    this.image = image;
    this.limitSequence = fromSequence;
    this.feed = feeds.apply(() -> limitSequence);
  }

  /// Sends what has been committed since the last call.
  void tick() {
    long committed = Math.min(node.committedSequence(), node.writtenSequence());
    if (committed - limitSequence >= FrameDescriptor.HEADER_BYTES) { // an empty log commits 1
      limitSequence = committed;
    }
    feed.pump();
  }

  /// Sends what waited for the channel.
  void pump() {
    feed.pump();
  }

  /// Takes the standby's report.
  ///
  /// @throws MalformedMessageException if it reports what was not sent
  void spooled(Spooled report) throws MalformedMessageException {
    if (report.durableSequence() > report.writtenSequence()
        || report.writtenSequence() > feed.sentSequence()) {
      throw new MalformedMessageException(report + " of " + feed.sentSequence());
    }
    image.keepLogFrom(report.durableSequence());
    feed.acked(report.writtenSequence());
  }

  void close() {
    feed.close();
  }
}
