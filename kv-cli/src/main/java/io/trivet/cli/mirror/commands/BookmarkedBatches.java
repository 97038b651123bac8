package io.trivet.cli.mirror.commands;

import io.trivet.cli.ingest.TargetWriter;
import io.trivet.cli.ingest.Words;
import io.trivet.cli.resp.CommandEncoder;
import io.trivet.cli.resp.RespClient;
import io.trivet.cli.resp.RespValue;
import io.trivet.server.link.BrokenLinkException;
import io.trivet.server.link.LinkChangedException;
import io.trivet.server.link.LinkDefinition;
import io.trivet.server.link.LinkRole;
import io.trivet.server.link.LinkState;
import io.trivet.storage.value.Bytes;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Sends batches of commands, each in one MULTI that also sets the watched bookmark (M3). One batch
/// is in flight while the next is built.
final class BookmarkedBatches implements Closeable {
  private static final int FULL_BYTES = 512 << 10;
  private static final int ARGUMENT_BYTES = 8;

  private final RespClient client;
  private final String link;
  private final Bytes key;
  private final CommandEncoder unsent = new CommandEncoder();
  private LinkBookmark stored;
  private @Nullable LinkBookmark inFlight;
  private int database;
  private int unsentCommands;
  private int unreadReplies;
  private long unsentBytes;
  private long batchBytes;

  /// Takes ownership of the connection; [#read] follows.
  BookmarkedBatches(RespClient client, LinkDefinition definition) throws IOException {
    this.client = client;
    this.link = definition.name();
    this.key = LinkBookmark.keyOf(definition);
    this.stored = LinkBookmark.of(link, RespValue.Null.NULL);
  }

  Bytes key() {
    return key;
  }

  /// Reads and watches the bookmark, between batches.
  void read() throws IOException {
    await();
    TargetWriter.expectSuccess(client.call("UNWATCH"));
    sendWatch();
    stored = LinkBookmark.of(link, receiveWatch());
  }

  /// The last bookmark that the target has confirmed.
  LinkBookmark stored() {
    return stored;
  }

  /// The bookmark once the batch in flight is stored.
  LinkBookmark latest() {
    return inFlight == null ? stored : inFlight;
  }

  /// Adds a command to the current batch.
  void add(int wantedDatabase, List<Bytes> command) throws IOException {
    if (batchBytes == 0) {
      encode(Words.of("MULTI"));
    }
    if (wantedDatabase != database) {
      database = wantedDatabase;
      encode(Words.of("SELECT", database));
    }
    encode(command);
    if (unsentBytes >= 2L * FULL_BYTES) {
      flush();
      receiveQueued();
    }
  }

  private void encode(List<Bytes> command) {
    client.encode(command, unsent);
    unsentCommands++;
    for (Bytes argument : command) {
      unsentBytes += ARGUMENT_BYTES + argument.length();
      batchBytes += ARGUMENT_BYTES + argument.length();
    }
  }

  private void flush() throws IOException {
    await();
    client.flush(unsent);
    unreadReplies = unsentCommands;
    unsentCommands = 0;
    unsentBytes = 0;
  }

  boolean isEmpty() {
    return batchBytes == 0;
  }

  /// The size of the current batch, as Redis counts it.
  long bytes() {
    return batchBytes;
  }

  boolean isFull() {
    return batchBytes >= FULL_BYTES;
  }

  /// Ends the current batch, without waiting for it.
  void commit(LinkBookmark next) throws IOException {
    add(0, exists(next) ? Words.of("SET", key, next.encode()) : Words.of("DEL", key));
    flush();
    client.send("EXEC");
    sendWatch();
    inFlight = next;
    batchBytes = 0;
  }

  private static boolean exists(LinkBookmark bookmark) {
    return bookmark.link().state().role() != LinkRole.NONE;
  }

  /// Waits for the batch in flight, if there is one.
  void await() throws IOException {
    LinkBookmark sent = inFlight;
    if (sent == null) {
      return;
    }
    receiveQueued();
    RespValue result = TargetWriter.expectSuccess(client.read());
    if (result instanceof RespValue.Array(List<RespValue> replies)) {
      for (RespValue reply : replies) {
        if (reply instanceof RespValue.Failure(String error)) {
          throw diverged(sent, error);
        }
      }
    }
    boolean isOwn =
        receiveWatch()
            .equals(exists(sent) ? new RespValue.Bulk(sent.encode()) : RespValue.Null.NULL);
    if (!isOwn || !(result instanceof RespValue.Array)) {
      throw new LinkChangedException("another runner or command has changed the link's bookmark");
    }
    stored = sent;
    inFlight = null;
  }

  /// Redis executes the rest of a transaction after an error, so the bookmark must show the gap
  /// (M4).
  private BrokenLinkException diverged(LinkBookmark sent, String error) throws IOException {
    BrokenLinkException broken =
        BrokenLinkException.needsReseed(
            "a command has failed on the target, which may have another writer: " + error);
    LinkState state =
        sent.link()
            .state()
            .withRole(LinkRole.DIVERGED)
            .withProblem(String.valueOf(broken.getMessage()));
    client.read();
    boolean isReplaced =
        client.read() instanceof RespValue.Bulk now
            && !LinkBookmark.of(link, now).link().state().epoch().equals(state.epoch());
    // A full Redis refuses SET but not DEL, and a missing bookmark stops the link too.
    if (!isReplaced
        && client.call(Words.of("SET", key, sent.updated(state, sent.link().token()).encode()))
            instanceof RespValue.Failure) {
      TargetWriter.expectSuccess(client.call(Words.of("DEL", key)));
    }
    return broken;
  }

  /// A command that is not queued aborts the whole batch.
  private void receiveQueued() throws IOException {
    for (; unreadReplies > 0; unreadReplies--) {
      RespValue reply = client.read();
      if (reply instanceof RespValue.Failure error
          && List.of("ERR", "NOPERM").contains(error.code())) {
        throw new BrokenLinkException(
            "the target refuses a command: %s. Upgrade the target or permit the command, and the link continues. Otherwise delete what it cannot store, and run kv mirror reseed"
                .formatted(
                    error
                        .message()
                        .replaceFirst(
                            ", with args beginning with: ('[^']*')?.*", " for the key $1")));
      }
      TargetWriter.expectSuccess(reply);
    }
  }

  private void sendWatch() throws IOException {
    client.send(Words.of("WATCH", key));
    client.send(Words.of("GET", key));
    client.flush();
  }

  private RespValue receiveWatch() throws IOException {
    TargetWriter.expectSuccess(client.read());
    return TargetWriter.expectSuccess(client.read());
  }

  @Override
  public void close() throws IOException {
    client.close();
  }
}
