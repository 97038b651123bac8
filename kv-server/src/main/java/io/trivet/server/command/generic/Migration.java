package io.trivet.server.command.generic;

import io.trivet.server.command.RemoteCallHandler;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.storage.event.KeyEvent;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The keys of one MIGRATE on their way to the target.
///
/// A key is deleted here only if the target has said OK to it, and it is still what was sent. So
/// whatever fails, no key and no change is lost; a key may be at both servers then.
///
/// Threads: one after the other, see [RemoteCallHandler.RemoteCall].
final class Migration implements RemoteCallHandler.RemoteCall {
  private static final String ACCEPTED = "+OK";

  /// What the words of a request take on the heap while they are queued, beside their bytes.
  private static final int REQUEST_BYTES = 1200;

  /// Where the keys go.
  ///
  /// @param greetings requests that must succeed before a key is sent
  record Target(String host, long port, long timeoutMs, List<List<Bytes>> greetings) {}

  /// A key as it was read, and the request that makes it at the target.
  record Departure(Bytes key, long version, long expiresAtMs, List<Bytes> request) {
    long heapBytes() {
      return REQUEST_BYTES + request.stream().mapToLong(Bytes::length).sum();
    }
  }

  private final Target target;
  private final List<Departure> departures;
  private final int space;
  private final boolean keepsKeys;
  private final List<Departure> arrived = new ArrayList<>();
  private @Nullable Reply failure;

  /// @param space of the database from which the keys were read
  Migration(Target target, List<Departure> departures, int space, boolean keepsKeys) {
    this.target = target;
    this.departures = departures;
    this.space = space;
    this.keepsKeys = keepsKeys;
  }

  @Override
  public long heapBytes() {
    return departures.stream().mapToLong(Departure::heapBytes).sum();
  }

  @Override
  public void run() {
    if (departures.isEmpty()) {
      return;
    }
    try (TargetConnection connection = new TargetConnection(target.timeoutMs())) {
      connection.connect(target.host(), target.port());
      transfer(connection);
    } catch (IOException _) {
      fail(Reply.error(ErrorText.MIGRATE_CONNECT));
    }
  }

  private void transfer(TargetConnection connection) {
    try {
      target.greetings().forEach(connection::send);
      for (int i = 0; i < target.greetings().size(); i++) {
        if (!isAccepted(connection.reply())) {
          return; // the keys would come to another database, or another user's
        }
      }
      departures.forEach(departure -> connection.send(departure.request()));
      for (Departure departure : departures) {
        if (isAccepted(connection.reply())) {
          arrived.add(departure);
        }
      }
    } catch (IOException _) {
      fail(Reply.error(ErrorText.MIGRATE_IO, connection.isWriting() ? "writing" : "reading"));
    }
  }

  /// @throws IOException if it is not what a Redis would answer: later lines mean nothing then
  private boolean isAccepted(String reply) throws IOException {
    if (reply.startsWith("-")) {
      fail(Reply.error(ErrorText.MIGRATE_TARGET, reply.substring(1)));
      return false;
    }
    if (!reply.equals(ACCEPTED)) {
      throw new IOException("the reply is neither OK nor an error");
    }
    return true;
  }

  /// The first failure is the one that is told.
  private void fail(Reply reason) {
    if (failure == null) {
      failure = reason;
    }
  }

  @Override
  public Reply end(KeyspaceTxn txn) {
    if (departures.isEmpty()) {
      return Reply.simple("NOKEY");
    }
    int changed = keepsKeys ? 0 : removeArrived(txn);
    if (failure != null) {
      return failure;
    }
    return changed == 0 ? Reply.OK : Reply.error(ErrorText.MIGRATE_CHANGED, changed);
  }

  /// Returns how many keys are not what the target has got.
  private int removeArrived(KeyspaceTxn txn) {
    int changed = 0;
    for (Departure departure : arrived) {
      Bytes key = departure.key();
      if (txn.type(key) == null) {
        long expiresAtMs = departure.expiresAtMs();
        changed += expiresAtMs != KeyspaceTxn.NEVER && expiresAtMs <= txn.nowMs() ? 0 : 1;
      } else if (isAsSent(departure, txn)) {
        txn.remove(key);
        txn.raise(KeyEvent.DEL, key);
      } else {
        changed++;
      }
    }
    return changed;
  }

  /// The highest version is no frame's: see [KeyspaceTxn#version].
  private boolean isAsSent(Departure departure, KeyspaceTxn txn) {
    long version = txn.version(departure.key());
    return txn.space() == space && version == departure.version() && version != Long.MAX_VALUE;
  }
}
