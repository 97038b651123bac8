package io.trivet.server.forward;

import io.trivet.server.resp.Request;
import io.trivet.server.resp.RequestEncoder;
import io.trivet.server.resp.RespEncoder;
import io.trivet.server.thread.BufferShortage;
import io.trivet.server.view.ShardFacts;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;

/// A forwarding connection to one primary, for a thread that is no event loop. After the first
/// reply it is never reopened, because the primary may keep state for it.
///
/// Threads: any; one request at a time.
public final class PrimaryClient implements AutoCloseable {
  private final LaneLoop loop;
  private final Lane lane;

  PrimaryClient(LaneLoop loop, ShardFacts shard) {
    this.loop = loop;
    this.lane = new Lane(loop, new Target.Primary(shard), RespEncoder.RESP2);
  }

  /// Sends a request whose reply is a string, a number or a flat array of those.
  ///
  /// @return the elements of the reply, or an [IOException] with the text of an error
  public Future<List<Bytes>> send(Request request) {
    CompletableFuture<List<Bytes>> result = new CompletableFuture<>();
    try {
      loop.execute(() -> begin(request, result));
    } catch (RejectedExecutionException e) {
      result.completeExceptionally(new IOException("the node is stopping", e));
    }
    return result;
  }

  private void begin(Request request, CompletableFuture<List<Bytes>> result) {
    int maxBytes = RequestEncoder.mostBytes(request);
    Question question = new Question(loop, this, false, reply -> complete(reply, result));
    try {
      Parcel parcel = new Parcel(question, loop.deadlineNs());
      lane.begin(parcel, maxBytes);
      parcel.add(request, maxBytes, false);
    } catch (OutOfMemoryError e) {
      BufferShortage.require(e);
      result.completeExceptionally(new IOException("no memory for network buffers", e));
    }
  }

  private void complete(WholeReply reply, CompletableFuture<List<Bytes>> result) {
    lane.bind();
    if (reply.isError()) {
      result.completeExceptionally(new IOException(reply.text().substring(1)));
    } else {
      List<Bytes> elements = new ArrayList<>();
      for (long left = reply.isArray() ? reply.number() : 1; left > 0; left--) {
        elements.add(element(reply));
      }
      result.complete(elements);
    }
    reply.release();
  }

  private static Bytes element(WholeReply reply) {
    if (!reply.startsWith("$")) {
      return Bytes.utf8(reply.text().substring(1));
    }
    byte[] bytes = new byte[(int) reply.number()];
    reply.bytes().readBytes(bytes).skipBytes(2);
    return Bytes.of(bytes);
  }

  @Override
  public void close() {
    try {
      loop.execute(lane::close);
    } catch (RejectedExecutionException _) {
      // The event loop has closed its connections.
    }
  }
}
