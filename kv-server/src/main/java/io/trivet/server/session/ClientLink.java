package io.trivet.server.session;

import io.trivet.server.view.ConnectionType;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The connection of a session, as far as the session needs it.
///
/// Threads: addresses, loop and descriptor from any; the rest on the loop.
public interface ClientLink {

  /// The event loop that owns the connection.
  ScheduledExecutorService loop();

  /// Runs something on the loop, if that has not ended: then nobody waits any more, and whoever
  /// calls, a part of the node that is being closed, must not suffer from it.
  default void onLoop(Runnable task) {
    try {
      loop().execute(task);
    } catch (RejectedExecutionException e) {
      Logger log = LoggerFactory.getLogger(ClientLink.class);
      log.debug("task failed after the event loops stopped", e);
    }
  }

  /// Through which door it came.
  Entrance entrance();

  /// The member at which a client of the node port begins; null for other clients.
  default @Nullable LocalMember firstMember() {
    return null;
  }

  /// The slots that another node assumes the member to have; null if it names none.
  default @Nullable AssumedLayout assumedLayout() {
    return null;
  }

  /// Whether the node has no file descriptors left for this client.
  default boolean lacksDescriptors() {
    return false;
  }

  /// What carries its bytes.
  ConnectionType type();

  /// Where the client connects from, `IP:PORT`.
  String address();

  /// Where the client connects from, without the port.
  String host();

  /// Where the client connects to, `IP:PORT`.
  String localAddress();

  /// Whether the client runs on this machine.
  boolean isLocal();

  /// The number of the socket in this process, -1 if not known.
  int descriptor();

  /// Something was put into the outbox by other means than a request: has it sent.
  void touch();

  /// Whether a request is being executed elsewhere, or waits.
  boolean isParked();

  /// Closes without another word.
  void abort();

  /// Closes between two replies, dropping those that have not left. A client that caches keys is
  /// first told to invalidate them all, because some libraries do not notice a closed connection
  /// while they answer from their cache.
  default void dismiss() {
    abort();
  }

  /// Bytes handed to the socket that it has not taken.
  long unsentBytes();

  /// Bytes received and not yet executed.
  int inputBytes();

  /// Free bytes of the buffer that holds them.
  int inputRoomBytes();

  /// What the positions of their words take of the heap, if that is more than usual.
  default int decoderBytes() {
    return 0;
  }
}
