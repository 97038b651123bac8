package io.trivet.server.session;

import io.trivet.server.view.Download;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// A [Download] through the outbox of a session, a piece at a time: the next one is taken when the
/// client has less than a window unread. So the writer goes at the client's pace (I36).
///
/// Threads: see [Download]; the pieces are put on the client's event loop.
final class ClientDownload extends OutputStream implements Download {

  private static final int PIECE_BYTES = 64 << 10;
  private static final int WINDOW_BYTES = 4 * PIECE_BYTES;

  /// A socket tells when it takes more, but not when replies before ours have left the outbox.
  private static final long LOOK_MS = 1;

  /// A client that takes no piece for so long is closed: others wait for their turn.
  private static final long PATIENCE_MS = 60_000;

  private final Session session;
  private final ClientLink link;
  private boolean isBegun;

  ClientDownload(Session session, ClientLink link) {
    this.session = session;
    this.link = link;
  }

  @Override
  public OutputStream output() {
    return this;
  }

  @Override
  public boolean isWanted() {
    return !session.isGone();
  }

  @Override
  public boolean isBegun() {
    return isBegun;
  }

  @Override
  public void write(int octet) throws IOException {
    write(new byte[] {(byte) octet}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int from, int length) throws IOException {
    for (int at = from, to = from + length; at < to; at += PIECE_BYTES) {
      isBegun = true;
      byte[] piece = Arrays.copyOfRange(bytes, at, at + Math.min(PIECE_BYTES, to - at));
      CompletableFuture<Boolean> taken = new CompletableFuture<>();
      link.onLoop(() -> put(piece, taken));
      await(taken);
    }
  }

  private void put(byte[] piece, CompletableFuture<Boolean> taken) {
    if (session.isGone()) {
      taken.complete(false);
    } else if (!link.isParked()) { // a member that stops has answered, in the middle of the file
      link.abort();
      taken.complete(false);
    } else if (session.outbox().heldBytes() + link.unsentBytes() < WINDOW_BYTES) {
      session.buffers().put(piece[0], piece, 0);
      taken.complete(true);
    } else {
      var _ = link.loop().schedule(() -> put(piece, taken), LOOK_MS, TimeUnit.MILLISECONDS);
    }
  }

  private void await(CompletableFuture<Boolean> taken) throws IOException {
    try {
      if (taken.get(PATIENCE_MS, TimeUnit.MILLISECONDS)) {
        return;
      }
    } catch (TimeoutException | ExecutionException e) {
      session.lose();
      throw new IOException("the client has read nothing for " + PATIENCE_MS + " ms", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      session.lose();
    }
    throw new IOException("the client is gone");
  }

  @Override
  public void end() {
    link.onLoop(() -> {
      session.closeAfterReply();
      link.touch();
    });
  }
}
